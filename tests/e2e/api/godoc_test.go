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

// shows reports whether the output of go doc has a method: as a declaration, or after "Its method" in the comment of its type.
func shows(doc string, method entry) bool {
	declaration := `\nfunc \(\w+ \*?` + method.typ + `\) ` + method.name + `\(`
	comment := regexp.MustCompile(`(?s)\ntype ` + method.typ + ` .*?(\n\w|$)`).FindString(doc) // up to the next declaration
	_, list, _ := strings.Cut(comment, "Its method")
	return regexp.MustCompile(declaration).MatchString(doc) || regexp.MustCompile(`\b`+method.name+`\b`).MatchString(list)
}

func TestGoDocShowsEachMethod(t *testing.T) {
	docs := map[string]string{}
	for _, e := range entriesForTests(t) {
		if docs[e.pkg] == "" {
			docs[e.pkg] = goDoc(t, "-all", "trial/"+e.pkg)
		}
		if e.typ != "" && !shows(docs[e.pkg], e) {
			t.Errorf(`go doc does not show %v; list it in the comment of its type, after "Its methods"`, e)
		}
	}
	for _, e := range []entry{{typ: "Machine", name: "Exits"}, {typ: "Record", name: "By"}, {typ: "User", name: "Name"}} {
		if shows(docs["sim/simtest"], e) {
			t.Errorf("%s has no method %s, but the check finds it", e.typ, e.name)
		}
	}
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
