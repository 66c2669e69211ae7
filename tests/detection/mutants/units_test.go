package mutants

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"trial/internal/mutant"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/unittest"
)

func TestUnitTestsWithMutants(t *testing.T) {
	byPackage := testsOf(overlaid(t))
	for _, folder := range slices.Sorted(maps.Keys(byPackage)) {
		t.Run(unittest.Name(folder), func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			unittest.Of(t, folder, "-overlay="+mutant.Overlay).Run(t, byPackage[folder])
		})
	}
}

// The files in testdata/units use the helpers of other tests, and no linter sees them. Building them all takes minutes, so
// this only checks their types.
func TestUnitTestsCompile(t *testing.T) {
	files := overlaid(t)
	isUnit := func(name string) bool { return files[name] != nil && strings.HasSuffix(name, "_test.go") }
	list, err := packages.Load(&packages.Config{
		Mode: packages.LoadAllSyntax &^ packages.NeedTypesInfo, Dir: suite.Path(), Tests: true, Overlay: files, Env: append(os.Environ(), "CGO_ENABLED=0"),
		ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
			f, err := parser.ParseFile(set, name, text, parser.SkipObjectResolution)
			for _, d := range f.Decls {
				if function, ok := d.(*ast.FuncDecl); ok && !isUnit(name) {
					function.Body = nil
				}
			}
			return f, err
		},
	}, slices.Collect(maps.Keys(testsOf(files)))...)
	if err != nil || len(list) == 0 {
		t.Fatalf("%d packages: %v", len(list), err)
	}
	for _, p := range list {
		for _, e := range p.Errors {
			if name, _, _ := strings.Cut(e.Pos, ":"); e.Kind != packages.TypeError || isUnit(name) {
				t.Errorf("testdata/units: %v", e)
			}
		}
	}
}

// overlaid returns the text of each file of the overlay, by the path that it gets.
func overlaid(t *testing.T) map[string][]byte {
	var overlay struct{ Replace map[string]string }
	text, err := os.ReadFile(mutant.Overlay)
	if err == nil {
		err = json.Unmarshal(text, &overlay)
	}
	files := map[string][]byte{}
	for name, from := range overlay.Replace {
		if err == nil {
			files[name], err = os.ReadFile(from)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return files
}

var testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(\w+ \*testing\.T\)`)

// testsOf returns the names of the tests in files, by package.
func testsOf(files map[string][]byte) map[string][]string {
	byPackage := map[string][]string{}
	for name, text := range files {
		folder := "." + filepath.ToSlash(strings.TrimPrefix(filepath.Dir(name), suite.Path()))
		for _, m := range testFunction.FindAllSubmatch(text, -1) {
			byPackage[folder] = append(byPackage[folder], string(m[1]))
		}
	}
	return byPackage
}
