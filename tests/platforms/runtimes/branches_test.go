package runtimes

import (
	"regexp"
	"slices"
	"testing"

	"trial/sim/testkit/sweep"
	"trial/tests/internal/example"
)

// situationsFor returns situations that strike the targets of a system in turn, each with another action if the list has one.
func situationsFor(t *testing.T, x example.System, dir string) (names []string) {
	list, count := example.Try(t, dir, "--situations all --list").Situations, sweep.Runs(t, x.Branches)
	const wide = `0s start-with \d+ brokers; 0s start-with \d+ partitions; ` // runs of other shapes are no branches
	actions := []string{"power", "pause", "stop", "kill"}
	for i := 0; len(names) < count; i++ {
		if i == len(list) {
			t.Fatalf("want %d situations, got %q", count, names)
		}
		action, target := actions[i/len(x.Targets)%len(actions)], x.Targets[i%len(x.Targets)]
		alone := regexp.MustCompile(`^(` + wide + `)?\S+ ` + action + " " + target + `\b[^;]* for \d\d?s$`)
		for _, s := range list {
			if alone.MatchString(s.Faults) && !slices.Contains(names, s.Name) {
				t.Logf("%s: %s", s.Name, s.Faults)
				names = append(names, s.Name)
				break
			}
		}
	}
	return names
}

// Each situation is a branch. --verify repeats it cold, and compares the hashes and all system calls. SIM_RUNS sets their number.
func TestBranchesOfExamplesHaveTheHashesOfColdRuns(t *testing.T) {
	for _, x := range example.Systems {
		t.Run(x.Name, func(t *testing.T) {
			t.Parallel()
			dir := x.Build(t)
			names := situationsFor(t, x, dir)
			r := example.Try(t, dir, "--verify --patience 1m "+example.Situations(names...))
			r.Expect(t, "remarks: {not: [{code: cold-start}]}")
			if r.Verdict != "pass" || len(r.Runs) < len(names) {
				t.Errorf("%s after %d runs of %d situations, with the notes %q", r.Verdict, len(r.Runs), len(names), r.Notes)
			}
		})
	}
}
