package reports

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

func recordedText(t *testing.T, text string) *recording.Recording {
	t.Helper()
	p, err := plan.ParsePlan("plan 2\nelr true\n" + text)
	if err != nil {
		t.Fatal(err)
	}
	return recording.Run(p)
}

func TestAStallShowsTheBrokersThatHaveExited(t *testing.T) {
	r := recordedText(t, `for 5s
set broker.session.timeout.ms=30000
set initial.broker.registration.timeout.ms=5000
topic t partitions=1 replicas=3 min.insync.replicas=3 assignment=1:2:3
client c1 producer partitions=1 rate=1 acks=1 idempotent=0
faults
4s kill n3 for 0.5s
`)
	s := explain.Verdict(r)
	wantIn(t, s.Text(), "n3 ended by itself", "DUPLICATE_BROKER_REGISTRATION")
	if rules := r.Result.Rules(); slices.Contains(rules, "L10") {
		t.Errorf("%v: records above the stopped high watermark count as lost", rules)
	}
}

func TestALossInAnInternalTopicShowsItsPowerFailure(t *testing.T) {
	s := explain.Verdict(recordedText(t, `mode lossless
for 10s
set min.insync.replicas=2
set transaction.state.log.num.partitions=1
set transaction.state.log.replication.factor=1
topic t partitions=1 replicas=3
client c1 transactor partitions=1 txn.id=1 every.ms=500
faults
5s power leader of __transaction_state-0 for 1s
`))
	if s.Partition != "__transaction_state-0" {
		t.Errorf("the story is about %q", s.Partition)
	}
	wantIn(t, s.Text(), "lost power", "became the leader of __transaction_state-0")
}

func TestALossShowsTheElectionThatItBlames(t *testing.T) {
	s := explain.Verdict(recordedText(t, `seed 1
mode lossless
for 25s
set broker.session.timeout.ms=3000
set broker.heartbeat.interval.ms=500
set replica.lag.time.max.ms=1500
set unclean.leader.election.enable=true
topic t partitions=1 replicas=3 min.insync.replicas=2 assignment=2:1:3
client c1 producer partitions=1 rate=10
faults
2s hold replication from n3 for 10s
8s stop n1 for 14s
9s power n2 for 1s
`))
	wantIn(t, s.Text(), "allows that: n3 became the leader", "n2 recovered its log of t-0", "n3 became the leader of t-0, in an unclean election")
	if strings.Contains(s.Text(), "n2 became the leader") { // it only resumed its old epoch after the restart
		t.Error(s.Text())
	}
}
