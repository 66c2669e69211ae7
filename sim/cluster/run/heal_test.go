package run

import (
	"os"
	"strings"
	"testing"

	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster/plan"
)

func TestABrokerRestartsAfterALateRegistration(t *testing.T) {
	text, err := os.ReadFile("../../../seeds/simulator/late-registration-fences-the-running-broker.plan")
	ok(t, err)
	p, err := plan.ParsePlan(string(text))
	ok(t, err)
	var trace strings.Builder
	r := Run(p, RunOptions{Trace: &trace})
	_, afterFaults, _ := strings.Cut(trace.String(), "fault heal-all")
	restarted := strings.Contains(afterFaults, "n1 fault kill")
	if r.Verdict != Pass || !restarted {
		t.Errorf("%s; a broker was restarted after the faults: %v", r.Sentence(), restarted)
	}
}

func TestCalmRestartsABrokerAfterALateRegistration(t *testing.T) {
	text, err := os.ReadFile("../../../seeds/simulator/late-registration-fences-the-running-broker.plan")
	ok(t, err)
	p, err := plan.ParsePlan(string(text))
	ok(t, err)
	s := Open(p, RunOptions{})
	ok(t, s.RunFor(clock.Duration(p.For)))
	if s.Ready() {
		t.Fatal("no broker is fenced")
	}
	ok(t, s.Calm())
	ok(t, s.Await("all brokers", 60*clock.Second, s.Ready))
}

func TestARunWaitsForItsDeletedTopic(t *testing.T) {
	p := restingPlan(t)
	operator := workload.Default(workload.Operator)
	operator.Recreate, operator.EveryMs, operator.UntilMs = 1, 200, 3000
	p.Clients = append(p.Clients, plan.Client{Name: "c3", Config: operator})
	for p.Seed = range uint64(30) {
		r := newRun(p, RunOptions{})
		r.start()
		if !r.awaitSetup() || !r.until(r.faultsEnd()) || hasTopics(&p, r.NewestImage()) {
			continue
		}
		before := r.acks.acked
		if !r.awaitRecovery() || !hasTopics(&p, r.NewestImage()) || r.acks.acked == before {
			t.Errorf("seed %d has recovered without its topic, or without a write", p.Seed)
		}
		return
	}
	t.Error("no seed lacks its topic when the faults end")
}
