// Package simtest tests Kafka code against a simulated cluster, inside go test and in virtual time. It injects crashes,
// pauses and network partitions into the brokers and your service, and checks for lost and duplicated records. Most
// tests need only these names:
//
//   - [Live] runs a test of a service that uses any pure-Go Kafka client. [Config] sets the topics and faults.
//   - [LiveCluster] starts your code (Service or Program), sends input (Producer), waits (Await) and ends the faults
//     (Calm).
//   - [Cluster.Acked] returns the acknowledged input. [Records.By] selects the record id: [Value], [Key], [Header] or
//     [Field].
//   - [Effects] records your service's side effects, and checks a guarantee: AtLeastOnce, AtMostOnce, Once,
//     InOrderByKey or Within.
//
// This test fails, because the service commits offsets before it processes the records:
//
//	func TestCharges(t *testing.T) {
//		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Situations: simtest.LikelySituations, RandomSeeds: true, Strict: true}
//		simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
//			shop, charges := c.Producer("shop"), c.Effects("charges")
//			c.Service("payments", 1, func(ctx context.Context, _ *simtest.Machine) error {
//				client, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.ConsumerGroup("payments"), kgo.ConsumeTopics("orders"))
//				for err == nil && ctx.Err() == nil {
//					batch := client.PollFetches(ctx).Records()
//					err = client.CommitRecords(ctx, batch...) // too early
//					for _, order := range batch {
//						charges.Add(string(order.Value))
//					}
//				}
//				return err
//			})
//			shop.SendEvery(time.Second/5, 300, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
//			c.Await(shop.Settled())
//			c.Calm()
//			charges.AtLeastOnce(c.Acked("orders"))
//		})
//	}
//
// To check an output topic, use [Cluster.Topic]. [Cluster.Transaction] simulates a database. Services in other
// languages, or with a cgo client such as confluent-kafka-go, run through [LiveCluster.Program]. docs/guide/go-tests.md
// is the guide.
//
// # Simulated clients
//
// [Run] needs no client library and no second build. Use it to test cluster settings, or to prototype a service
// ([Cluster.Service]) on simulated clients that behave like Kafka's Java clients; [Process] lists the differences. The
// test function can also drive a [Producer], [GroupConsumer] or [ShareConsumer] directly, and inject faults with
// [Cluster.Fault]. docs/guide/simulated-clients.md is the guide. These options apply only to simulated clients:
//
//   - producers: [Acks]
//   - group consumers: [Earliest], [ReadCommitted], [ManualCommit], [ManualPoll], [NewProtocol], [StaticMember],
//     [Assignor], [ClientRack]
//   - share consumers: [Explicit], [Implicit], [RecordLimit], [Handler]
//
// # Acks and the ISR
//
// With Config.Lossless, the test fails if the brokers lose an acknowledged record. That exposes unsafe settings such as
// acks=1 and min.insync.replicas=1. See docs/start/cluster.md for examples.
//
// # Seeds and failures
//
// Each seed is a subtest, and always produces the same run. A failure prints the affected record's event history, the
// minimal set of faults, and a command that reproduces it. The failing plan is saved in testdata/simtest as a
// regression case, which later invocations run first. Environment variables select the seeds:
//
//	SIM_SEED=0x2a    one seed
//	SIM_SEED=random  fresh seeds, like Config.RandomSeeds
//	SIM_SEED=fixed   the default seeds, derived from the test name; failures are not saved
//	SIM_RUNS=1000    the number of seeds, or a duration such as 5m; -short runs three
//	SIM_PLAN=FILE    run a saved plan
//	SIM_SHRUNK       set by replay commands: the faults to inject instead of the seed's
//
// With -v, a passing test prints the faults it injected. A test fails with NO VERDICT if -timeout cuts its required
// runs short. Config.Strict also fails it on warnings.
//
// # Properties and fuzzing
//
// [Fuzz] turns the same test function into a fuzz target. Package trial/sim/simtest/gen runs it under rapid, as a
// property or a state machine.
//
// # Other engines
//
// Config.Engine runs a [Run] test on a broker written in Go ([GoEngine]), or on Apache Kafka (package
// trial/sim/simtest/realbroker). [CheckEngine] tests such a broker itself.
//
// # Invariants
//
//   - a run depends only on the seed and the test function; in Live, this requires the deterministic runtime
//   - the test function is called again for every seed, repetition and shrinking step, so it must create all of its own
//     state
//   - shrinking keeps only plans that show the same bug; real time and the number of cores don't affect its result
//
// Not here: choosing, shrinking and reporting runs (sim/simtest/internal/driver), the simulation (sim/cluster), the invariant checkers
// (checks), plan generators for property tests (sim/simtest/gen).
package simtest
