// Package api_test shows that the Go packages serve a user: released names stay, go doc shows the methods of simtest and try, and
// each of their functions and methods works in a plain go test of another module.
package api_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

// entry is a function, or a method of a type.
type entry struct{ pkg, typ, name string }

func (e entry) String() string { return e.pkg + "." + strings.TrimPrefix(e.typ+"."+e.name, ".") }

var (
	funcLine  = regexp.MustCompile(`(?m)^pkg (\S+), (?:func|method \(\*?(\w+)[^)]*\)) (\w+)`)
	aliasLine = regexp.MustCompile(`(?m)^pkg (\S+), type (\w+) = (\S+)\.(\w+)$`)
)

// entriesOf returns the functions and methods that a list in the format of api/packages.txt has for some packages and those below them.
func entriesOf(list string, pkgs ...string) (entries []entry) {
	add := func(e entry) {
		isWanted := slices.ContainsFunc(pkgs, func(p string) bool { return strings.HasPrefix(e.pkg+"/", p+"/") })
		if isWanted && !slices.Contains(entries, e) {
			entries = append(entries, e)
		}
	}
	aliases := aliasLine.FindAllStringSubmatch(list, -1)
	for _, f := range funcLine.FindAllStringSubmatch(list, -1) {
		add(entry{f[1], f[2], f[3]})
		for _, alias := range aliases {
			if alias[3] == f[1] && alias[4] == f[2] {
				add(entry{alias[1], alias[2], f[3]})
			}
		}
	}
	return entries
}

// entriesForTests returns the entries of simtest and try, released or not.
func entriesForTests(t *testing.T) []entry {
	t.Helper()
	entries := entriesOf(read(t, "api/packages.txt")+read(t, "api/packages.next.txt"), "sim/simtest", "try")
	for _, e := range []entry{{"try", "", "Test"}, {"sim/simtest", "LiveCluster", "Program"}, {"sim/simtest", "Machine", "Listen"}} {
		if !slices.Contains(entries, e) {
			t.Fatalf("%v is not among the entries; has the format of api/packages.txt changed?", e)
		}
	}
	return entries
}

// read returns a file of the project.
func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(suite.Path(name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
