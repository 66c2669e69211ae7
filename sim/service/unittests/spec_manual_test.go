package unittests_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/sim/linux"
)

func TestTheManualNamesEveryKey(t *testing.T) {
	const manual = "../../../docs/reference/trial-file.md"
	page, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	// Only code counts, because many keys are also ordinary words.
	code := strings.Join(regexp.MustCompile("(?s)```.*?```|`[^`]+`").FindAllString(string(page), -1), " ")
	named := regexp.MustCompile(`\w+`).FindAllString(code, -1)

	keys := keysInSource(t)
	for _, list := range inSource(t, "../spec/*platform.go", `(?:probe|container|platform)Keys += .*\[\]string\{"(.*)"\}`) {
		keys = append(keys, strings.Split(list, `", "`)...)
	}
	for _, kind := range []linux.ActionKind{linux.ExecAction, linux.HTTPAction, linux.TCPAction, linux.GRPCAction, linux.SleepAction} {
		keys = append(keys, string(kind))
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	if len(keys) < 120 {
		t.Fatalf("found only %d keys in the source: %q", len(keys), keys)
	}
	for _, key := range keys {
		if !slices.Contains(named, key) {
			t.Errorf("%s does not name the key %s", manual, key)
		}
	}
}

// keysInSource returns the keys for which package spec has a reader. The readers are closures that exist only while a file is
// read, so the test finds them in the syntax.
func keysInSource(t *testing.T) (keys []string) {
	add := func(key, reader ast.Expr) {
		if text, ok := key.(*ast.BasicLit); ok && !isIdent(reader, "nil") {
			name, _ := strconv.Unquote(text.Value)
			keys = append(keys, name)
		}
	}
	addAll := func(table ast.Expr) {
		for _, e := range table.(*ast.CompositeLit).Elts {
			add(e.(*ast.KeyValueExpr).Key, e.(*ast.KeyValueExpr).Value)
		}
	}
	names, _ := filepath.Glob("../spec/*.go")
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl: // the other functions of that file read Kubernetes resources, not trial.yaml
				return filepath.Base(name) != "manifest.go" || n.Name.Name == "manifest"
			case *ast.CompositeLit:
				if isIdent(n.Type, "fields") {
					addAll(n)
				} else if m, ok := n.Type.(*ast.MapType); ok && isIdent(m.Value, "fields") {
					for _, e := range n.Elts {
						addAll(e.(*ast.KeyValueExpr).Value)
					}
				}
			case *ast.AssignStmt:
				for i, left := range n.Lhs {
					if at, ok := left.(*ast.IndexExpr); ok && isIdent(at.X, "known") {
						add(at.Index, n.Rhs[min(i, len(n.Rhs)-1)])
					}
				}
			}
			return true
		})
	}
	return keys
}

func isIdent(e ast.Expr, name string) bool {
	id, ok := e.(*ast.Ident)
	return ok && id.Name == name
}
