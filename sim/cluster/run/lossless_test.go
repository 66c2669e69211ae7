package run

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/sim/cluster/plan"
)

// allAtOnce runs a safe configuration in which a fault hits all three brokers.
func allAtOnce(t *testing.T, fault string) Result {
	t.Helper()
	p, err := plan.ParsePlan(strings.ReplaceAll(`plan 2
mode lossless
for 20s
brokers 3
elr true
set min.insync.replicas=2
topic t partitions=1 replicas=3 assignment=1:2:3
do 1s producer p topic=t rate=20 acks=all records=200
do 5s FAULT n1 for 1s
do 5s FAULT n2 for 1s
do 5s FAULT n3 for 1s
`, "FAULT", fault))
	ok(t, err)
	r := Run(p, RunOptions{})
	if r.First() != LossRule {
		t.Fatal(r.Sentence())
	}
	return r
}

func TestALossNamesTheCrashOfTheReplicaThatLeftTheISRFirst(t *testing.T) {
	loss := allAtOnce(t, "power").AllowedLosses[0]
	for _, c := range loss.Copies {
		d := c.Left
		if d.After != nil {
			d = *d.After
		}
		if c.Node != loss.Leader && d.Why != checks.LostPower {
			t.Errorf("n%d %v", c.Node, c.Left)
		}
	}
}

func TestTopicsThatAreCreatedAnewAfterALossOfMetadataAreNoRisk(t *testing.T) {
	if r := allAtOnce(t, "losedisk"); r.Forgot == "" || len(r.Risks) > 0 {
		t.Errorf("lost metadata: %q; risks: %v", r.Forgot, r.Risks)
	}
}

func TestAWeakInternalTopicDecidesTheMargin(t *testing.T) {
	p, err := plan.ParsePlan(`plan 2
mode lossless
for 8s
elr true
set min.insync.replicas=2
set transaction.state.log.num.partitions=1
set transaction.state.log.replication.factor=1
topic t partitions=1 replicas=3
client c1 transactor partitions=1 txn.id=1 every.ms=500
`)
	ok(t, err)
	r := Run(p, RunOptions{})
	if r.Failed() || r.Margin.Copies != 1 || len(r.Risks) != 1 || !strings.HasPrefix(r.Risks[0].Fix, "transaction.state.log.replication.factor=3") {
		t.Errorf("%s, with the margin %+v and the risks %v", r.Sentence(), r.Margin, r.Risks)
	}
}
