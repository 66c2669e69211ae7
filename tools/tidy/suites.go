package tidy

import (
	"go/ast"
	"go/build/constraint"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// suiteFolder matches the folders of the module tests whose tests a script of .ci runs.
	suiteFolder = regexp.MustCompile(`^tests/(e2e|detection|platforms|internal)/`)

	// testTags are the build tags that a test may have. Each stands for a platform or for another build of the product.
	testTags = strings.Fields("unix linux darwin windows js wasm amd64 arm64 386 race cgo portable detruntime mutants lint")
)

// Suites reports tests that their folder does not select, and unit tests that start the go command.
func (t *Tree) Suites() ([]string, error) {
	var bad []string
	for _, f := range t.Files {
		if !f.Test {
			continue
		}
		bad = append(bad, t.unknownTags(f)...)
		isUnit := !under(f.Pkg, "tests/...")
		ast.Inspect(f.AST, func(n ast.Node) bool {
			switch {
			case callOf(n, "testing", "Short") != nil:
				bad = append(bad, t.Pos(n)+": only its folder selects a test; move a slow one to a suite in tests")
			case isUnit && startsGo(n):
				bad = append(bad, t.Pos(n)+": a unit test builds nothing; move this one to tests/e2e")
			case !isUnit && isTest(n) && !suiteFolder.MatchString(f.Pkg):
				bad = append(bad, t.Pos(n)+": no script runs this test; move it to a folder in tests/e2e, tests/detection or tests/platforms")
			}
			return true
		})
	}
	return bad, nil
}

func (t *Tree) unknownTags(f *File) []string {
	var bad []string
	for _, group := range f.AST.Comments {
		for _, line := range group.List {
			condition, err := constraint.Parse(line.Text)
			if err != nil {
				continue
			}
			condition.Eval(func(tag string) bool { // Eval visits each tag
				if !slices.Contains(testTags, tag) && !strings.HasPrefix(tag, "go1.") {
					bad = append(bad, t.Pos(line)+": no suite has the tag "+tag+"; move "+path.Base(f.Path)+" to the folder of its suite")
				}
				return true
			})
		}
	}
	return bad
}

func isTest(n ast.Node) bool {
	fn, ok := n.(*ast.FuncDecl)
	return ok && fn.Recv == nil && strings.HasPrefix(fn.Name.Name, "Test") && fn.Name.Name != "TestMain"
}

func startsGo(n ast.Node) bool {
	for i, name := range []string{"Command", "CommandContext"} { // i is the position of the program
		call := callOf(n, "exec", name)
		if call != nil && i < len(call.Args) && types.ExprString(call.Args[i]) == `"go"` {
			return true
		}
	}
	return callOf(n, "packages", "Load") != nil
}

// callOf returns n if it is a call of a function of a package, and otherwise nil.
func callOf(n ast.Node, pkg, name string) *ast.CallExpr {
	if call, ok := n.(*ast.CallExpr); ok {
		if s, ok := call.Fun.(*ast.SelectorExpr); ok && s.Sel.Name == name && types.ExprString(s.X) == pkg {
			return call
		}
	}
	return nil
}
