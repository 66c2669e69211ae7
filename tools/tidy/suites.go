package tidy

import (
	"bytes"
	"go/ast"
	"go/build"
	"go/types"
	"io"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	// suiteFolder matches the folders of the module tests whose tests a script of .ci runs.
	suiteFolder = regexp.MustCompile(`^tests/(e2e|detection|platforms|internal)/`)

	// testedModules are the nested modules whose tests a suite runs.
	testedModules = []string{"examples/ownengine", "examples/raftkv", "examples/services", "tools/image"}
)

// testBuild is a build for Linux in which a suite runs the tests of some packages.
type testBuild struct {
	arch, tag string
	has       func(pkg string) bool
}

var testBuilds = []testBuild{
	{"amd64", "", func(string) bool { return true }},
	{"amd64", "detruntime", func(pkg string) bool { return under(pkg, "sim/internal/process", "tests/e2e/bubble") }},
	{"amd64", "portable", func(pkg string) bool { return under(pkg, "disk/osdisk") }},
	{"arm64", "", func(pkg string) bool { return under(pkg, "sim/linux/supervisor", "tests/e2e/supervisor") }},
}

// Suites reports tests that their folder does not select, and unit tests that start the go command.
func (t *Tree) Suites() ([]string, error) {
	bad, err := t.untestedModules()
	if err != nil {
		return nil, err
	}
	for _, f := range t.Files {
		if !f.Test {
			continue
		}
		if !t.isBuilt(f) {
			bad = append(bad, f.Path+":1: no suite builds this file; remove its build constraint, or move it to the folder of its suite")
		}
		isUnit := !under(f.Pkg, "tests/...")
		ast.Inspect(f.AST, func(n ast.Node) bool {
			switch {
			case callOf(n, "testing", "Short") != nil:
				bad = append(bad, t.Pos(n)+": only its folder selects a test; move a slow one to a suite in tests")
			case under(f.Pkg, "tests/detection/...") && skips(n):
				bad = append(bad, t.Pos(n)+": detection would store a pass for the test around a skipped one; fail instead")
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

func (t *Tree) isBuilt(f *File) bool {
	return slices.ContainsFunc(testBuilds, func(b testBuild) bool {
		context := build.Default
		context.GOOS, context.GOARCH, context.CgoEnabled, context.BuildTags = "linux", b.arch, true, strings.Fields(b.tag)
		context.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(f.source)), nil }
		matches, err := context.MatchFile(f.Pkg, path.Base(f.Path))
		return err == nil && matches && b.has(f.Pkg)
	})
}

// untestedModules reports the tests of nested modules, which ./... does not reach.
func (t *Tree) untestedModules() ([]string, error) {
	var bad []string
	for _, folder := range t.nested {
		if slices.Contains(testedModules, folder) {
			continue
		}
		module, err := Load(filepath.Join(t.Root, folder))
		if err != nil {
			return nil, err
		}
		for _, f := range module.Files {
			if f.Test {
				bad = append(bad, path.Join(folder, f.Path)+":1: no suite runs the tests of this module; run them from one, and extend testedModules")
			}
		}
	}
	return bad, nil
}

func skips(n ast.Node) bool {
	return slices.ContainsFunc([]string{"Skip", "Skipf", "SkipNow"}, func(name string) bool { return callOf(n, "t", name) != nil })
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

// callOf returns n if it is the call pkg.name(…), and otherwise nil.
func callOf(n ast.Node, pkg, name string) *ast.CallExpr {
	if call, ok := n.(*ast.CallExpr); ok {
		if s, ok := call.Fun.(*ast.SelectorExpr); ok && s.Sel.Name == name && types.ExprString(s.X) == pkg {
			return call
		}
	}
	return nil
}
