// Package simtest runs a simulated Kafka cluster inside go test, once for each seed and in virtual time. Random faults crash,
// pause and cut off the brokers and your code, and stall heartbeats. This test fails, because its consumer commits before its work:
//
//	func TestCharges(t *testing.T) {
//		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}}, Faults: simtest.Everywhere, RandomSeeds: true}
//		simtest.Run(t, cfg, func(c *simtest.Cluster) {
//			shop, charges := c.Producer("shop"), c.Effects("charges")
//			c.Service("payments", 2, func(p *simtest.Process) error {
//				orders := p.GroupConsumer("payments", "orders", simtest.Earliest, simtest.ManualCommit)
//				for {
//					batch := orders.Poll(time.Second)
//					orders.Commit() // too early
//					for _, order := range batch {
//						charges.Add(order.Value)
//					}
//				}
//			})
//			shop.SendEvery(time.Second/10, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
//			c.Await(shop.Settled())
//			c.Calm()
//			charges.AtLeastOnce(c.Acked("orders"))
//		})
//	}
//
// [Cluster.Service] runs your code on simulated clients, which have the defaults and the errors of Kafka's Java clients.
// [Effects] has the promises AtMostOnce, AtLeastOnce and Once, and [Cluster.Topic] applies them to the output of a transactional
// processor. All checkers of Trial run as well. The test function can also drive clients itself, such as a [Producer], a
// [GroupConsumer] or a [ShareConsumer], and inject faults with [Cluster.Fault].
//
// # Seeds and failures
//
// Every seed is a subtest and runs twice; the two trace hashes must be equal. With -v, a pass counts the faults that have
// occurred. A failure prints the story of a record, the few faults that it needs, and the command that replays it. Its plan goes to
// testdata/simtest, and later runs try it first.
//
//	SIM_SEED=0x2a    one seed
//	SIM_SEED=random  fresh seeds, as with Config.RandomSeeds
//	SIM_SEED=fixed   the seeds that follow from the name of the test; no failure is stored
//	SIM_RUNS=1000    so many seeds, or with SIM_RUNS=5m seeds for that time; -short runs three
//	SIM_PLAN=FILE    the plan file of a failure
//	SIM_SHRUNK       in a replay line: what shrinking has left of the seed
//
// # Properties and fuzzing
//
// [Fuzz] makes the same function a fuzz target. [trial/sim/simtest/gen.Run] runs it under rapid, with draws of your own or as a
// state machine.
//
// # Your own Kafka client
//
// Live runs services that need no changes, with any Kafka client that is written in Go, in virtual time. Other
// languages and clients that use cgo, such as confluent-kafka-go, run as a Program. Faults kill and restart services as they do with
// brokers. Effects compares what a service did with the records that brokers
// acknowledged, and explains the first record for which this is wrong:
//
//	func TestPayments(t *testing.T) {
//		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}}, Situations: simtest.LikelySituations, RandomSeeds: true}
//		simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
//			charges := c.Effects("charges")
//			c.Service("payments", 3, func(ctx context.Context, m *simtest.Machine) error {
//				return payments.Run(ctx, payments.Config{Brokers: c.Addrs(), Dial: m.DialContext, Charge: charges.Add})
//			})
//			shop := c.Producer("shop")
//			shop.SendEvery(100*time.Millisecond, 600, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
//			c.Await(shop.Settled())
//			c.Calm()
//			charges.AtLeastOnce(c.Acked("orders"))
//		})
//	}
//
// Live has the config, seeds, faults, conditions and reports of Run. Each run is a process of its own, so a panic or
// os.Exit of a service is a failure like any other. With simrun test, a seed gives the same run in every
// process, and failures are shrunk and replayed; go test cannot do that. SIM_PROCESS=same runs everything in
// the process of the test, for debuggers; simrun test -cover does so, too.
//
// # Other engines
//
// Config.Engine runs a test of Run on a broker that you write in Go ([GoEngine]), or on Apache Kafka (package
// trial/sim/simtest/realbroker).
//
// # Invariants
//
//   - a run depends only on the seed and the function; for Live this needs simrun test
//   - the function runs again for every seed, every repetition and every step of
//     shrinking, so it must create all its state itself
//   - shrinking keeps only plans that fail with the same verdict; runs and virtual
//     time limit it, so every machine gives the same result
//
// Not here: the run itself (sim/cluster), the rules (checks), generated plans for
// property tests (sim/simtest/gen).
package simtest
