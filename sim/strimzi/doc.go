// Package strimzi reads the files of Strimzi users (Kafka, KafkaNodePool, KafkaTopic,
// KafkaUser) and tests the described cluster in simulated runs. It reports which events
// block the cluster or lose data: restart of a node or a pod, loss of a node or a zone,
// a rolling update, and a restart of all nodes. It also tests an update of a running
// cluster to changed files, and computes whether a disk will fill.
//
// # Invariants
//
//   - every error names file and line, the mistake, and a correct value
//   - no message contains a value of a Secret
//   - every field of the files is simulated, cannot change a verdict, or is an assumption of the verdicts that
//     depend on it (field_table.go); a field that the table does not have is an assumption
//   - a plan depends only on the files, the question and the seed
//   - a verdict depends only on the results that clients saw and on the allowed losses
//     of the run
//
// Not here: how a run works (sim/cluster), parallel runs and output (cmd/simrun). Certificates
// and generated passwords for real brokers (cmd/simrun). Other resources of Strimzi are
// listed and skipped.
package strimzi
