// Package simtest runs your Kafka code beside a simulated cluster inside go test, in virtual time. Faults crash, pause and cut off
// the brokers and your code. Most tests need only these entries:
//
//   - [Live] runs a test of a service with any Kafka client that is written in Go. [Config] has its topics and faults.
//   - [LiveCluster] starts your code, as a Service or a Program. Its Producer sends the input, Await waits, and Calm ends the faults.
//   - [Records] are the input that [Cluster.Acked] returns. [Records.By] selects their ids: [Value], [Key], [Header] or [Field].
//   - [Effects] are what your code has done: Add, Taking, OrDeadLetter and Count. Their promises are AtLeastOnce, AtMostOnce, Once,
//     InOrderByKey and Within.
//
// This service commits before its work:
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
// [Cluster.Topic] applies the promises to the records of a topic. A promise that could not have failed fails the test.
// [Cluster.Transaction] stands for a database. Other languages and clients that use cgo, such as confluent-kafka-go, run as a [Program].
//
// # Simulated clients
//
// [Run] needs no client library and no second build. [Cluster.Service] runs a sketch of your code on simulated clients, which follow
// Kafka's Java clients (docs/reference/go.md). All checkers of Trial run as well. The test function can also drive clients itself,
// such as a [Producer], a [GroupConsumer] or a [ShareConsumer], and inject faults with [Cluster.Fault]. These functions only
// configure such clients, so a test of your own client needs none of them:
//
//   - producers: [Acks]
//   - group consumers: [Earliest], [ReadCommitted], [ManualCommit], [ManualPoll], [NewProtocol], [StaticMember], [Assignor]
//   - share consumers: [Explicit], [Implicit], [RecordLimit], [Handler]
//
// # Acks and the ISR
//
// With Config.Lossless, a lost acknowledged record fails the test, and the broker faults do not depend on the configuration. So
// acks=1 and min.insync.replicas=1 fail, and a pass states how many brokers had each record. docs/start/cluster.md has examples.
//
// # Seeds and failures
//
// Every seed is a subtest, and gives the same run each time. With -v, a pass counts the faults that have
// occurred. A failure prints the story of a record, the few faults that it needs, and the command that replays it. Its plan goes to
// testdata/simtest, and later runs try it first. A test fails if the -timeout keeps it from its least work. Config.Strict fails it also
// on warnings, unless trial-mistakes.yaml accepts them.
//
//	SIM_SEED=0x2a    one seed
//	SIM_SEED=random  fresh seeds, as with Config.RandomSeeds
//	SIM_SEED=fixed   the seeds that follow from the name of the test; no failure is stored
//	SIM_RUNS=1000    so many seeds, or with SIM_RUNS=5m seeds for that time; -short runs three
//	SIM_PLAN=FILE    the plan file of a failure
//	SIM_SHRUNK       in a replay line: the faults, in place of those of the seed
//
// # Properties and fuzzing
//
// [Fuzz] makes the same function a fuzz target. [trial/sim/simtest/gen.Run] runs it under rapid, with draws of your own or as a
// state machine.
//
// # Other engines
//
// [CheckEngine] tests a broker itself, with generated plans.
// Config.Engine runs a test of Run on a broker that you write in Go ([GoEngine]), or on Apache Kafka (package
// trial/sim/simtest/realbroker).
//
// # Invariants
//
//   - a run depends only on the seed and the function; for Live this needs the deterministic runtime
//   - the function runs again for every seed, every repetition and every step of
//     shrinking, so it must create all its state itself
//   - shrinking keeps only plans that show the same mistake; neither real time nor the
//     number of cores changes its result
//
// Not here: the order of runs (sim/service/search), the run itself (sim/cluster), the rules (checks), generated plans for
// property tests (sim/simtest/gen).
package simtest
