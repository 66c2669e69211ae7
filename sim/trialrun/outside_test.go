package trialrun_test

import (
	"os"
	"strings"
	"testing"
)

// docs/guide/engines.md shows the same lines as go.mod of the example.
func TestDocumentsShowTheExamplesGoMod(t *testing.T) {
	mod, err := os.ReadFile("../../examples/ownengine/go.mod")
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("../../docs/guide/engines.md")
	if err != nil {
		t.Fatal(err)
	}
	shown := 0
	for _, line := range strings.Split(string(mod), "\n") {
		if strings.HasPrefix(line, "require trial") || strings.HasPrefix(line, "replace trial") {
			shown++
			if !strings.Contains(string(text), "\n"+line+"\n") {
				t.Errorf("docs/guide/engines.md does not have the line %q", line)
			}
		}
	}
	if shown != 2 {
		t.Errorf("%d lines about trial in the example's go.mod, want 2", shown)
	}
}
