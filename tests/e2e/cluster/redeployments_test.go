package cluster_test

import (
	"slices"
	"strings"
	"testing"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/shrink"
)

// twoMembers is a group whose static member c2 restarts twice.
const twoMembers = `plan 1
for 12s
set offsets.topic.num.partitions=1
set group.min.session.timeout.ms=500
set group.initial.rebalance.delay.ms=0
topic t partitions=2 replicas=3
topic u partitions=1 replicas=3
client c1 worker topics=2 partitions=2 output=1 group=1 group.session.ms=3000 max.poll.ms=5000
client c2 worker topics=2 partitions=2 output=1 group=1 group.session.ms=3000 max.poll.ms=5000 static=1 THEN
client c3 producer topics=2 partitions=2 rate=2
faults
  4s kill c2 for 100ms
  8s kill c2 for 100ms
`

func withThen(then string) (cluster.Plan, error) {
	return cluster.ParsePlan(strings.Replace(twoMembers, "THEN", then, 1))
}

func TestRestartsAlternateBetweenTheVersionsOfAClient(t *testing.T) {
	p, err := withThen("then protocol=consumer pattern=1")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := cluster.ParsePlan(p.String()); err != nil || again.Clients[1] != p.Clients[1] {
		t.Errorf("it reads back as %v (%v)", again.Clients, err)
	}
	var protocols []client.Protocol
	res := cluster.Run(p, cluster.RunOptions{OnFact: func(_ clock.Instant, _ engine.NodeID, _ engine.Incarnation, f engine.Fact) {
		if member, ok := f.(view.GroupMemberConfirmed); ok && member.Assigns {
			protocols = append(protocols, client.ConsumerProtocol)
		} else if ok {
			protocols = append(protocols, client.ClassicProtocol)
		}
	}})
	want := []client.Protocol{client.ClassicProtocol, client.ConsumerProtocol, client.ClassicProtocol}
	if got := slices.Compact(protocols); res.Failed() || !slices.Equal(got, want) {
		t.Errorf("the group had the protocols %v, want %v; violations: %v", got, want, res.Violations)
	}
}

func TestOnlySomeSettingsChangeAtARestart(t *testing.T) {
	for _, then := range []string{"then", "then group=2", "then user=alice", "then static=yes", "then pattern=1", "then release=21", "then static=0 then static=1"} {
		if _, err := withThen(then); err == nil {
			t.Errorf("%q was accepted", then)
		}
	}
	if _, err := cluster.ParsePlan(strings.NewReplacer("THEN", "", "rate=2", "rate=2 then release=21").Replace(twoMembers)); err == nil {
		t.Error("a producer may change its settings")
	}
}

func TestShrinkingRemovesTheSettingsOfARestart(t *testing.T) {
	p, _ := withThen("then max.poll.ms=6000 protocol=consumer")
	p.Clients[0].Then = "static=1"
	needed := func(r *cluster.Result) bool {
		return len(r.Plan.Clients) == 3 && strings.Contains(r.Plan.Clients[1].Then, "protocol")
	}
	small, _, _ := shrink.Plan(p, shrink.Options{Budget: 100, KeepTimes: true, Showing: needed, Run: func(p cluster.Plan) cluster.Result { return cluster.Result{Plan: p, Verdict: cluster.Pass} }})
	if got := []string{small.Clients[0].Then, small.Clients[1].Then}; !slices.Equal(got, []string{"", "protocol=consumer"}) {
		t.Errorf("the shrunk plan has %q", got)
	}
}

func TestGeneratedMembersChangeTheirProtocolInBothDirections(t *testing.T) {
	type change struct {
		to     client.Protocol
		static int
	}
	for _, scenario := range []string{plan.Core, plan.All} {
		seen := map[change]bool{}
		for seed := range uint64(200) {
			p, err := cluster.Draw(seed, cluster.Options{Scenario: scenario})
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range p.Clients {
				if v := c.Versions(); c.Role == workload.Worker && len(v) == 2 && v[0].Protocol != v[1].Protocol && v[0].Static == v[1].Static {
					seen[change{v[1].Protocol, c.Static}] = true
				}
			}
		}
		if len(seen) != 4 {
			t.Errorf("%s has only the changes %v", scenario, seen)
		}
	}
}
