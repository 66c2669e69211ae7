package tidy

import (
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The limits on size. A function may be longer than the limit if splitting it would make it harder
// to read. Its doc comment then gives the reason: "Long because ...".
const (
	MaxFileLines = 600
	MaxFuncLines = 70
)

// Docs reports packages without a package doc, and exported identifiers without a doc comment. It also
// reports package docs that lack the line "Not here:" or are wrong about "(internal)".
func (t *Tree) Docs() []string {
	supported, err := Supported(t.Root)
	if err != nil {
		return []string{err.Error()}
	}
	docs := map[string]string{}
	commands := map[string]bool{}
	var pkgs []string
	var bad []string
	for _, f := range t.Files {
		if f.Test {
			continue
		}
		if _, seen := docs[f.Pkg]; !seen {
			pkgs = append(pkgs, f.Pkg)
			docs[f.Pkg] = ""
		}
		commands[f.Pkg] = f.AST.Name.Name == "main"
		if f.AST.Doc != nil {
			docs[f.Pkg] += f.AST.Doc.Text()
		}
		bad = append(bad, t.undocumented(f)...)
	}
	slices.Sort(pkgs)
	for _, p := range pkgs {
		switch d := docs[p]; {
		case d == "":
			bad = append(bad, p+": no package doc: say what it holds, its invariants, and what is not here")
		case commands[p], under(p, "tests/..."): // no user can import them
		case !strings.Contains(d, "Not here:") && !strings.HasPrefix(p, "cmd/") && !strings.HasPrefix(p, "examples/"):
			bad = append(bad, p+`: the package doc lacks its "Not here:" line`)
		case strings.Contains(strings.SplitN(d, "\n", 2)[0], " (internal) ") != onlyForTrial(p, supported):
			bad = append(bad, p+`: the first line of the package doc begins with "Package NAME (internal)" unless docs/reference/go.md lists the package as supported`)
		}
	}
	return bad
}

var supportedRow = regexp.MustCompile("(?m)^[|] `([a-z/]+)` [|]")

// Supported returns the packages for users, from their table in the manual of the module at root.
func Supported(root string) (pkgs []string, err error) {
	page, err := os.ReadFile(filepath.Join(root, "docs/reference/go.md"))
	_, section, _ := strings.Cut(string(page), "\n## The supported API\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, row := range supportedRow.FindAllStringSubmatch(section, -1) {
		pkgs = append(pkgs, row[1])
	}
	return pkgs, err
}

// onlyForTrial reports whether users should not import a package although Go allows it.
func onlyForTrial(pkg string, supported []string) bool {
	return !under(pkg, supported...) && !under(pkg, "cmd/simrun", "cmd/simtest", "examples/...") && !strings.Contains("/"+pkg+"/", "/internal/")
}

// selfExplaining are methods that are described by the interface that they implement.
var selfExplaining = []string{"String", "Error", "Unwrap", "FactName", "Len", "Less", "Swap", "Boot", "Accept", "Stop", "Opened", "Frame", "Closed"}

func (t *Tree) undocumented(f *File) []string {
	if f.AST.Name.Name == "main" {
		return nil
	}
	var bad []string
	need := func(n ast.Node, name string, doc *ast.CommentGroup) {
		if ast.IsExported(name) && doc.Text() == "" {
			bad = append(bad, t.Pos(n)+": exported "+name+" has no doc comment")
		}
	}
	for _, d := range f.AST.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv != nil && (!exportedReceiver(d) || slices.Contains(selfExplaining, d.Name.Name)) {
				continue
			}
			need(d, d.Name.Name, d.Doc)
		case *ast.GenDecl:
			for _, s := range d.Specs {
				if ts, ok := s.(*ast.TypeSpec); ok {
					doc := ts.Doc
					if doc == nil {
						doc = d.Doc
					}
					need(ts, ts.Name.Name, doc)
				}
			}
		}
	}
	return bad
}

func exportedReceiver(d *ast.FuncDecl) bool {
	e := d.Recv.List[0].Type
	if s, ok := e.(*ast.StarExpr); ok {
		e = s.X
	}
	if ix, ok := e.(*ast.IndexExpr); ok {
		e = ix.X
	}
	id, ok := e.(*ast.Ident)
	return ok && id.IsExported()
}

// Sizes reports files over MaxFileLines, and functions over MaxFuncLines without a reason.
// Generated files are ignored.
func (t *Tree) Sizes() []string {
	var bad []string
	for _, f := range t.Files {
		if ast.IsGenerated(f.AST) {
			continue
		}
		if f.Size > MaxFileLines {
			bad = append(bad, fmt.Sprintf("%s: %d lines; one concept a file, at most %d", f.Path, f.Size, MaxFileLines))
		}
		if f.Test {
			continue
		}
		for _, d := range f.AST.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Body == nil {
				continue
			}
			lines := t.Fset.Position(fn.Body.End()).Line - t.Fset.Position(fn.Body.Pos()).Line
			if lines > MaxFuncLines && !strings.Contains(fn.Doc.Text(), "Long because") && !flatSwitch(fn) {
				bad = append(bad, fmt.Sprintf("%s: %s has %d lines; split it, or say why not: // Long because ...", t.Pos(fn), fn.Name.Name, lines))
			}
		}
	}
	return bad
}

// flatSwitch reports whether a function consists mainly of one switch.
func flatSwitch(fn *ast.FuncDecl) bool {
	if len(fn.Body.List) > 3 {
		return false
	}
	return slices.ContainsFunc(fn.Body.List, func(s ast.Stmt) bool {
		switch s.(type) {
		case *ast.SwitchStmt, *ast.TypeSwitchStmt:
			return true
		}
		return false
	})
}
