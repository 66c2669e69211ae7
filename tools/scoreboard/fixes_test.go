//go:build unix

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"trial/internal/testkit/tier"
)

const fixes = "../../examples/fixes"

func fixedBugs(t *testing.T) []service {
	services, err := findServices([]string{fixes})
	if err != nil {
		t.Fatal(err)
	}
	return services
}

// documented returns the first word of the last column in the README's row of a bug.
func documented(t *testing.T, s service) outcome {
	page, err := os.ReadFile(filepath.Join(fixes, "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile("(?m)^\\| `" + regexp.QuoteMeta(s.name) + "` .*\\| (\\w+)[^|]*\\|$").FindSubmatch(page)
	if match == nil {
		t.Fatalf("the README has no row with a result for %s", s.name)
	}
	return outcome(match[1])
}

func TestEachFixedBugHasItsServiceAndItsRow(t *testing.T) {
	for _, s := range fixedBugs(t) {
		documented(t, s)
		_, err := os.Stat(filepath.Join(fixes, s.bug.source))
		if err != nil {
			t.Error(err)
		}
	}
}

// Each turn has two bugs. A documented find must repeat, and the service of a missed bug must still work.
func TestTheBoardOfFixedBugs(t *testing.T) {
	tier.Part(t, "findings", "it installs old releases of libraries, and tries them")
	simrun, err := findSimrun(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	services := fixedBugs(t)
	for i, s := range services {
		t.Run(s.name, func(t *testing.T) {
			tier.Rotate(t, i, len(services)/2)
			r, want := runner{simrun: simrun}, documented(t, s)
			if want != found && want != warned {
				r.flags, want = []string{"--faults", "none"}, missed
			}
			result, err := r.score(t.Context(), s)
			if err != nil {
				t.Fatal(err)
			}
			result.print(t.Output())
			if got, _ := result.mistake(); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}
