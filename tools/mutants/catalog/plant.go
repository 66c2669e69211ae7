package catalog

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// source is a file of the project, with the changes for all mutants.
type source struct {
	name, text string
	syntax     *ast.File
	imports    []string // added lines
	changes    []change
	copies     []*copied
}

// change replaces a range of the original text.
type change struct {
	mutant   string
	from, to int
	text     string
}

// copied is the body of a function as one mutant runs it.
type copied struct {
	mutant, host string
	function     *ast.FuncDecl
	changes      []change
}

// plant returns the edited text of each file that the mutants change. It reports all edits that no longer apply.
func plant(root string, mutants []Mutant) (map[string]string, error) {
	sources := map[string]*source{}
	var errs []error
	for _, m := range mutants {
		for _, e := range m.edits {
			var err error
			if sources[e.file] == nil {
				sources[e.file], err = load(filepath.Join(root, e.file))
			}
			if err == nil {
				err = sources[e.file].add(m.ID, e)
			}
			if err != nil {
				errs = append(errs, fmt.Errorf("mutant %s: %s %s: %w; update %s/%[1]s.diff", m.ID, e.file, e.scope, err, Folder))
			}
		}
	}
	if len(errs) > 0 {
		return nil, errors.Join(errs...)
	}
	texts := map[string]string{}
	for name, s := range sources {
		text, err := s.edited()
		if err != nil {
			return nil, err
		}
		texts[name] = text
	}
	return texts, nil
}

func load(name string) (*source, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	syntax, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	return &source{name: name, text: string(text), syntax: syntax}, nil
}

func (s *source) offset(p token.Pos) int { return int(p - s.syntax.FileStart) }

// add applies an edit.
func (s *source) add(mutant string, e edit) error {
	if e.scope == "" {
		return s.declare(mutant, e)
	}
	if len(e.old) == 0 {
		return s.addFields(mutant, e)
	}
	function, c, err := s.find(e)
	if err != nil {
		return err
	}
	c.mutant = mutant
	if e.host == "" {
		s.changes = append(s.changes, c)
		return nil
	}
	i := slices.IndexFunc(s.copies, func(x *copied) bool { return x.mutant == mutant && x.function == function })
	if i < 0 {
		i, s.copies = len(s.copies), append(s.copies, &copied{mutant: mutant, host: e.host, function: function})
		s.addImport(`import _mutant "trial/internal/mutant"`)
	}
	at := s.statementAt(function, c.from)
	s.copies[i].changes = append(s.copies[i].changes, change{mutant, at, at, "_mutant.Reach(_host); "}, c)
	return nil
}

func (s *source) declare(mutant string, e edit) error {
	if len(e.old) > 0 {
		return errors.New("an edit with old text needs a function")
	}
	code := ""
	for _, line := range e.new {
		if strings.HasPrefix(line, "import ") {
			s.addImport(line)
		} else {
			code += line + "\n"
		}
	}
	s.changes = append(s.changes, change{mutant, len(s.text), len(s.text), s.blame(mutant, len(s.text)) + code})
	return nil
}

func (s *source) addImport(line string) {
	has := slices.ContainsFunc(s.syntax.Imports, func(im *ast.ImportSpec) bool { return "import "+im.Path.Value == line })
	if !has && !slices.Contains(s.imports, line) {
		s.imports = append(s.imports, line)
	}
}

func (s *source) addFields(mutant string, e edit) error {
	for n := range ast.Preorder(s.syntax) {
		if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.Name == e.scope {
			at := s.offset(spec.End()) - len("}")
			s.changes = append(s.changes, change{mutant, at, at, "\n" + strings.Join(e.new, "\n") + "\n"})
			return nil
		}
	}
	return errors.New("there is no such type")
}

// find locates the old text. The methods of several types may have the name that the edit gives.
func (s *source) find(e edit) (function *ast.FuncDecl, c change, err error) {
	words := strings.Fields(regexp.QuoteMeta(strings.Join(e.old, "\n")))
	old, n := regexp.MustCompile(strings.Join(words, `\s+`)), 0
	for _, d := range s.syntax.Decls {
		f, ok := d.(*ast.FuncDecl)
		if !ok || f.Name.Name != e.scope {
			continue
		}
		from, to := s.body(f)
		for _, at := range old.FindAllStringIndex(s.text[from:to], -1) {
			n++
			function, c = f, change{from: from + at[0], to: from + at[1], text: strings.Join(e.new, "\n")}
		}
	}
	if n != 1 {
		err = fmt.Errorf("%q occurs %d times, not once", strings.Join(e.old, " "), n)
	}
	return function, c, err
}

// body returns the range between the braces.
func (s *source) body(f *ast.FuncDecl) (from, to int) {
	return s.offset(f.Body.Lbrace) + len("{"), s.offset(f.Body.Rbrace)
}

// statementAt returns the start of the innermost statement of a block that contains an offset.
func (s *source) statementAt(f *ast.FuncDecl, offset int) int {
	start, _ := s.body(f)
	for n := range ast.Preorder(f.Body) {
		var list []ast.Stmt
		switch n := n.(type) {
		case *ast.BlockStmt:
			list = n.List
		case *ast.CaseClause:
			list = n.Body
		}
		for _, x := range list {
			if _, isCase := x.(*ast.CaseClause); !isCase && s.offset(x.Pos()) <= offset && offset < s.offset(x.End()) {
				start = s.offset(x.Pos())
			}
		}
	}
	return start
}

// edited returns the text with all changes. Each copied body comes before the original one, behind a test for its mutant.
func (s *source) edited() (string, error) {
	at := s.offset(s.syntax.Name.End())
	changes := []change{{from: at, to: at, text: "; " + strings.Join(s.imports, "; ")}}
	if len(s.imports) == 0 {
		changes = nil
	}
	for _, c := range s.copies {
		from, to := s.body(c.function)
		body, err := s.apply(c.changes, from, to)
		if err != nil {
			return "", err
		}
		if c.function.Type.Results == nil {
			body += "\nreturn"
		}
		text := fmt.Sprintf("%sif _host := %s; _mutant.Of(_host) == %q {%s\n};", s.blame(c.mutant, from), c.host, c.mutant, body)
		changes = append(changes, change{c.mutant, from, from, text})
	}
	changes = append(changes, s.changes...)
	for i, c := range changes { // stack traces keep the lines of the original
		changes[i].text += fmt.Sprintf("/*line %s:%d*/", s.name, s.line(c.to))
	}
	return s.apply(changes, 0, len(s.text))
}

// blame returns a directive with which the compiler's errors name the mutant.
func (s *source) blame(mutant string, offset int) string {
	return fmt.Sprintf("/*line mutant %s in %s:%d*/", mutant, filepath.Base(s.name), s.line(offset))
}

func (s *source) line(offset int) int { return 1 + strings.Count(s.text[:offset], "\n") }

// apply returns a range of the text with changes.
func (s *source) apply(changes []change, from, to int) (string, error) {
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	var text strings.Builder
	for _, c := range changes {
		if c.from < from {
			return "", fmt.Errorf("mutant %s: %s:%d: two edits overlap", c.mutant, s.name, s.line(c.from))
		}
		text.WriteString(s.text[from:c.from] + c.text)
		from = c.to
	}
	return text.String() + s.text[from:to], nil
}
