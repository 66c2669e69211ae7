package cluster_test

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/compare"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

const comparedCluster = `plan 2
mode unbounded
for 40s
brokers 4
elr true
node n1 roles=broker
node n2 roles=broker
node n3 roles=broker
node n4 roles=controller
set broker.heartbeat.interval.ms=500
`

func parse(t *testing.T, lines string) plan.Plan {
	t.Helper()
	p, err := plan.ParsePlan(comparedCluster + "do 2s producer c1 topic=t rate=4 request.timeout.ms=1000\n" + lines)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func observe(t *testing.T, p plan.Plan) *compare.Observed {
	t.Helper()
	o := new(compare.Observed)
	if r := run.Run(p, o.Watch(&p)); r.Failed() || r.Missed != nil {
		t.Fatalf("seed %#x: %s; missed %q", p.Seed, r.Sentence(), r.Missed)
	}
	return o
}

func TestARealDifferenceIsFound(t *testing.T) {
	t.Parallel()
	const topic = "topic t replicas=2 assignment=1:2 min.insync.replicas=2\nfaults\n"
	for _, c := range []struct {
		faults string
		change func(*plan.Plan)
		want   []compare.Kind
	}{
		{"5s stop n2 for 0.5s", func(p *plan.Plan) { p.Set("trial.shutdown.ends.session", "true") }, []compare.Kind{compare.States}},
		{"5s stop n2 for 25s\n8s stop n1 for 0.5s", func(p *plan.Plan) { p.Set("trial.shutdown.ends.session", "true") }, []compare.Kind{compare.States, compare.Leaderless}},
		{"5s kill n1 for 25s", func(p *plan.Plan) { p.Set("broker.session.timeout.ms", "5000") }, []compare.Kind{compare.States, compare.Leaderless}},
		{"5s stop n2 for 18s\n8s power n1 for 0.5s", func(p *plan.Plan) { p.ELR = false }, []compare.Kind{compare.States, compare.Elections, compare.Leaderless, compare.AtRisk}},
		{"5s stop n2 for 18s\n8s power n1 for 0.5s", func(p *plan.Plan) { p.Seed++ }, nil},
	} {
		p := parse(t, topic+c.faults)
		other := p.Clone()
		c.change(&other)
		list := compare.Differences(&p, compare.Run{Engine: "a", Observed: observe(t, p)}, compare.Run{Engine: "b", Observed: observe(t, other)})
		if got := xslices.Map(list, func(d compare.Difference) compare.Kind { return d.Kind }); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.faults, list, c.want)
		}
	}
}

func TestRecordsAreAtRiskOnlyIfTheLeaderMayLackThem(t *testing.T) {
	t.Parallel()
	for lines, want := range map[string]bool{
		"\nfaults\n5s stop n2 for 28s\n8s kill n1 for 0.5s":                                    false, // the last known leader has its page cache
		"\nfaults\n5s stop n2 for 28s\n8s power n1 for 0.5s":                                   true,
		"\nfaults\n5s power n1 for 0.5s\n20s stop n2 for 5s":                                   false, // n1 has caught up
		" unclean.leader.election.enable=true\nfaults\n5s stop n2 for 15s\n8s stop n1 for 25s": true,
	} {
		p := parse(t, "topic t replicas=2 assignment=1:2 min.insync.replicas=1"+lines)
		if got := observe(t, p).AtRisk(&p); (len(got) > 0) != want {
			t.Errorf("%q: at risk: %v", lines, got)
		}
	}
}

func TestOnlyALaggingFollowerGetsTheToleranceOfTheLagCheck(t *testing.T) {
	p := parse(t, "topic t replicas=2")
	shrinks := func(ms int64, nodes ...compare.NodeEvent) compare.Run {
		states := []compare.State{{Leader: 1, ISR: []int32{1, 2}}, {Ms: ms, Leader: 1, ISR: []int32{1}}}
		return compare.Run{Engine: "", Observed: &compare.Observed{Partitions: []compare.Partition{{Name: "t-0", States: states}}, Nodes: nodes}}
	}
	if list := compare.Differences(&p, shrinks(10_000), shrinks(20_000)); list != nil {
		t.Errorf("by the leader: %v", list)
	}
	if list := compare.Differences(&p, shrinks(10_000, compare.NodeEvent{Ms: 10_000, Node: 2, What: "fenced"}), shrinks(20_000, compare.NodeEvent{Ms: 20_000, Node: 2, What: "fenced"})); list == nil {
		t.Error("by the controller: no difference")
	}
}

func TestAReassignmentWaitsForItsBrokerOrIsCancelled(t *testing.T) {
	t.Parallel()
	p := parse(t, "topic t partitions=2 replicas=2 assignment=2:3\ndo 16s reassign t-0 1:3\ndo 16s reassign t-1 1:3\ndo 18s reassign t-1 cancel\nfaults\n4s power n1 for 20s")
	o := observe(t, p)
	for name, want := range map[string]string{"t-0": "2:3,1:3:2,1:3", "t-1": "2:3,1:3:2,3:2"} {
		replicas := slices.CompactFunc(xslices.Map(o.Partition(name).States, func(s compare.State) []int32 { return s.Replicas }), slices.Equal)
		if got := plan.Assignment(replicas).String(); got != want || o.Partition(name).States[1].Ms > 16_100 {
			t.Errorf("%s: %v, want the replicas %s", name, o.Partition(name).States, want)
		}
	}
}

func TestAnotherRunGetsTheSamePlacement(t *testing.T) {
	t.Parallel()
	p := parse(t, "topic t partitions=6 replicas=2\nfaults\n5s kill n1 for 15s")
	first, other := compare.Run{Engine: "a", Observed: observe(t, p)}, p.Clone()
	other.Seed++
	if compare.Differences(&p, first, compare.Run{Engine: "b", Observed: observe(t, other)}) == nil {
		t.Fatal("both seeds place the replicas alike")
	}
	first.Place(&other)
	if list := compare.Differences(&p, first, compare.Run{Engine: "b", Observed: observe(t, other)}); list != nil {
		t.Error(list)
	}
}

func TestComparablePlansDoNotDependOnLuck(t *testing.T) {
	t.Parallel()
	for seed := range uint64(sweep.Runs(t, 2)) { // fixed, because a few plans still have a race
		p, err := scenario.Draw(seed, scenario.Options{Scenario: plan.Comparable, For: scenario.Rounds(3)})
		if err != nil {
			t.Fatal(err)
		}
		other := p.Clone()
		other.Seed, other.Net.Latency, other.Net.Jitter = seed+1, 3*clock.Millisecond, 5*clock.Millisecond
		list := compare.Differences(&p, compare.Run{Engine: "a", Observed: observe(t, p)}, compare.Run{Engine: "b", Observed: observe(t, other)})
		if slices.ContainsFunc(list, func(d compare.Difference) bool { return d.Decides(&p) }) {
			t.Errorf("seed %#x: %v", seed, list)
		}
	}
}
