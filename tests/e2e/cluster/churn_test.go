package cluster_test

import (
	"slices"
	"testing"

	"trial/client/workload"
	"trial/sim/cluster"
)

// Some plans have a client that creates and deletes topics with the same names. It stops with
// the faults, and is part of the plan text.
func TestSomePlansChurnTopics(t *testing.T) {
	with := 0
	for seed := range uint64(120) {
		p, err := cluster.Draw(seed, cluster.Options{})
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(p.Clients, func(c cluster.Client) bool { return c.Role == workload.Admin })
		if i < 0 {
			continue
		}
		c := p.Clients[i]
		with++
		back, err := cluster.ParsePlan(p.String())
		if err != nil {
			t.Fatal(err)
		}
		if got := back.Clients[i]; got != c || c.Reuse != 1 || c.Records == 0 || int64(c.UntilMs) != p.For.Ms() {
			t.Errorf("seed %d: %+v, parsed %+v", seed, c, got)
		}
	}
	if with < 10 || with > 35 {
		t.Errorf("%d of 120 plans have one, want about a sixth", with)
	}
}
