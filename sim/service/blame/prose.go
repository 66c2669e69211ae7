package blame

import (
	"regexp"
	"strings"

	"trial/internal/data/xslices"
)

// The literals and comments of all supported languages. A quote that its line does not close, as in a Rust lifetime, starts nothing.
const (
	literals      = `(?s:""".*?"""|'''.*?''')|` + "`[^`]*`" + `|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'`
	hashComments  = `(?:^|\s)#.*`
	slashComments = `//.*|(?s:/\*.*?\*/)`
)

var (
	hashSyntax  = regexp.MustCompile(`(?m)` + literals + `|` + hashComments)
	slashSyntax = regexp.MustCompile(literals + `|` + slashComments)
	usesHash    = regexp.MustCompile(`\.(py|rb)$`)

	// severalWords matches a message or a docstring, but not a setting such as "acks=1" or "${ACKS: 1}".
	severalWords = regexp.MustCompile(`\n|\w[.,;]? +\w`)
	// printing matches the start of a line that logs or raises its strings.
	printing = regexp.MustCompile(`(?i)\b(print\w*|log\w*\.\w+|console\.\w+|errorf|raise|throw)\b`)
)

// WithoutProse returns the project without its comments, docstrings and messages, which may mention a setting but set nothing. Reports
// search that. Baselines search the whole project, because stored entries may name such a line.
func (p Project) WithoutProse() Project {
	others := p.Others
	p.Loaded = xslices.Map(p.Loaded, File.withoutProse)
	p.Others = func(matches func(string) bool) []File { return xslices.Map(others(matches), File.withoutProse) }
	return p
}

// withoutProse keeps the line numbers.
func (f File) withoutProse() File {
	syntax := slashSyntax
	if usesHash.MatchString(f.Path) || IsConfig(f.Path) {
		syntax = hashSyntax
	}
	var code strings.Builder
	text, done := strings.Join(f.Lines, "\n"), 0
	for _, span := range syntax.FindAllStringIndex(text, -1) {
		token, before := text[span[0]:span[1]], text[strings.LastIndexByte(text[:span[0]], '\n')+1:span[0]]
		isComment := !strings.ContainsAny(token[:1], "\"'`")
		isDocstring := strings.HasPrefix(token, `"""`) || strings.HasPrefix(token, "'''")
		if isComment || isDocstring || severalWords.MatchString(token) || printing.MatchString(before) {
			code.WriteString(text[done:span[0]] + strings.Repeat("\n", strings.Count(token, "\n")))
			done = span[1]
		}
	}
	return File{f.Path, strings.Split(code.String()+text[done:], "\n")}
}
