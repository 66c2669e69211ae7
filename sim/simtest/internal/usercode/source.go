package usercode

import (
	"go/scanner"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/internal/gotest"
	"trial/sim/service/baseline"
)

var Position = regexp.MustCompile(`[^\s/]+\.go:\d+`)

// WithoutLines replaces the line numbers in a text by their statements, which outlast an edit. A line without its source stays.
func (c Code) WithoutLines(text string) string {
	return Position.ReplaceAllStringFunc(text, func(at string) string {
		file, number, _ := strings.Cut(at, ":")
		n, _ := strconv.Atoi(number)
		for _, dir := range append(slices.Clip(c.Dirs), gotest.FirstDir) {
			source, err := os.ReadFile(filepath.Join(dir, file))
			if lines := strings.Split(string(source), "\n"); err == nil && 0 < n && n <= len(lines) {
				return file + ": " + baseline.CallAt(lines[n-1:])
			}
		}
		return at
	})
}

// TestVariables returns the names of the package variables that the _test.go files declare. Without the source there are none.
func (c Code) TestVariables() (names []string) {
	for _, dir := range xslices.Union(c.Dirs) {
		for _, source := range gotest.TestSources(dir) {
			names = append(names, packageVariables(source)...)
		}
	}
	return names
}

// packageVariables returns the names that the var declarations of a file declare. go/parser would lengthen every user's first build.
func packageVariables(source []byte) (names []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	depth, inVar, specDepth, wantsName := 0, false, 0, false
	for last := token.ILLEGAL; last != token.EOF; {
		_, next, text := s.Scan()
		switch next {
		case token.LPAREN, token.LBRACE, token.LBRACK:
			depth++
		case token.RPAREN, token.RBRACE, token.RBRACK:
			depth--
		}
		switch {
		case depth == 0 && (next == token.VAR || next == token.SEMICOLON):
			inVar, specDepth, wantsName = next == token.VAR, 0, next == token.VAR
		case inVar && last == token.VAR && wantsName && next == token.LPAREN:
			specDepth = 1
		case wantsName && next == token.IDENT && last != token.IDENT:
			names = append(names, text)
		default:
			wantsName = wantsName && next == token.COMMA || inVar && next == token.SEMICOLON && depth == specDepth
		}
		last = next
	}
	return names
}

// IsDeclared reports whether a qualified variable has one of some names.
func IsDeclared(variable string, names []string) bool {
	return slices.Contains(names, strings.TrimPrefix(path.Ext(variable), "."))
}
