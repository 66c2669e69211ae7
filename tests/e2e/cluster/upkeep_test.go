package cluster_test

import (
	"strings"
	"testing"

	"trial/client/workload"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// No rule is violated when an admin workload elects leaders, sets min.insync.replicas and adds
// partitions.
func TestUpkeepBreaksNothing(t *testing.T) {
	t.Parallel()
	for _, mode := range []cluster.Mode{cluster.Budget, cluster.Unbounded} {
		for _, seed := range sweep.Seeds(t, 1, 1) {
			p, err := cluster.Draw(seed, cluster.Options{Scenario: plan.Upkeep, Mode: mode})
			if err != nil {
				t.Fatal(err)
			}
			if r := cluster.Run(p, cluster.RunOptions{}); r.Failed() {
				t.Errorf("%s seed %s: %s", mode, plan.SeedString(seed), r.Sentence())
			}
		}
	}
}

func operatorOf(p *cluster.Plan) *cluster.Client {
	for i := range p.Clients {
		if p.Clients[i].Role == workload.Operator {
			return &p.Clients[i]
		}
	}
	return nil
}

// The checkers use the lowest min.insync.replicas that the admin workload may set. The workload does not
// change configs that the caller has set.
func TestUpkeepKeepsToThePlan(t *testing.T) {
	t.Parallel()
	lower, unclean := 0, 0
	for seed := uint64(1); seed <= 60; seed++ {
		for _, mode := range []cluster.Mode{cluster.Budget, cluster.Unbounded} {
			p, err := cluster.Draw(seed, cluster.Options{Scenario: plan.Upkeep, Mode: mode})
			if err != nil {
				t.Fatal(err)
			}
			c, topic := operatorOf(&p), p.CheckerConfig().Topics[0]
			if int(topic.MinISR) > c.MinISR || !topic.MinISRChanges || c.Unclean != 0 && !topic.Unclean {
				t.Errorf("%s seed %s: the judges hear of %+v, the operator is %v", mode, plan.SeedString(seed), topic, c.Config)
			}
			if mode == cluster.Unbounded && c.MinISR < p.MinISR("t") {
				lower++
			}
			unclean += c.Unclean
		}
		p, err := cluster.Draw(seed, cluster.Options{Scenario: plan.Upkeep, Mode: cluster.Unbounded, Set: []cluster.Setting{{Key: plan.MinISR, Value: "2"}, {Key: plan.UncleanElection, Value: "false"}}})
		if c := operatorOf(&p); err != nil || c.MinISR != 2 || c.Replicas != 2 || c.Unclean != 0 {
			t.Errorf("seed %s: min.insync.replicas was fixed, the operator is %v (%v)", plan.SeedString(seed), c.Config, err)
		}
	}
	if lower == 0 || unclean == 0 {
		t.Errorf("min.insync.replicas was lowered in %d plans, unclean elections were asked for in %d", lower, unclean)
	}
	for words, want := range map[string]string{" unclean=1": "need mode unbounded", " min.isr=1": "has min.insync.replicas=2"} { // unordered: the cases are alone
		p, err := cluster.Draw(1, cluster.Options{Scenario: plan.Upkeep})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := cluster.ParsePlan(strings.Replace(p.String(), " upkeep=1", " upkeep=1"+words, 1)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with%s: %v, want %q", words, err, want)
		}
	}
}
