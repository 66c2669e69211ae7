package where

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/faults/catalog"
)

// declaredWords reads the source, because no list in the code needs to have a new constant.
func declaredWords(t *testing.T, dir string) (list []string) {
	names, _ := filepath.Glob(dir + "/*.go") // without files, each row is reported
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			v, ok := n.(*ast.ValueSpec)
			if !ok || v.Type == nil {
				continue
			}
			kind := strings.TrimPrefix(types.ExprString(v.Type), "faults.")
			for _, value := range v.Values {
				if slices.Contains([]string{"Action", "RequestKind", "Happening", "ChangeKind", "Form"}, kind) {
					list = append(list, kind+" "+types.ExprString(value))
				}
			}
		}
	}
	return list
}

func TestEachFaultEventAndMomentHasOneRow(t *testing.T) {
	left := slices.Concat(declaredWords(t, "../../../faults"), declaredWords(t, "../../../sim/service"), declaredWords(t, "."))
	left = slices.DeleteFunc(left, func(x string) bool { return x == `Action "anyfile"` || x == `Action "anytimer"` }) // only weights of a mix
	for _, d := range catalog.All() {
		word := fmt.Sprintf("Action %q", d.Name)
		if !slices.Contains(left, word) {
			t.Errorf("%s has no constant in faults/actions.go", word)
		}
		left = slices.DeleteFunc(left, func(x string) bool { return x == word })
	}
	for _, r := range table {
		for _, w := range r.words {
			word := fmt.Sprintf("%s %q", reflect.TypeOf(w).Name(), w)
			if !slices.Contains(left, word) {
				t.Errorf("%s has two rows, or does not exist", word)
			}
			left = slices.DeleteFunc(left, func(x string) bool { return x == word })
			for p := range catalog.Engines + 1 {
				if need := gap(p, w).Need; need != catalog.Nothing && need.String() == "" {
					t.Errorf("%s lacks a reason in place %d", word, p)
				}
			}
		}
	}
	for _, word := range left {
		t.Errorf("%s is not declared: a fault belongs in faults/catalog/table.go, and anything else in table.go", word)
	}
}
