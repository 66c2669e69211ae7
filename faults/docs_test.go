package faults_test

import (
	"os"
	"strings"
	"testing"

	"trial/faults"
)

// docs/reference/faults.md describes every action and every role, and its examples can be parsed.
func TestTheDocumentDescribesEveryActionAndRole(t *testing.T) {
	page, err := os.ReadFile("../docs/reference/faults.md")
	if err != nil {
		t.Fatal(err)
	}
	text := string(page)
	for _, a := range faults.Actions() {
		if !strings.Contains(text, "`"+string(a)) {
			t.Errorf("docs/reference/faults.md does not say what %s does", a)
		}
	}
	for _, role := range []string{faults.Leader, faults.Follower, faults.Controller, faults.Rest, faults.Everyone, faults.Zone, faults.Service} {
		if !strings.Contains(text, "`"+role) {
			t.Errorf("docs/reference/faults.md does not say who %s is", role)
		}
	}
	for _, op := range faults.Operations() {
		if !strings.Contains(text, "`"+string(op)+"`") {
			t.Errorf("docs/reference/faults.md does not name the operation %s", op)
		}
	}
	for range max(2, strings.Count(text, "```")/2) {
		_, text, _ = strings.Cut(text, "```\n")
		var example string
		example, text, _ = strings.Cut(text, "```")
		if s, err := faults.Parse(example); err != nil || len(s) == 0 {
			t.Errorf("an example in docs/reference/faults.md has %d faults: %v", len(s), err)
		}
	}
}
