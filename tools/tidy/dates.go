package tidy

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const whyNoDate = ": the date must select no test and no seed, or a commit can turn red overnight; use detect.FreshSeed"

var (
	// scriptFolders have the scripts and workflows that start tests.
	scriptFolders = []string{".ci", ".github", "packages/ci", "tests/detection", "tests/platforms"}
	scriptTypes   = []string{"", ".sh", ".yml", ".yaml"}
	readsDate     = regexp.MustCompile("(^|[(`;|&]|run:)\\s*date($|[\\s)`])|EPOCHSECONDS|EPOCHREALTIME|%\\([^)]*\\)T")
	calendarParts = []string{"Date", "Year", "Month", "ISOWeek", "Day", "YearDay", "Weekday", "Hour"}
)

// Dates reports scripts of CI that read the date, and tests that choose by it. A test may read the clock for a deadline or a
// timestamp. The rule does not follow the time through variables, so package detect may not read it at all.
func (t *Tree) Dates() ([]string, error) {
	var bad []string
	for _, f := range t.Files {
		if !f.Test && !under(f.Pkg, "sim/testkit/...", "tests/...") || !f.mentions("time.Now") {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			found := choosesByClock(n) || f.Pkg == "tests/internal/detect" && callOf(n, "time", "Now") != nil
			if found {
				bad = append(bad, t.Pos(n)+whyNoDate)
			}
			return !found
		})
	}
	files := os.DirFS(t.Root)
	for _, folder := range scriptFolders {
		err := fs.WalkDir(files, folder, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !slices.Contains(scriptTypes, path.Ext(name)) {
				return err
			}
			text, err := fs.ReadFile(files, name)
			for i, line := range strings.Split(string(text), "\n") {
				if readsDate.MatchString(line) {
					bad = append(bad, name+":"+strconv.Itoa(i+1)+whyNoDate)
				}
			}
			return err
		})
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return bad, nil
}

// choosesByClock reports whether n makes a remainder, a part of the calendar or a seed from the present time.
func choosesByClock(n ast.Node) bool {
	isSeed := func(e ast.Expr) bool { return strings.HasSuffix(strings.ToLower(types.ExprString(e)), "seed") }
	switch n := n.(type) {
	case *ast.BinaryExpr:
		return n.Op == token.REM && readsClock(n.X)
	case *ast.SelectorExpr:
		return slices.Contains(calendarParts, n.Sel.Name) && readsClock(n.X)
	case *ast.CallExpr:
		return strings.HasPrefix(types.ExprString(n.Fun), "rand.") && readsClock(n)
	case *ast.KeyValueExpr:
		return isSeed(n.Key) && readsClock(n.Value)
	case *ast.AssignStmt:
		i := slices.IndexFunc(n.Lhs, isSeed)
		return i >= 0 && i < len(n.Rhs) && readsClock(n.Rhs[i])
	}
	return false
}

func readsClock(e ast.Expr) bool { return strings.Contains(types.ExprString(e), "time.Now()") }
