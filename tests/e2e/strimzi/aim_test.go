package strimzi

import (
	"testing"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
)

// smallCluster has a broker and a controller in each of three zones.
func smallCluster(storage string, topics ...plan.Topic) *strimzi.Cluster {
	return &strimzi.Cluster{Name: "small", ELR: true, HasTopics: true, Topics: topics, Pools: []strimzi.Pool{
		{Name: "broker", Roles: plan.BrokerOnly, Storage: []string{storage}, IDs: []int32{0, 1, 2}},
		{Name: "controller", Roles: plan.ControllerOnly, Storage: []string{plan.Persistent}, IDs: []int32{3, 4, 5}},
	}}
}

func questionOf(c *strimzi.Cluster, key string) strimzi.Question {
	return *xslices.Find(c.Questions(3), func(q *strimzi.Question) bool { return q.Key == key })
}

func runAimed(t *testing.T, c *strimzi.Cluster, key string, seed uint64) (strimzi.Word, int) {
	t.Helper()
	q := questionOf(c, key)
	p, err := c.Plan(q, seed, 3)
	if err != nil {
		t.Fatal(err)
	}
	r, aimed := c.Run(q, p)
	return c.Judge(q, []run.Result{r}).Word, aimed
}

var safeTopic = plan.Topic{Name: "orders", Partitions: 3, Replicas: 3, Configs: []plan.Setting{{Key: "min.insync.replicas", Value: "2"}}}

func TestASafeClusterSurvivesAimedFaults(t *testing.T) {
	c := smallCluster(plan.Persistent, safeTopic)
	for _, key := range []string{"node-restart-leader", "pod-restart-leader", "zone-loss-a"} {
		if word, aimed := runAimed(t, c, key, 1); word != strimzi.Survives || aimed == 0 {
			t.Errorf("%s: %s after %d aimed runs", key, word, aimed)
		}
	}
}

func TestTheFaultOfALeaderFindsTheWeakestPartition(t *testing.T) {
	c := smallCluster(plan.Ephemeral, safeTopic, plan.Topic{Name: "audit", Partitions: 1, Replicas: 1})
	for seed := range uint64(4) {
		if word, _ := runAimed(t, c, "pod-restart-leader", seed); word != strimzi.Loses {
			t.Errorf("seed %d: %s", seed, word)
		}
	}
}
