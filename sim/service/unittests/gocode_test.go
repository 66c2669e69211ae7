//go:build linux

package unittests_test

import (
	"go/ast"
	"go/build"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"trial/sim/linux"
	"trial/sim/service/gocode/instrument"
)

func orPanic[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// shopSources loads the program in gocode/testdata without the go command. So there is no export data, and all types come from sources.
// tests/e2e/languages builds and runs that program.
func shopSources(t *testing.T) []*instrument.Source {
	dir := t.TempDir()
	orPanic(0, os.CopyFS(dir, orPanic(txtar.FS(orPanic(txtar.ParseFile("../gocode/testdata/shop.txtar"))))))
	packages := []instrument.Package{
		{ImportPath: "example.com/lib", Dir: dir + "/lib", GoFiles: []string{"lib.go"}},
		{ImportPath: instrument.OfFiles, Dir: dir + "/shop", GoFiles: []string{"main.go"}, CgoFiles: []string{"tagged.go"}, Imports: []string{"fmt"}},
	}
	for _, name := range strings.Fields("context errors fmt io io/fs iter path runtime slices") {
		p := orPanic(build.ImportDir(filepath.Join(build.Default.GOROOT, "src", name), 0))
		packages = append(packages, instrument.Package{ImportPath: name, Dir: p.Dir, GoFiles: p.GoFiles})
	}
	sources := orPanic(instrument.Load(packages, new(linux.CodeSetting).Owns))
	if len(sources) != 2 {
		t.Fatalf("%d files are watched", len(sources))
	}
	return sources
}

func TestTestsOfErrorsAreHandlers(t *testing.T) {
	for _, s := range shopSources(t) {
		for i, line := range strings.Split(string(new(instrument.Table).Rewrite(s)), "\n") {
			if strings.Contains(line, ".Caught(") != strings.HasSuffix(line, "// handler") {
				t.Errorf("%s:%d: %s", s.Path, i+1, line)
			}
			if strings.Contains(line, ".Caught(") && strings.Contains(line, "b.Err") {
				t.Errorf("%s:%d follows a pointer that may be nil: %s", s.Path, i+1, line)
			}
		}
	}
}

func TestSourcesGiveEachImportedNameItsType(t *testing.T) {
	main := shopSources(t)[0]
	for n := range ast.Preorder(main.Tree) {
		if e, ok := n.(*ast.SelectorExpr); ok && main.Info.Uses[e.Sel] == nil {
			t.Errorf("%s is unknown", types.ExprString(e))
		}
	}
}

func TestSomeFlagsPreventWatching(t *testing.T) {
	for flags, unfit := range map[string]bool{"-race": true, "-v --race=true": true, "-cover -v": true, "-race=false": false, "-tags no-race": false} {
		if (instrument.UnfitFlag(flags) != "") != unfit {
			t.Errorf("%s: want %v", flags, unfit)
		}
	}
}

func TestNewerSyntaxIsAcceptedIfItIsUnderstood(t *testing.T) {
	for text, understood := range map[string]bool{"type mapper interface{ Map[T any](x T) T }": true, "enum color { red }": false} {
		dir := t.TempDir()
		orPanic(0, os.WriteFile(dir+"/main.go", []byte("package main\n"+text), 0o600))
		_, err := instrument.Load([]instrument.Package{{ImportPath: instrument.OfFiles, Dir: dir, GoFiles: []string{"main.go"}}}, new(linux.CodeSetting).Owns)
		if (err == nil) != understood {
			t.Errorf("%s: %v", text, err)
		}
	}
}
