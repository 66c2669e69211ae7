package main

import (
	"regexp"
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/cli"
	"trial/sim/cluster/run"
)

func TestAPassIsBriefAndClaimsOnlyWhatRan(t *testing.T) {
	out := expectBrief(t, "run", "--seeds", "1", "--for", "2s", "--scenario", "light")
	if !regexp.MustCompile(`checked: losses with acks=all.* not checked: .*consumer groups, transactions.* allowed by Kafka: `).MatchString(out) {
		t.Error(out)
	}
}

// expectBrief returns the output of a pass in one line.
func expectBrief(t *testing.T, args ...string) string {
	code, out, errs := simrun(t, args...)
	if code != cli.ExitPass || strings.Count(out, "\n") > 10 || regexp.MustCompile(`\b[A-Z]\d+\b`).MatchString(out) {
		t.Errorf("status %d; want ten lines without codes of rules:\n%s%s", code, out, errs)
	}
	return strings.Join(strings.Fields(out), " ")
}

func TestABriefPassKeepsItsLimits(t *testing.T) {
	var out strings.Builder
	r := textReport{out: cli.NewScreen(&out), losses: []lossCause{{of: checks.CaseAcksOne, lost: 3}}, suspended: []lossCause{{}}}
	r.add(&run.Result{Verdict: run.Pass, Notes: []string{"left out: lost disks: no store", "a broker was killed"}})
	r.end(0)
	for _, want := range []string{"left out: lost disks", "note: a broker was killed", "3 records lost by acks=1", "damaged internal logs"} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("no %q in:\n%s", want, &out)
		}
	}
}
