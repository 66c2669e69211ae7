package catalog_test

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/faults/catalog"
)

func TestEachFaultDeclaresEveryProperty(t *testing.T) {
	for _, d := range catalog.All() {
		for field, value := range reflect.ValueOf(d).Fields() {
			needed := field.Name != "Ops" || d.Syntax.Has(catalog.FileKind)
			if value.IsZero() && needed {
				t.Errorf("%s does not declare %s in faults/catalog/table.go", d.Name, field.Name)
			}
		}
	}
}

func TestTheDeclarationsAreConsistent(t *testing.T) {
	for i, d := range catalog.All() {
		if catalog.Of(d.Name) != &catalog.All()[i] {
			t.Errorf("%s is declared twice", d.Name)
		}
		if f, err := faults.ParseFault("1s " + d.Example); err != nil || string(f.Action) != d.Name {
			t.Errorf("the example of %s is read as %q: %v", d.Name, f, err)
		}
		if d.Syntax.Has(catalog.Instant) == d.Syntax.Has(catalog.For) {
			t.Errorf("the syntax of %s needs either For or Instant", d.Name)
		}
		if d.Milder != catalog.None && (catalog.Of(d.Milder).Name == "" || d.Milder == d.Name) {
			t.Errorf("the milder form of %s must be another fault or None, not %q", d.Name, d.Milder)
		}
		for _, op := range d.Ops {
			if !slices.Contains(faults.Operations(), faults.Operation(op)) {
				t.Errorf("%s affects the unknown file operation %q", d.Name, op)
			}
		}
		// So the test of that executor covers stores, too.
		if d.Support.Has(catalog.Stores) && !d.Support.Has(catalog.VirtualTime) {
			t.Errorf("%s claims Stores but not VirtualTime, in which stores run", d.Name)
		}
	}
}

// referenceTable has one row for neighbours with the same effect.
func referenceTable() string {
	text, examples := "| fault | effect |\n|---|---|\n", []string(nil)
	for i, d := range catalog.All() {
		examples = append(examples, "`"+strings.ReplaceAll(d.Example, "|", `\|`)+"`")
		if next := i + 1; next == len(catalog.All()) || catalog.All()[next].Effect != d.Effect {
			text += fmt.Sprintf("| %s | %s |\n", strings.Join(examples, ", "), d.Effect)
			examples = nil
		}
	}
	return text
}

func TestTheReferenceListsTheCatalog(t *testing.T) {
	const path, begin, end = "../../docs/reference/faults.md", "<!-- generated from faults/catalog -->\n", "<!-- end -->\n"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(page), begin)
	got, after, found := strings.Cut(rest, end)
	switch want := referenceTable(); {
	case !found:
		t.Fatalf("%s lacks the comments around its table", path)
	case os.Getenv("UPDATE_GOLDEN") != "":
		if err := os.WriteFile(path, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
	case got != want:
		t.Error("the table in docs/reference/faults.md is outdated: run UPDATE_GOLDEN=1 go test ./faults/catalog")
	}
}
