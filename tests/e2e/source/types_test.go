// Package source has the house rules that need types, and so the go command. tools/tidy tests the others.
package source

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/go/packages"

	"trial/internal/machine/testcache"
	"trial/tests/internal/suite"
	"trial/tools/tidy"
)

func TestMain(m *testing.M) {
	testcache.Avoid()
	m.Run()
}

func report(t *testing.T, bad []string) {
	t.Helper()
	for _, b := range bad {
		t.Error(b)
	}
}

func TestMapOrderIsNoticed(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":        {Data: []byte("module trial\n\ngo 1.27\n")},
		"faults/bad.go": {Data: []byte("package faults\nfunc First(m map[int]int) int { for k := range m { return k }; return 0 }")},
	})
	if err != nil {
		t.Fatal(err)
	}
	bad, err := tidy.MapRanges(dir)
	if err != nil || len(bad) != 1 || !strings.Contains(bad[0], "range over a map") {
		t.Errorf("%q, %v", bad, err)
	}
}

func TestMapOrderReachesNothing(t *testing.T) {
	bad, err := tidy.MapRanges(suite.Path())
	if err != nil {
		t.Fatal(err)
	}
	report(t, bad)
}

// Other modules must be able to import everything that an engine needs.
func TestNoInternalTypeIsShownOutside(t *testing.T) {
	bad, err := tidy.Exposed(suite.Path())
	if err != nil {
		t.Fatal(err)
	}
	report(t, bad)
}

func TestShownInternalTypesAreNoticed(t *testing.T) {
	dir := t.TempDir()
	for path, text := range map[string]string{
		"go.mod":                    "module trial\n\ngo 1.27\n",
		"internal/text/secret/s.go": "package secret\n\ntype Key struct{}\n\ntype Name = string\n",
		"shop/shop.go": `package shop

import "trial/internal/text/secret"

type Door struct {
	Locks []secret.Key
	spare secret.Key
	Plain int
}

func (d *Door) Open(with map[string]*secret.Key) error { _ = d.spare; return nil }

func (d *Door) close(with secret.Key) {}

type Seller interface{ Sell(n int) (secret.Key, error) }

type All[T any] struct{ Of T }

func Box() All[secret.Key] { return All[secret.Key]{} }

func Count() int { return len([]secret.Key{}) }
`,
	} {
		full := filepath.Join(dir, path)
		if err := os.MkdirAll(filepath.Dir(full), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(full, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	bad, err := tidy.Exposed(dir)
	if err != nil {
		t.Fatal(err)
	}
	all := strings.Join(bad, "\n")
	want := []string{"shop.Door.Locks", "shop.Door.Open", "shop.Seller.Sell", "shop.Box"}
	for _, w := range want {
		if !strings.Contains(all, "shop/shop.go:") || !strings.Contains(all, ": "+w+" shows the internal type trial/internal/text/secret.Key") {
			t.Errorf("nobody said %q", w)
		}
	}
	if len(bad) != len(want) {
		t.Errorf("%d reports, want %d:\n%s", len(bad), len(want), all)
	}
}

// All packages except for realEdge must build without an operating system, because the simulator
// should run in a browser. The types of all packages are checked from source, which takes a
// fraction of the time of a build.
func TestAllButTheRealEdgeBuildsForWasm(t *testing.T) {
	tree, err := tidy.Load(suite.Path())
	if err != nil {
		t.Fatal(err)
	}
	var pkgs []string
	seen := map[string]bool{}
	for _, f := range tree.Files {
		if f.Test || seen[f.Pkg] || realEdge.MatchString(f.Pkg) {
			continue
		}
		seen[f.Pkg] = true
		pkgs = append(pkgs, "./"+f.Pkg)
	}
	found, err := wrongForWasm(suite.Path(), pkgs...)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range found {
		t.Error(e)
	}
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module edge\n", "edge.go": "package edge\n\nimport \"syscall\"\n\nvar _ = syscall.EpollCreate\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if found, err = wrongForWasm(dir, "."); err != nil || len(found) != 1 || !strings.Contains(found[0], "EpollCreate") {
		t.Errorf("a package that needs Linux: %q, %v", found, err)
	}
}

// wrongForWasm lists the reasons why packages or their dependencies cannot be built for wasm. It checks only the declarations of the
// standard library, and ignores the type errors that this causes.
func wrongForWasm(root string, pkgs ...string) (found []string, err error) {
	standard := filepath.Join(build.Default.GOROOT, "src") + string(filepath.Separator)
	loaded, err := packages.Load(&packages.Config{
		Dir: root, Env: append(os.Environ(), "GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedCompiledGoFiles | packages.NeedImports | packages.NeedDeps |
			packages.NeedTypes | packages.NeedTypesSizes | packages.NeedSyntax | packages.NeedModule,
		ParseFile: func(set *token.FileSet, name string, text []byte) (*ast.File, error) {
			f, err := parser.ParseFile(set, name, text, parser.SkipObjectResolution)
			for _, d := range f.Decls {
				if function, ok := d.(*ast.FuncDecl); ok && strings.HasPrefix(name, standard) {
					function.Body = nil
				}
			}
			return f, err
		},
	}, pkgs...)
	packages.Visit(loaded, nil, func(p *packages.Package) {
		for _, e := range p.Errors {
			if p.Module != nil || e.Kind != packages.TypeError {
				found = append(found, e.Error())
			}
		}
	})
	return found, err
}

// realEdge matches the packages that need sockets, files and processes.
var realEdge = regexp.MustCompile(`^(host|cmd|try|examples|tests)(/|$)|^(clock/real|net/tcpnet|disk/osdisk|internal/cli|sim/testkit/(fleet|manual)|tools/tidy|tools/release)$`)
