package cluster_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// podPlan changes a generated plan: nodes have separate or combined roles, racks, and several
// volumes, some of them ephemeral. It adds faults of pods.
func podPlan(t *testing.T, seed uint64, mode cluster.Mode) cluster.Plan {
	t.Helper()
	p, err := cluster.Draw(seed, cluster.Options{Mode: mode, Brokers: 6})
	if err != nil {
		t.Fatal(err)
	}
	s := engine.NewStream(seed, "test/pods")
	apart := s.Chance(1, 2)
	p.Nodes = nil // remove the generated racks
	for id := int32(1); id <= p.Brokers; id++ {
		n := cluster.Node{ID: id, Volumes: int32(s.Between(1, 2)), Rack: string(rune('a' + id%3))}
		if apart {
			n.Roles = cluster.BrokerOnly
			if id <= 3 {
				n.Roles = cluster.ControllerOnly
			}
		}
		for range n.Volumes {
			n.Storage = append(n.Storage, []string{plan.Persistent, plan.Ephemeral, plan.Ephemeral}[s.Pick(3)])
		}
		p.Nodes = append(p.Nodes, n)
	}
	targets := []string{"n1", "n2", "n5", "controller", "leader of t-0", "follower of t-0", "zone a", "zone b", "n1, n2, n3", "rest"}
	for range s.Between(1, 3) {
		line := fmt.Sprintf("%v %s %s for %v", clock.Ms(s.Between(4000, 25_000)), []string{"replace", "lose", "roll"}[s.Pick(3)],
			targets[s.Pick(len(targets))], clock.Ms(s.Between(100, 12_000)))
		f, err := faults.ParseFault(line)
		if err != nil {
			t.Fatal(err)
		}
		p.Faults = append(p.Faults, f)
	}
	p.Faults = p.Faults.Sorted()
	return p
}

// The correct engine violates no rule when pods and their volumes are replaced, in addition to all
// other faults. Runs depend on the plan alone.
func TestPodsComeAndGoWithoutFalseAlarms(t *testing.T) {
	t.Parallel()
	emptied, forgot := 0, 0
	for _, mode := range []cluster.Mode{cluster.Budget, cluster.Unbounded} {
		for _, seed := range sweep.Seeds(t, 3, 1) {
			p := podPlan(t, seed, mode)
			again, err := cluster.ParsePlan(p.String())
			if err != nil {
				t.Fatalf("seed %s: the plan does not read back: %v\n%s", plan.SeedString(seed), err, p)
			}
			r := cluster.Verify(again, cluster.RunOptions{})
			if r.Failed() {
				t.Errorf("%s seed %s: %s\n%s", mode, plan.SeedString(seed), r.Sentence(), p)
			}
			if mode == cluster.Budget && r.Lost > 0 && r.Acked == r.Lost {
				t.Errorf("seed %s: everything was lost within the budget", plan.SeedString(seed))
			}
			emptied += len(r.Emptied)
			if r.Forgot != "" {
				forgot++
			}
		}
	}
	t.Logf("%d pods came back with empty volumes, %d clusters forgot their metadata", emptied, forgot)
	if sweep.Fixed() && emptied == 0 {
		t.Error("no volume was ever emptied")
	}
}

func TestNodesOfAPlan(t *testing.T) {
	p := podPlan(t, 1, cluster.Budget)
	p.Nodes = []cluster.Node{
		{ID: 1, Roles: cluster.ControllerOnly}, {ID: 2, Roles: cluster.BothRoles, Zone: "x", Storage: []string{plan.Ephemeral}},
		{ID: 3, Roles: cluster.BrokerOnly, Rack: "a", Volumes: 2, Storage: []string{plan.Persistent, plan.Ephemeral}},
	}
	p.Faults = nil
	if err := p.Validate(); err != nil {
		t.Fatal(err)
	}
	text := p.String()
	for _, line := range []string{
		"node     n1 roles=controller\n", "node     n2 roles=broker,controller zone=x storage=ephemeral\n",
		"node     n3 roles=broker rack=a volumes=2 storage=persistent,ephemeral\n",
	} {
		if !strings.Contains(text, line) {
			t.Errorf("the plan lacks %q:\n%s", line, text)
		}
	}
	again, err := cluster.ParsePlan(text)
	if err != nil || again.String() != text {
		t.Errorf("it does not read back: %v\n%s", err, again)
	}
	if got := fmt.Sprint(p.Voters(), p.Hosts(), p.Zones(), p.NodesInZone("a")); got != "[1 2 4 5] [2 3 4 5 6] [a x] [n3]" {
		t.Error(got) // n4 to n6 have no roles, so by default the first five nodes are voters
	}
	for line, want := range map[string]string{
		"node n9":                                       "the nodes are n1 to n6",
		"node x1":                                       "is not a node",
		"node n1 roles=boss":                            "none of broker, controller",
		"node n1 volumes=99":                            "1 to 16",
		"node n1 volumes=2 storage=ephemeral,x":         "neither persistent nor ephemeral",
		"node n1 volumes=3 storage=ephemeral,x":         "storage names 2 volumes",
		"node n1 color=red":                             "known are roles, rack",
		"node n1\nnode n1":                              "defined twice",
		"node n1 rack=a\nfaults\n1s lose zone b for 1s": "no node is in zone b",
	} {
		bad, _, _ := strings.Cut(text, "node ")
		rest := text[strings.Index(text, "topic "):]
		rest, _, _ = strings.Cut(rest, "faults")
		// unordered: each line is a case of its own
		if _, err := cluster.ParsePlan(bad + rest + line + "\n"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}
