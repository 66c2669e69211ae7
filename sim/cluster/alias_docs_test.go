package cluster

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// declarations describes packages. Its keys are such as "plan.Topic" and "plan.Topic.Name".
type declarations struct {
	exists  map[string]bool
	parts   map[string][]string // the types whose members a type has, too, and the types of fields
	aliases map[string]string   // their comments
}

func (d declarations) has(owner, name string) bool {
	return d.exists[owner+"."+name] || slices.ContainsFunc(d.parts[owner], func(part string) bool { return d.has(part, name) })
}

func (d declarations) add(file *ast.File) {
	full := func(e ast.Expr) string {
		name := strings.TrimPrefix(types.ExprString(e), "*")
		if strings.Contains(name, ".") {
			return name
		}
		return file.Name.Name + "." + name
	}
	comment := ""
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GenDecl:
			comment = n.Doc.Text()
		case *ast.FuncDecl:
			owner := file.Name.Name
			if n.Recv != nil {
				owner = full(n.Recv.List[0].Type)
			}
			d.exists[owner+"."+n.Name.Name] = true
			return false
		case *ast.ValueSpec:
			d.exists[full(n.Names[0])] = true
		case *ast.TypeSpec:
			name := full(n.Name)
			d.exists[name] = true
			if n.Assign.IsValid() {
				d.aliases[name], d.parts[name] = comment, []string{full(n.Type)}
			} else if s, ok := n.Type.(*ast.StructType); ok {
				for _, f := range s.Fields.List {
					if f.Names == nil {
						d.parts[name] = append(d.parts[name], full(f.Type))
					}
					for _, field := range f.Names {
						d.exists[name+"."+field.Name], d.parts[field.Name] = true, append(d.parts[field.Name], full(f.Type))
					}
				}
			}
		}
		return true
	})
}

// go doc shows only the comment of an alias, so that names the fields and methods. They must exist.
func TestCommentsOfAliasesNameWhatExists(t *testing.T) {
	d := declarations{map[string]bool{}, map[string][]string{}, map[string]string{}}
	for _, dir := range strings.Fields(". plan run scenario world ../simtest ../simtest/gen ../../client ../../client/workload ../../clock ../../sim/climate") {
		names, _ := filepath.Glob(dir + "/*.go") // the pattern is valid
		for _, name := range slices.DeleteFunc(names, func(n string) bool { return strings.HasSuffix(n, "_test.go") }) {
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			d.add(file)
		}
	}
	prose := regexp.MustCompile(`"[^"]*"|(\.[ \n]|\n\n)[A-Z]\w*|Kafka|Java|Trial`) // with the first word of each sentence
	names := regexp.MustCompile(`(?:(\w+)\.)?\b([A-Z]\w*)`)
	firstColumn := regexp.MustCompile(`\n\t([\w, ]+?)  `)
	for alias, comment := range d.aliases {
		pkg, own, _ := strings.Cut(alias, ".")
		if pkg != "cluster" && alias != "simtest.GroupConfig" {
			continue
		}
		if !strings.HasPrefix(comment, own+" ") || strings.Contains(comment, "see package") {
			t.Errorf("%s needs a comment of its own that explains it", alias)
		}
		for _, m := range names.FindAllStringSubmatch(prose.ReplaceAllString(comment, " "), -1) {
			owners := []string{alias, pkg}
			if m[1] != "" {
				owners = []string{m[1], pkg + "." + m[1]}
			}
			if !d.has(owners[0], m[2]) && !d.has(owners[1], m[2]) {
				t.Errorf("the comment of %s names %s, which does not exist", alias, m[0])
			}
		}
		for _, m := range firstColumn.FindAllStringSubmatch(comment, -1) {
			for name := range strings.SplitSeq(m[1], ", ") {
				if !d.has(alias, name) {
					t.Errorf("%s has no field or method %s", alias, name)
				}
			}
		}
	}
}
