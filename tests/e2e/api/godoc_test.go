package api_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

func goDoc(t *testing.T, args ...string) string {
	t.Helper()
	return suite.Must(t, exec.Command("go", append([]string{"doc"}, args...)...))
}

func TestGoDocShowsTheMethodsOfRecords(t *testing.T) {
	for _, symbol := range []string{"Records", "Records.By"} {
		doc := goDoc(t, "trial/sim/simtest."+symbol)
		if !strings.Contains(doc, "Records) By(") {
			t.Errorf("go doc of %s lacks By:\n%s", symbol, doc)
		}
	}
}

func TestGoDocBeginsWithTheMainEntries(t *testing.T) {
	const screen = 24
	for pkg, names := range map[string]string{"sim/simtest": "Live Config LiveCluster Records.By Effects AtLeastOnce", "try": "Test Trial Run Result"} {
		first := strings.Join(strings.Split(goDoc(t, "trial/"+pkg), "\n")[:screen], "\n")
		for name := range strings.FieldsSeq(names) {
			if !regexp.MustCompile(`\b` + name + `\b`).MatchString(first) {
				t.Errorf("the first screen of go doc lacks %s:\n%s", name, first)
			}
		}
	}
}
