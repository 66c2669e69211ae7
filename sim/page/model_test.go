package page

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// The data of a page is defined in Go. The page has the same types in TypeScript, written by this test.
func TestModelsAreTheSameInBothLanguages(t *testing.T) {
	for _, m := range []struct{ from, to string }{
		{"../../sim/report/timeline/model.go", "src/timeline/model.ts"},
		{"../../sim/report/failure.go", "src/report/failure.ts"},
		{"../../sim/service/overview/model.go", "src/report/model.ts"},
		{"../../sim/lessons/play/protocol.go", "src/live/protocol.ts"},
		{"../../host/internal/monitor/model.go", "src/cluster/model.ts"},
	} {
		want, err := typeScript(m.from)
		if err != nil {
			t.Fatal(err)
		}
		if os.Getenv("UPDATE_GOLDEN") != "" {
			if err := os.WriteFile(m.to, want, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := os.ReadFile(m.to); !bytes.Equal(got, want) {
			t.Errorf("%s is not what %s says: run `UPDATE_GOLDEN=1 go test ./sim/page`, then `npm run build` in sim/page", m.to, strings.TrimPrefix(m.from, "../../"))
		}
	}
}

// typeScript translates the exported types of a Go file, as encoding/json writes them.
func typeScript(name string) ([]byte, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, "// Written from %s by a test: see CONTRIBUTING.md.\n", strings.TrimPrefix(name, "../../"))
	if slices.ContainsFunc(file.Imports, func(im *ast.ImportSpec) bool { return strings.HasSuffix(im.Path.Value, `/sim/report"`) }) {
		b.WriteString("import type { Failure } from './failure.ts';\n")
	}
	for _, d := range file.Decls {
		decl, ok := d.(*ast.GenDecl)
		if !ok || decl.Tok != token.TYPE {
			continue
		}
		for _, s := range decl.Specs {
			s := s.(*ast.TypeSpec)
			if !s.Name.IsExported() {
				continue
			}
			doc := s.Doc
			if doc == nil {
				doc = decl.Doc
			}
			b.WriteByte('\n')
			comment(&b, "", doc)
			if st, ok := s.Type.(*ast.StructType); ok {
				fmt.Fprintf(&b, "export interface %s %s{\n%s}\n", s.Name.Name, extends(st), fields(st))
			} else {
				fmt.Fprintf(&b, "export type %s = %s;\n", s.Name.Name, typeOf(s.Type))
			}
		}
	}
	return b.Bytes(), nil
}

// extends returns the clause for an embedded struct.
func extends(s *ast.StructType) string {
	for _, f := range s.Fields.List {
		if embedded, ok := f.Type.(*ast.SelectorExpr); ok && f.Names == nil {
			return "extends " + embedded.Sel.Name + " "
		}
	}
	return ""
}

func fields(s *ast.StructType) string {
	var b bytes.Buffer
	for _, f := range s.Fields.List {
		for _, name := range f.Names {
			if !name.IsExported() {
				continue
			}
			key, may := name.Name, ""
			if f.Tag != nil {
				tag, more, _ := strings.Cut(reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("json"), ",")
				if tag == "-" {
					continue
				}
				if tag != "" {
					key = tag
				}
				if strings.Contains(more, "omit") {
					may = "?"
				}
			}
			comment(&b, "  ", f.Doc)
			fmt.Fprintf(&b, "  %s%s: %s;", key, may, typeOf(f.Type))
			if says := strings.TrimSpace(f.Comment.Text()); says != "" {
				b.WriteString(" // " + says)
			}
			b.WriteByte('\n')
		}
	}
	return b.String()
}

func comment(b *bytes.Buffer, indent string, c *ast.CommentGroup) {
	text := strings.TrimSpace(c.Text())
	if text == "" {
		return
	}
	fmt.Fprintf(b, "%s/** %s */\n", indent, strings.ReplaceAll(strings.ReplaceAll(text, "\n", "\n"+indent+" * "), " * \n", " *\n"))
}

func typeOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		switch e.Name {
		case "string":
			return "string"
		case "bool":
			return "boolean"
		case "int", "int8", "int16", "int32", "int64", "uint8", "uint16", "uint32", "uint64", "float64":
			return "number"
		}
		return e.Name
	case *ast.StarExpr:
		return typeOf(e.X) + " | null"
	case *ast.ArrayType:
		of := typeOf(e.Elt)
		if n, ok := e.Len.(*ast.BasicLit); ok {
			n := int(n.Value[0] - '0') // the models have short ones only
			return "[" + strings.TrimSuffix(strings.Repeat(of+", ", n), ", ") + "]"
		}
		if strings.Contains(of, " | ") {
			of = "(" + of + ")"
		}
		return of + "[]"
	case *ast.MapType:
		return "Record<string, " + typeOf(e.Value) + ">"
	case *ast.SelectorExpr:
		if typeOf(e.X) == "timeline" {
			return "import('../timeline/model.ts')." + e.Sel.Name
		}
		return "number" // instants and durations
	}
	return fmt.Sprintf("unknown /* %T */", e)
}
