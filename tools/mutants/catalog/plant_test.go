package catalog

import (
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEveryMutantApplies(t *testing.T) {
	root, err := findRoot()
	if err != nil {
		t.Fatal(err)
	}
	mutants, err := read(root)
	if err == nil {
		_, err = plant(root, mutants)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestAnEditMatchesExactlyOnce(t *testing.T) {
	root := t.TempDir()
	const code = "package p\n\nfunc (l *log) end() int {\n\tif l.next > 0 {\n\t\treturn l.next\n\t}\n\treturn 0\n}\n"
	if err := os.WriteFile(filepath.Join(root, "log.go"), []byte(code), 0o666); err != nil {
		t.Fatal(err)
	}
	for edit, want := range map[string]string{
		"log.go end l.h\n if l.next > 0 { return\n-l.next\n+1": "",
		"log.go end l.h\n-l.next\n+1":                          "occurs 2 times",
		"log.go end l.h\n-l.last\n+1":                          "occurs 0 times",
		"log.go start l.h\n-return 0":                          "occurs 0 times",
		"log.go segment\n+size int":                            "no such type",
		"gone.go end l.h\n-return 0":                           "gone.go",
		"log.go end l.h\n-return 0\n@@\n-} return":             "overlap",
	} {
		m, err := parse("LOG-99", "what: a bug\nrules: W1\n@@ "+edit)
		if err != nil {
			t.Fatal(err)
		}
		texts, err := plant(root, []Mutant{m})
		if want == "" && err == nil {
			_, err = parser.ParseFile(token.NewFileSet(), "", texts["log.go"], 0)
		}
		if (err == nil) != (want == "") || err != nil && !(strings.Contains(err.Error(), "mutant LOG-99") && strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v, want %q", edit, err, want)
		}
	}
}
