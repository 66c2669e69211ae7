package situation

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

func testPlan(t *testing.T) *plan.Plan {
	p, err := plan.ParsePlan(`plan 1
for 35s
brokers 4
net latency=0.0005s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=0.001s bytes.per.ms=1000000
node n1 roles=broker
node n2 roles=broker
node n3 roles=broker
node n4 roles=controller
set broker.session.timeout.ms=1500
set broker.heartbeat.interval.ms=400
topic t partitions=1 replicas=3
client c1 producer
client c2 producer
client burst producer records=100
faults
`)
	if err != nil {
		t.Fatal(err)
	}
	return &p
}

func TestEachRecipeGivesValidFaultsAndHasItsOwnName(t *testing.T) {
	p, s, choices := testPlan(t), NewSearch(), engine.NewStream(1, "test")
	s.learn(step{class: "heartbeat"})
	s.learn(step{class: "produce", client: "c2", phase: started})
	s.learn(step{cause: causes[0].name, phase: ended, class: "alter-partition", by: another})
	names := map[string]bool{}
	for _, f := range families {
		built := 0
		for _, e := range s.entries[f] {
			x, possible := build(e.recipe, p, choices, WarmUp)
			if !possible {
				continue
			}
			p.Faults = x.Faults
			again, err := plan.ParsePlan(p.String())
			if err != nil || again.Validate() != nil || x.Faults[0].At != WarmUp || x.Until <= x.Faults.End() || names[x.String()] {
				t.Fatalf("%v, until %v: %v\n%v", x, x.Until, err, x.Faults)
			}
			names[x.String()] = true
			built++
		}
		if built == 0 {
			t.Errorf("no situation of %q", f)
		}
	}
}

func TestStepsFollowFromARun(t *testing.T) {
	p := testPlan(t)
	x, _ := build(recipe{Outages, step{}, &causes[0], none, none}, p, engine.NewStream(1, "test"), WarmUp)
	others := slices.DeleteFunc(p.BrokerNames(), func(n string) bool { return n == x.victim })
	v := NewSurvey(p, []Situation{x})
	v.NodeRequest(0, "registration", "n1") // the start of the cluster
	v.NodeRequest(calmFrom, "heartbeat", "n1")
	v.ClientRequest(calmFrom, "produce", "c1") // a witness
	v.ClientRequest(calmFrom, "produce", "c2")
	v.Fault(WarmUp, x.Faults[0])
	v.NodeRequest(WarmUp, "heartbeat", others[0])
	v.NodeRequest(WarmUp, "reassign", others[0])
	v.NodeRequest(WarmUp, "vote", others[0])
	v.NodeRequest(x.back, "heartbeat", x.victim)
	v.NodeRequest(x.back, "alter-partition", others[0])
	v.NodeRequest(x.back, "alter-partition", others[1])
	v.NodeRequest(x.Until, "fetch-snapshot", others[0])
	v.End(func(string) bool { return false })
	var got []string
	for _, s := range v.steps {
		got = append(got, s.String())
	}
	want := []string{"at heartbeat", "at produce of c2", "at heartbeat of the same node after the outage", "at vote", "at alter-partition of another node after the outage"}
	if !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestASituationCountsOnlyIfAllOfItHappensInTime(t *testing.T) {
	p := testPlan(t)
	x, _ := build(recipe{LateRequests, step{phase: ended, class: "vote"}, &causes[0], &delays[0], none}, p, engine.NewStream(1, "test"), WarmUp)
	for _, c := range []struct {
		second          clock.Instant
		changed, counts bool
	}{{x.back, true, true}, {x.back, false, false}, {x.Until, true, false}} {
		v := NewSurvey(p, []Situation{x})
		v.Fault(WarmUp, x.Faults[0])
		v.Fault(c.second, x.Faults[1])
		v.End(func(string) bool { return c.changed })
		if (v.Occurred() != nil) != c.counts {
			t.Errorf("want %+v", c)
		}
	}
}

func TestNoVoterLosesItsDisk(t *testing.T) {
	p, choices := testPlan(t), engine.NewStream(1, "test")
	for range 2000 {
		x, _ := Random(p, choices, WarmUp)
		for _, f := range x.Faults {
			if f.Action.Damages() && !slices.Contains([]string{"n1", "n2", "n3"}, f.Left[0].Node) {
				t.Fatal(x.Faults)
			}
		}
	}
}

func TestAStopDuringAStartLetsOneCrashLoseRecords(t *testing.T) {
	p := testPlan(t)
	p.Mode, p.ELR, p.For, p.Topics[0].Partitions = plan.Unbounded, true, 15*clock.Second, 3
	p.Clients = p.Clients[:1]
	p.Clients[0].Partitions = 3
	p.Set(configs.ShutdownEndsSession, "false")
	p.Set(plan.MinISR, "2")
	p.Set("replica.lag.time.max.ms", "1000")
	cause := xslices.Find(causes, func(r *row) bool { return r.is(lastEligible) })
	x, _ := build(recipe{Outages, step{}, cause, none, none}, p, engine.NewStream(1, "test"), WarmUp)
	p.Faults = x.Faults
	r := run.Run(*p, run.RunOptions{})
	if r.Failed() || r.Lost == 0 || r.AllowedLosses[0].Weakness() != weakness.InterruptedStart {
		t.Errorf("%s, %v with the faults\n%v", r.Sentence(), r.Ledger, x.Faults)
	}
}
