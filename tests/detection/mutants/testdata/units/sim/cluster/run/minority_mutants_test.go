package run

import "testing"

func TestOnlyALastingHoldShowsReadsFromAStaleFollower(t *testing.T) {
	for line, want := range map[string]string{"hold replication from n2": "V17", "kill n2": "pass", "pause n2": "pass", "cut n2": "pass"} {
		p := partialMinority(t, "minority "+line)
		p.Mutant = "SYN-V17"
		if r := Run(p, RunOptions{}); r.First() != want || want != "pass" && r.Violations[0].Code != "stale-read" {
			t.Errorf("%s: %s", line, r.Sentence())
		}
	}
}
