package seeds_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/tools/storedplans"
)

// unguardedFile lists the plans that only have to pass. The list may only get shorter.
const (
	unguardedFile = "testdata/unguarded.txt"
	maxUnguarded  = 240
)

var (
	testLine  = regexp.MustCompile(`(?m)^# test (.*)$`)
	probeLine = regexp.MustCompile(`(?m)^# reaches \S`)
	// A plan with such a line fails when it no longer shows its loss or its violation.
	outcomeLine = regexp.MustCompile(`(?m)^# (loses|expect) [A-Z]`)
)

// After a change of timing, a plan may pass without reaching its bug. So it needs a guard: a unit test or a probe.
func TestEachPlanGuardsItsFix(t *testing.T) {
	plans, exempt := storedplans.OfTrial(t), strings.Fields(read(t, unguardedFile))
	if len(exempt) > maxUnguarded {
		t.Errorf("%s has grown; give a new plan a unit test or a probe (README.md)", unguardedFile)
	}
	for _, name := range exempt {
		exists := slices.ContainsFunc(plans, func(p storedplans.Plan) bool { return p.Path == name })
		if !exists || strings.HasPrefix(name, "engine/") {
			t.Errorf("%s: remove %s, which is missing or a plan of the engine", unguardedFile, name)
		}
	}
	for _, p := range plans {
		name, text := p.Path, p.Text
		tests := testLine.FindAllStringSubmatch(text, -1)
		for _, m := range tests {
			if !testExists(t, m[1]) {
				t.Errorf("%s: %q names no test without a build tag; write: # test DIRECTORY TestName", name, m[0])
			}
		}
		guarded := len(tests) > 0 || probeLine.MatchString(text)
		if !strings.HasPrefix(name, "engine/") {
			guarded = guarded || outcomeLine.MatchString(text)
		}
		switch listed := slices.Contains(exempt, name); {
		case guarded && listed:
			t.Errorf("%s has a guard; remove it from %s, and lower maxUnguarded", name, unguardedFile)
		case !guarded && !listed:
			t.Errorf("%s needs a line # test DIRECTORY TestName, or # reaches PROBE (README.md)", name)
		}
	}
}

// testExists reports whether "DIRECTORY TestName" is a test of this module in a file without a build tag.
func testExists(t *testing.T, reference string) bool {
	dir, name, _ := strings.Cut(reference, " ")
	files, _ := filepath.Glob(filepath.Join("..", dir, "*_test.go")) // an invalid directory has no files
	return strings.HasPrefix(name, "Test") && slices.ContainsFunc(files, func(file string) bool {
		source := read(t, file)
		return !strings.HasPrefix(source, "//go:build") && strings.Contains(source, "\nfunc "+name+"(")
	})
}

func TestOnlyAnExistingTestIsAGuard(t *testing.T) {
	for reference, want := range map[string]bool{
		"seeds TestASampleOfPlans": true, "seeds TestASample": false, "clock TestASampleOfPlans": false,
		"seeds read": false, "TestASampleOfPlans": false,
	} {
		if got := testExists(t, reference); got != want {
			t.Errorf("%q exists: %v, want %v", reference, got, want)
		}
	}
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
