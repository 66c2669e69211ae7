// Package tidy (internal) has the project rules that a program can check: allowed imports, forbidden
// constructs in simulated code, package docs, the size of files, and references in documents.
//
// # Invariants
//
//   - every rule has a reason, and a violation names file, line and reason
//   - most rules apply only to the non-test Go files of this module
//
// Not here: formatting (gofmt), suspicious code (go vet, staticcheck).
package tidy

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Module is the path of this module. It is different in a release.
var Module = strings.TrimSuffix(reflect.TypeFor[Tree]().PkgPath(), "/tools/tidy")

// File is one parsed Go file of the module.
type File struct {
	Pkg  string // directory relative to the module root, with slashes
	Path string
	Test bool
	AST  *ast.File
	Size int // lines

	source []byte
}

// mentions reports whether the source has a text. It is much quicker than a walk of the syntax tree.
func (f *File) mentions(text string) bool { return bytes.Contains(f.source, []byte(text)) }

// Tree has the Go files of the module.
type Tree struct {
	Root  string
	Fset  *token.FileSet
	Files []*File

	nested     []string // the folders of the modules that Load has skipped
	gitignores sync.Map // by directory
}

// Load parses every Go file below root, including tests. It skips nested modules but that of the suites,
// and the directories that the go command or git ignores.
func Load(root string) (*Tree, error) {
	t := &Tree{Root: root, Fset: token.NewFileSet()}
	err := filepath.WalkDir(root, func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, _ := filepath.Rel(root, p)
		rel = filepath.ToSlash(rel)
		if d.IsDir() {
			name := d.Name()
			if rel != "." && (strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_") || name == "testdata" || name == "vendor" || t.ignores(rel)) {
				return filepath.SkipDir
			}
			if rel != "." && rel != "tests" && nestedModule(p) {
				t.nested = append(t.nested, rel)
				return filepath.SkipDir
			}
			return nil
		}
		if !strings.HasSuffix(p, ".go") {
			return nil
		}
		source, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		isTest, mode := strings.HasSuffix(rel, "_test.go"), parser.ParseComments
		if isTest || !isDeterministic(path.Dir(rel)) { // only Banned needs to know what a name refers to
			mode |= parser.SkipObjectResolution
		}
		f, err := parser.ParseFile(t.Fset, p, source, mode)
		if err != nil {
			return err
		}
		t.Files = append(t.Files, &File{
			Pkg: path.Dir(rel), Path: rel, AST: f, Test: isTest, source: source,
			Size: t.Fset.File(f.Pos()).LineCount(),
		})
		return nil
	})
	return t, err
}

// ignores reports whether a .gitignore has a path or one of its directories. It needs no git, which an archive of the source
// lacks, and knows the patterns that this project uses: no ! and no **.
func (t *Tree) ignores(rel string) bool {
	names := strings.Split(path.Clean(rel), "/")
	for i := range names {
		for line := range strings.Lines(t.gitignore(path.Join(names[:i]...))) {
			pattern := strings.TrimSuffix(strings.TrimSpace(line), "/")
			for last := i; last < len(names); last++ {
				subject := names[last]
				if strings.Contains(pattern, "/") {
					subject = path.Join(names[i : last+1]...)
				}
				if found, _ := path.Match(strings.TrimPrefix(pattern, "/"), subject); found {
					return true
				}
			}
		}
	}
	return false
}

// gitignore returns the patterns of a directory. It reads each file once.
func (t *Tree) gitignore(dir string) string {
	text, known := t.gitignores.Load(dir)
	if !known {
		data, _ := os.ReadFile(filepath.Join(t.Root, dir, ".gitignore"))
		text, _ = t.gitignores.LoadOrStore(dir, string(data))
	}
	return text.(string)
}

func nestedModule(dir string) bool {
	m, err := filepath.Glob(filepath.Join(dir, "go.mod"))
	return err == nil && len(m) > 0
}

// Pos returns the position of a node.
func (t *Tree) Pos(n ast.Node) string {
	p := t.Fset.Position(n.Pos())
	rel, err := filepath.Rel(t.Root, p.Filename)
	if err != nil {
		rel = p.Filename
	}
	return filepath.ToSlash(rel) + ":" + strconv.Itoa(p.Line)
}

// under reports whether package pkg matches one of the patterns. "a/b" matches only itself,
// "a/b/..." also everything below.
func under(pkg string, patterns ...string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool {
		base, deep := strings.CutSuffix(p, "/...")
		return pkg == base || deep && strings.HasPrefix(pkg, base+"/")
	})
}
