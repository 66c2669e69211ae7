package simrun

import (
	"encoding/json"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/testkit/trytest"
)

type matrixCell struct {
	Verdict, Reason, Plan string
	Lost                  int64
}

// cellOf runs one cell with one seed.
func cellOf(t *testing.T, fault, flags string) (c matrixCell) {
	t.Helper()
	_, out, errs := simrun(t, strings.Fields("matrix --json --seeds 1 --faults "+fault+" "+flags)...)
	if err := json.Unmarshal([]byte(out), &c); err != nil {
		t.Fatalf("%v:\n%s%s", err, out, errs)
	}
	return c
}

const twoInSync = " --set min.insync.replicas=2"

func TestTheReasonOfACellComesFromItsRun(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]matrixCell{
		"one replica":               cellOf(t, "restart", "--acks 1 --set default.replication.factor=1"),
		"does not sync each record": cellOf(t, "power", "--acks 1"+twoInSync),
		"acks=1":                    cellOf(t, "lag", "--acks 1"+twoInSync),
		"stopped during its start":  cellOf(t, "twice", twoInSync),
		"eligible leader replicas":  cellOf(t, "lag", twoInSync+" --set eligible.leader.replicas.version=0"),
	} {
		if c.Verdict != "loses" || !strings.Contains(c.Reason, want) {
			t.Errorf("%s: %s; want %q", c.Verdict, c.Reason, want)
		}
	}
}

// At a random time these faults lose a record of acks=1 in fewer than one of 20 seeds.
func TestAimedFaultsFindRareLosses(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"restart", "away", "again", "pod", "roll"} {
		c := cellOf(t, fault, "--acks 1"+twoInSync)
		if c.Verdict != "loses" {
			t.Errorf("%s with acks=1: %s", fault, c.Verdict)
		}
		if fault == "roll" { // too long to repeat
			continue
		}
		if r := run.Run(trytest.Must(plan.ParsePlan(c.Plan)), run.RunOptions{}); r.Lost != c.Lost {
			t.Errorf("%s: the plan of the cell loses %d records, not %d", fault, r.Lost, c.Lost)
		}
	}
}
