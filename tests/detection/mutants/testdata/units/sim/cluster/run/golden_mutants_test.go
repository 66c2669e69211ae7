package run

import (
	"path/filepath"
	"testing"

	"trial/sim/testkit/golden"
)

// proofs are the script tests with a mutant that violates the tested rule.
var proofs = []struct{ mutant, story string }{
	{"REP-01", "truncation-goes-by-leader-epoch"},
	{"REP-02", "divergence-after-two-elections"},
	{"REP-03", "stale-leader-epochs"},
	{"REP-04", "not-in-sync-before-the-epoch-start"},
	{"REP-06", "maximal-isr-while-a-change-is-in-flight"},
	{"REP-09", "controlled-shutdown"},
	{"REP-09", "unfenced-is-not-in-sync"},
	{"REP-11", "divergence-after-two-elections"},
	{"REP-18", "latest-offset-after-an-election"},
	{"REP-21", "min-insync-refuses-before-append"},
	{"REP-21", "min-insync-lost-after-append"},
	{"REP-22", "unclean-election"},
	{"REP-22", "last-replica-standing"},
	{"REP-25", "consumers-end-at-the-high-watermark"},
	{"REP-31", "zombie-leader"},
	{"CTL-02", "controller-failover"},
	{"SYN-W14", "voters-change-one-at-a-time"},
	{"REP-09", "rolling-restart"},
	{"IDM-02", "idempotent-retry"},
	{"IDM-04", "min-insync-refuses-before-append"},
}

// Every script test must be able to fail: with its mutant the output must differ, or a checker must
// report a violation.
func TestStoriesReadDifferentlyWithTheirBug(t *testing.T) {
	for _, p := range proofs {
		t.Run(p.mutant+"/"+p.story, func(t *testing.T) {
			c := home
			c.mutant = p.mutant
			diff, err := golden.Differences(filepath.Join(stories, p.story+golden.Ext), &play{conditions: c})
			if err != nil {
				t.Logf("the story ended early: %v", err)
			} else if len(diff) == 0 {
				t.Errorf("the story reads the same with %s: it does not show its rule", p.mutant)
			}
			for _, d := range diff {
				t.Log(d)
			}
		})
	}
}
