//go:build linux

package gocode

import (
	"go/ast"
	"go/build"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"trial/sim/linux"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// shopSources loads the program of testdata without the go command. So there is no export data, and all types come from sources.
// tests/e2e/languages builds and runs that program.
func shopSources(t *testing.T) []*source {
	dir := t.TempDir()
	must(0, os.CopyFS(dir, must(txtar.FS(must(txtar.ParseFile("testdata/shop.txtar"))))))
	packages := []listed{
		{ImportPath: "example.com/lib", Dir: dir + "/lib", GoFiles: []string{"lib.go"}},
		{ImportPath: ofFiles, Dir: dir + "/shop", GoFiles: []string{"main.go"}, CgoFiles: []string{"tagged.go"}, Imports: []string{"fmt"}},
	}
	for _, name := range strings.Fields("context errors fmt io io/fs iter path runtime slices") {
		p := must(build.ImportDir(filepath.Join(build.Default.GOROOT, "src", name), 0))
		packages = append(packages, listed{ImportPath: name, Dir: p.Dir, GoFiles: p.GoFiles})
	}
	sources := must(load(packages, &linux.CodeSetting{}))
	if len(sources) != 2 {
		t.Fatalf("%d files are watched", len(sources))
	}
	return sources
}

func TestTestsOfErrorsAreHandlers(t *testing.T) {
	for _, s := range shopSources(t) {
		for i, line := range strings.Split(string(new(table).rewrite(s)), "\n") {
			if strings.Contains(line, ".Caught(") != strings.HasSuffix(line, "// handler") {
				t.Errorf("%s:%d: %s", s.path, i+1, line)
			}
			if strings.Contains(line, ".Caught(") && strings.Contains(line, "b.Err") {
				t.Errorf("%s:%d follows a pointer that may be nil: %s", s.path, i+1, line)
			}
		}
	}
}

func TestSourcesGiveEachImportedNameItsType(t *testing.T) {
	main := shopSources(t)[0]
	for n := range ast.Preorder(main.tree) {
		if e, ok := n.(*ast.SelectorExpr); ok && main.info.Uses[e.Sel] == nil {
			t.Errorf("line %d: %s is unknown", main.lines.Line(e.Pos()), e.Sel)
		}
	}
}

func TestSomeFlagsPreventWatching(t *testing.T) {
	for flags, unfit := range map[string]bool{"-race": true, "-v --race=true": true, "-cover -v": true, "-race=false": false, "-tags no-race": false} {
		if unfitFlag.MatchString(flags) != unfit {
			t.Errorf("%s: want %v", flags, unfit)
		}
	}
}

func TestNewerSyntaxIsAcceptedIfItIsUnderstood(t *testing.T) {
	for text, understood := range map[string]bool{"type mapper interface{ Map[T any](x T) T }": true, "enum color { red }": false} {
		_, err := parse(token.NewFileSet(), "main.go", []byte("package main\n"+text))
		if (err == nil) != understood {
			t.Errorf("%s: %v", text, err)
		}
	}
}
