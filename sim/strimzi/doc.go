// Package strimzi (internal) loads Strimzi resources (Kafka, KafkaNodePool, KafkaTopic, KafkaUser) and tests the cluster
// that they describe in simulation. It reports which events make the cluster unavailable or lose data: restarting a node
// or pod, losing a node or zone, a rolling update, or restarting all nodes. Each such scenario is a [Question]:
//
//	const zones, seed = 3, 1
//	c, err := strimzi.Load(strimzi.File{Name: "kafka.yaml", Data: data})
//	...
//	for _, q := range c.Questions(zones) {
//		plan, err := c.Plan(q, seed, zones)
//		...
//		r, _ := c.Run(q, plan)
//		fmt.Println(q.Name, c.Judge(q, []run.Result{r}).Word) // survives, blocks, loses or broken
//	}
//
// [Cluster.Update] tests applying changed files to a running cluster, and [Cluster.JudgeDisks] computes whether a disk
// will fill. docs/guide/clusters.md shows how to do all this with simrun.
//
// # Reading the files
//
// YAML and JSON are parsed as kubectl parses them: 6.048e+08 is an integer, a key without a value is absent, and the
// last of two equal keys wins. An unknown broker config may belong to a plug-in, so it is an error only if it looks
// misspelt. A config provider placeholder, such as ${env:NAME}, is replaced by Kafka's default, and the report says so.
// A ZooKeeper cluster runs with KRaft, except on Apache Kafka. Compose files are read with Compose's own library,
// including .env, env_file, extends and include.
//
// # The simulated workload
//
//   - Producers with acks=all and one consumer use all topics. Each broker also coordinates a consumer group and a
//     transactional producer.
//   - Large topics are scaled down to 60 partitions in total, but at least one per topic. With more than 60 topics, the
//     producers write to each one less often, down to once every 5 seconds, and use linger.ms=100.
//   - Each role's pods are spread evenly over the zones, which are lettered in name order. A spread constraint on a
//     role's pods leaves only the zone count as an assumption. Brokers know their zone only with spec.kafka.rack.
//   - A timed rerun cuts the power at the instant with the fewest copies, or starts a pod deletion or rolling update so
//     that the leader hands over then. It may hit any partition's leader, unless an earlier fault already chose one. It
//     changes the verdict only if it loses records or violates a rule. It ends early once all partitions accept writes
//     and no new leader lacks an acknowledged record.
//   - An upgrade in an update doesn't enable eligible leader replicas. With --write, disk space is judged for the new
//     files.
//   - For disk space, a replica holds one segment more than its retention, because Kafka deletes whole segments. A
//     compacted topic counts as one segment, and with tiered storage local.retention.* applies.
//
// # Listeners, users and ACLs
//
//   - spec.kafka.listeners: name, port, tls and authentication apply. Every type is a local port; configuration is
//     ignored.
//   - Authentication tls is mutual TLS, and scram-sha-512 is SCRAM-SHA-512. oauth is OAUTHBEARER with jwksEndpointUri,
//     validIssuerUri, userNameClaim, and clientId as the audience if checkAudience is set. custom uses listenerConfig,
//     with Kafka's OAuth handler in place of Strimzi's.
//   - A listener that needs other Java classes, Kerberos, token introspection or config providers is skipped with a
//     warning.
//   - spec.kafka.authorization: simple, with superUsers. With keycloak, opa or a custom class, everything is allowed.
//   - spec.kafka.quotas: type kafka sets the default user's quotas. Type strimzi isn't simulated, and disables user
//     quotas.
//   - KafkaUser with tls or tls-external is User:CN=name. With scram-sha-512 it is User:name, with the password from
//     the Secret in the files, or a generated one. Without authentication it is User:name on an oauth or custom
//     listener.
//   - KafkaUser authorization.acls: resource (type, name, patternType), operations or operation, host, and type (allow,
//     deny).
//   - KafkaUser quotas: producerByteRate, consumerByteRate, requestPercentage and controllerMutationRate.
//
// Each user gets a producer of 5 records per second for every topic that it may write, and a group consumer for the
// topics that it may read. At most 24 such clients run, and the report lists those that were denied or throttled.
// Verdicts come from separate clients, which are super users without quotas. SCRAM is simulated and stands in for
// OAuth. Encryption isn't simulated.
//
// Warnings flag what Kubernetes accepts but is probably wrong: a user that no listener accepts, an ACL that matches no
// topic, or admin in superUsers for the certificate CN=admin. They don't change the exit status. A user with ACLs in a
// cluster without authorization gets a warning and can log in, although Strimzi wouldn't create it.
//
// # On Apache Kafka
//
// A version that differs from the engine's is a warning, and the features are those of a new cluster of the engine's
// release. Configs are passed on, including those that Kafka 4.0 removed; the others must be valid in Kafka 4.4.
// zookeeper.session.timeout.ms applies, and defaults to 18 s (6 s before Kafka 2.5). If all ZooKeeper servers lose
// their ephemeral volumes together, the verdict is "loses", even if the brokers keep running.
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
