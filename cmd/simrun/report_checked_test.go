package main

import (
	"strings"
	"testing"
)

func TestASeedWithoutAScenarioIsStillMixed(t *testing.T) {
	if _, out, _ := simrun(t, "replay", "1", "--for", "2s"); !strings.Contains(out, "scenario mixed") {
		t.Error(out)
	}
}

func TestTheSummaryClaimsOnlyWhatRan(t *testing.T) {
	_, out, _ := simrun(t, "run", "-v", "--seeds", "1", "--for", "2s", "--scenario", "light")
	for _, want := range []string{"replication: 0 leader changes", "groups: none in these runs", "transactions: none in these runs"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
}
