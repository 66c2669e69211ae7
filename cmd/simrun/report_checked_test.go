package main

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

func TestTheDefaultRunHasGroupsAndTransactions(t *testing.T) {
	_, out, errs := simrun(t, "run", "--seeds", "1", "--for", "10s", "--json")
	var got seedJSON
	if err := json.Unmarshal([]byte(out), &got); err != nil {
		t.Fatal(err, errs)
	}
	if got.Verdict != "pass" || got.Rebalances < 2 || got.StalledHeartbeats == 0 || got.OffsetCommits == 0 || got.Committed == 0 {
		t.Errorf("%s: %+v", got.Verdict, got.Activity)
	}
	if _, out, _ := simrun(t, "replay", got.Seed, "--for", "10s", "--scenario", got.Scenario); !strings.Contains(out, got.Hash) {
		t.Errorf("seed and scenario give another run:\n%s", out)
	}
}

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

func TestTheVerdictCountsExcusesAndRulesThatCheckedNothing(t *testing.T) {
	for want, args := range map[string][]string{
		`checks waived after a known weakness of Kafka, missing-marker or compacted-marker \(loss case T\): T1 transaction completed in part \(\d+\).* rules that checked nothing: .*L11`: {"replay", "../../seeds/canary-t-marker-left-out.plan"},
		`rules that checked nothing \(and in how many seeds\): .*L11 \(2\)`: {"run", "-v", "--seeds", "2", "--for", "2s", "--scenario", "light"},
		`"excused":\{"R":\{.*"G6":\d+.*"checkedNothing":\["`:                {"run", "--first-seed", "23", "--seeds", "1", "--json"},
	} {
		_, out, errs := simrun(t, args...)
		if !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(out), " ")) {
			t.Errorf("%v does not print %s:\n%s%s", args, want, out, errs)
		}
	}
}
