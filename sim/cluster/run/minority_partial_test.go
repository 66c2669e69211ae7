package run

import (
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/sim/cluster/plan"
)

// partialPlan has a consumer that reads from n2, and a group of two members. n4 is the only controller.
const partialPlan = `plan 1
seed 1
for 3s
brokers 4
net latency=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=1ms bytes.per.ms=500000
node n1 roles=broker rack=r1
node n2 roles=broker rack=r2
node n3 roles=broker rack=r3
node n4 roles=controller
set broker.session.timeout.ms=2000
set broker.heartbeat.interval.ms=500
set replica.lag.time.max.ms=1500
set replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
set group.min.session.timeout.ms=500
set group.initial.rebalance.delay.ms=0
set offsets.topic.num.partitions=1
topic t partitions=3 replicas=3 min.insync.replicas=2
topic u partitions=1 replicas=3 min.insync.replicas=2
client c1 producer topics=2 partitions=3 rate=6 request.ms=2000 delivery.ms=10000
client c2 consumer topics=2 partitions=3 rack=2 request.ms=2000 metadata.age.ms=3000
client c3 worker topics=2 partitions=3 promise=at-least-once output=1 group=1 group.session.ms=2000 max.poll.ms=5000 request.ms=2000 delivery.ms=10000
client c4 worker topics=2 partitions=3 promise=at-least-once output=1 group=1 group.session.ms=2000 max.poll.ms=5000 request.ms=2000 delivery.ms=10000
`

func partialMinority(t *testing.T, lines string) plan.Plan {
	t.Helper()
	p, err := plan.ParsePlan(partialPlan + lines + "\nfaults\n")
	ok(t, err)
	return p
}

func TestClientsGoOnWithoutALinkOrAClassOfRequests(t *testing.T) {
	for _, line := range []string{
		"hold replication from n2", "hold heartbeat from n2", "cut n1 | n2", "cut n1 > n4, n2",
		"cut c3 | rest", "cut c3 > rest", "hold heartbeat from c3", "hold join-group from c3",
	} {
		p := partialMinority(t, "minority "+line)
		r := Run(p, RunOptions{})
		checked := slices.ContainsFunc(r.Evaluations, func(e checks.Evaluation) bool { return e.Rule == "V17" && e.Evaluated == 2 })
		if r.Verdict != Pass || !checked || len(r.Missed) > 0 || !strings.Contains(p.String(), line) {
			t.Errorf("%s: %s; V17 was checked twice: %v; missed %v", line, r.Sentence(), checked, r.Missed)
		}
	}
}

func TestALinkThatKafkaNeedsStaysUp(t *testing.T) {
	for _, lines := range []string{"minority cut n1 | controller", "minority cut n1 | n1", "client c5 transactor topics=2 partitions=3 txn.id=1\nminority cut n1 | n2"} {
		r := Run(partialMinority(t, lines), RunOptions{})
		if r.Verdict != Pass || r.Faults != 0 || len(r.Missed) != 1 {
			t.Errorf("%s: %s; %d faults; missed %v", lines, r.Sentence(), r.Faults, r.Missed)
		}
	}
}

func TestAMembersFaultThatKafkaDoesNotSurviveIsRefused(t *testing.T) {
	for _, line := range []string{"cut c3 | n1", "hold sync-group from c3", "hold fetch from c3", "hold heartbeat from c3, c4", "kill c3"} {
		if _, err := plan.ParsePlan(partialPlan + "minority " + line + "\nfaults\n"); err == nil {
			t.Errorf("%s is accepted", line)
		}
	}
}
