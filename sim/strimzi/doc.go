// Package strimzi loads Strimzi resources (Kafka, KafkaNodePool, KafkaTopic, KafkaUser) and tests the cluster that they
// describe in simulation. It reports which events make the cluster unavailable or lose data: restarting a node or pod,
// losing a node or zone, a rolling update, or restarting all nodes. Each such scenario is a [Question]:
//
//	const zones, seed = 3, 1
//	c, err := strimzi.Load(strimzi.File{Name: "kafka.yaml", Data: data})
//	...
//	for _, q := range c.Questions(zones) {
//		plan, err := c.Plan(q, seed, zones)
//		...
//		r, _ := c.Run(q, plan)
//		fmt.Println(q.Name, c.Judge(q, []cluster.Result{r}).Word) // survives, blocks, loses or broken
//	}
//
// [Cluster.Update] tests applying changed files to a running cluster, and [Cluster.JudgeDisks] computes whether a disk
// will fill. docs/guide/clusters.md shows how to do all this with simrun.
//
// # Invariants
//
//   - every error names the file, the line, the problem and a correct value
//   - no message contains a value from a Secret
//   - every field in the files is either simulated, irrelevant to the verdicts, or listed as an assumption of the
//     verdicts that depend on it (field_table.go); unknown fields become assumptions
//   - a plan depends only on the files, the question and the seed
//   - a verdict depends only on the results that clients saw and on the run's allowed losses
//
// Not here: how a run works (sim/cluster); parallel runs, output, and certificates and generated passwords for real
// brokers (cmd/simrun). Other Strimzi resources are listed and skipped.
package strimzi
