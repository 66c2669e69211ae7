package run

import (
	"os"
	"strings"
	"testing"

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
	text, err := os.ReadFile("../../../seeds/simulator/run-ends-without-its-topic.plan")
	ok(t, err)
	p, err := plan.ParsePlan(string(text))
	ok(t, err)
	r := newRun(p, RunOptions{})
	if r.execute(); !hasTopics(&p, r.NewestImage()) {
		t.Error("the run has ended without its topic")
	}
}
