package instrument

import (
	"cmp"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// importFunc is a types.Importer.
type importFunc func(path string) (*types.Package, error)

func (f importFunc) Import(path string) (*types.Package, error) { return f(path) }

// importerFor returns the types of the packages that the user's code imports. The export data of the compiler is the fast way,
// but a newer Go than Trial's may have another format.
func importerFor(fset *token.FileSet, packages []Package) types.Importer {
	byPath := map[string]Package{}
	for _, p := range packages {
		byPath[p.ImportPath] = p
	}
	compiled := fromExports(fset, byPath)
	unreadable := func(path string) bool {
		_, err := compiled(path)
		return err != nil && path != "C"
	}
	if slices.ContainsFunc(packages, func(p Package) bool { return p.IsLocal() && slices.ContainsFunc(p.Imports, unreadable) }) {
		return &fromSources{fset, byPath, map[string]*types.Package{"unsafe": types.Unsafe}}
	}
	return compiled
}

func fromExports(fset *token.FileSet, byPath map[string]Package) importFunc {
	gc := importer.ForCompiler(fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(byPath[path].Export) })
	return func(path string) (p *types.Package, err error) {
		defer func() {
			if recover() != nil { // the reader panics at an unknown format
				p, err = nil, os.ErrInvalid
			}
		}()
		return gc.Import(path)
	}
}

// fromSources reads the declarations of packages. One that uses a newer feature of the language loses only its own type.
type fromSources struct {
	fset   *token.FileSet
	byPath map[string]Package
	done   map[string]*types.Package
}

func (s *fromSources) Import(path string) (*types.Package, error) {
	p, isListed := s.byPath[path]
	if s.done[path] != nil {
		return s.done[path], nil
	} else if !isListed {
		return nil, os.ErrNotExist
	}
	var trees []*ast.File
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		tree, err := parser.ParseFile(s.fset, filepath.Join(p.Dir, name), nil, parser.AllErrors|parser.SkipObjectResolution)
		if tree == nil {
			return nil, err
		}
		trees = append(trees, tree)
	}
	vendored := func(path string) (*types.Package, error) { return s.Import(cmp.Or(p.ImportMap[path], path)) }
	config := types.Config{Importer: importFunc(vendored), IgnoreFuncBodies: true, FakeImportC: true, Error: func(error) {}}
	s.done[path], _ = config.Check(path, s.fset, trees, nil) // the compiler has accepted the package
	return s.done[path], nil
}
