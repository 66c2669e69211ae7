package play

import (
	_ "embed"
	"fmt"

	"trial/sim/cluster/plan"
)

//go:embed cluster.plan
var clusterPlan string

// Cluster returns a session without a story: a shop with two producers and a group of consumers. The plan begins with
// the configs for a cluster that people watch: latencies that they can see, and timeouts that they can wait for.
func Cluster(seed uint64) Entry {
	p, err := plan.ParsePlan(clusterPlan)
	if err != nil {
		panic(fmt.Sprintf("play: cluster.plan: %v", err)) // a test parses it
	}
	p.Seed = seed
	return Entry{Story{Name: "cluster", Title: "A running cluster", Hints: []string{
		"Kill the leader of a partition, and see who takes over.", "Add a consumer, and see how the group shares its partitions.",
	}}, p}
}
