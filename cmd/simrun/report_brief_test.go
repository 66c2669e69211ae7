package main

import (
	"regexp"
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/cli"
	"trial/sim/cluster/run"
	"trial/sim/testkit/trytest"
)

func TestAPassIsBriefAndClaimsOnlyWhatRan(t *testing.T) {
	for acks, want := range map[string]string{
		"all": `more checked: losses with acks=all.* not checked: consumer groups, transactions.*recovery after faults.* no acknowledged record was lost`,
		"1":   `not checked: losses with acks=all`,
	} {
		code, out, errs := simrun(t, "run", "--seeds", "1", "--for", "2s", "--scenario", "light", "--acks", acks)
		if code != cli.ExitPass || strings.Count(out, "\n") > 10 || regexp.MustCompile(`\b[A-Z]\d+\b`).MatchString(out) {
			t.Errorf("status %d; want ten lines without codes of rules:\n%s%s", code, out, errs)
		}
		if !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(out), " ")) {
			t.Errorf("acks=%s does not print %s:\n%s", acks, want, out)
		}
	}
}

func TestABriefPassKeepsItsLimits(t *testing.T) {
	result := run.Result{Losses: []run.LossLine{{Case: checks.CaseAcksOne, Lost: 3}}, Notes: []string{"left out: lost disks: no store", "a broker was killed"}}
	result.Excused = checks.Excused{"uncommitted-decision": {"T9": 1, "T8": 1}, "T": {"T2": 1, "T8": 2}}
	result.LogStates[checks.GroupLog] = checks.Shortened
	out := summaryOf(false, result)
	for _, want := range []string{
		"left out: lost disks", "note: a broker was killed", "3 records lost by acks=1",
		"internal logs: transactions, exactly-once, consumer groups, broker invariants",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
}

func TestAPassClaimsNothingThatItsFlagsTurnOff(t *testing.T) {
	code, out, errs := simrun(t, strings.Fields("run --seeds 2 --for 2s --acks 1 --brokers 1")...)
	trytest.Expect(t, code, trytest.Unbroken(out+errs), cli.ExitPass, "not checked: losses with acks=all.*equal replicas")
}
