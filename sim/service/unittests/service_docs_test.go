package unittests_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/sim/service"
)

var (
	exampleTable = regexp.MustCompile(`(?m)^\| (?:fault|event) \|.*\n\|---.*\n((?:\|.*\n)+)`)
	codeSpan     = regexp.MustCompile("`([^`]+)`")
)

func TestTheReferenceShowsAValidExampleOfEachFaultAndEvent(t *testing.T) {
	var pages string
	for _, name := range []string{"faults.md", "service-faults.md"} {
		page, err := os.ReadFile("../../../docs/reference/" + name)
		if err != nil {
			t.Fatal(err)
		}
		pages += string(page)
	}
	shown := []faults.Action{faults.Late} // its examples are in a code block
	for _, table := range exampleTable.FindAllStringSubmatch(pages, -1) {
		for row := range strings.Lines(table[1]) {
			examples, _, _ := strings.Cut(row, " | ")
			for _, span := range codeSpan.FindAllStringSubmatch(examples, -1) {
				f, err := service.ParseEntry("0s " + strings.ReplaceAll(span[1], `\|`, "|"))
				if err != nil {
					t.Error(err)
				}
				shown = append(shown, f.Action)
			}
		}
	}
	for _, action := range slices.Concat(faults.Actions(), service.Events()) {
		if !slices.Contains(shown, action) {
			t.Errorf("docs/reference shows no example of %s", action)
		}
	}
}
