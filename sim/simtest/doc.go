// Package simtest runs a simulated Kafka cluster inside go test: your test function
// produces, consumes, injects faults and checks results, once per seed and in virtual
// time. All checkers of Trial run as well.
//
//	func TestOrders(t *testing.T) {
//		simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}}, func(c *simtest.Cluster) {
//			shop, audit := c.Producer("shop"), c.Consumer("audit", "orders")
//			shop.SendEvery(20*time.Millisecond, 100, "orders", func(i int) (key, value string) { return "k", fmt.Sprint(i) })
//			c.Fault("kill leader of orders-0 for 3s")
//			c.Await(shop.Acked(100), audit.Delivered(100))
//		})
//	}
//
// Every seed is a subtest and runs twice; the two trace hashes must be equal. A failure
// of a checker or of the function prints the verdict, the few faults that are needed to
// reproduce it, and the command that replays it.
//
// Environment variables select the seeds: SIM_SEED=0x2a runs one seed, SIM_RUNS=1000
// runs 1000 seeds, and SIM_PLAN=FILE runs the plan file that a failure has written.
// A replay line also has SIM_SHRUNK, which makes the seed repeat the shrunk failure.
// With -short, only a few seeds run.
//
// # Groups and transactions
//
// GroupConsumer and TransactionalProducer have Kafka's defaults and errors. This test copies records exactly
// once, while the copying process is killed at random:
//
//	func TestOrdersBecomeBills(t *testing.T) {
//		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 2}, {Name: "bills"}}, Faults: simtest.Budget, Seeds: 3}
//		simtest.Run(t, cfg, func(c *simtest.Cluster) {
//			const n = 100
//			shop := c.Producer("shop")
//			shop.SendEvery(50*time.Millisecond, n, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
//			in := c.GroupConsumer("copier-in", "copiers", "orders", simtest.Earliest, simtest.ManualPoll, simtest.ManualCommit, simtest.StaticMember("copier-1"))
//			out := c.TransactionalProducer("copier-out", "copier-1")
//			audit := c.GroupConsumer("audit", "audit", "bills", simtest.Earliest, simtest.ReadCommitted)
//			for len(audit.Records()) < n {
//				batch := in.Poll(time.Second)
//				if len(batch) == 0 {
//					continue
//				}
//				out.Begin()
//				for _, r := range batch {
//					out.Send("bills", r.Key, r.Value)
//				}
//				if c.Rand().IntN(5) == 0 {
//					c.Fault("kill copier-in, copier-out for 1s")
//				}
//				out.SendOffsets(in)
//				commit := out.Commit()
//				c.Await(commit.Settled())
//				if !commit.OK() {
//					out.Restart()        // ends the transaction
//					in.SeekToCommitted() // and reads its orders again
//				}
//			}
//			bills := map[string]int{}
//			for _, r := range audit.Records() {
//				bills[r.Value]++
//			}
//			for i := range n {
//				c.Check(bills[fmt.Sprint("order ", i)] == 1, "order %d has %d bills", i, bills[fmt.Sprint("order ", i)])
//			}
//		})
//	}
//
// ShareConsumer is a member of a share group. It accepts, releases, rejects and renews records, by a Handler or by calls of
// the function. Config.Groups has the configs of its group.
//
// # Services
//
// Live runs services that need no changes, with any Kafka client that is written in Go, in virtual time. Other
// languages and clients that use cgo, such as confluent-kafka-go, run as a Program. Faults kill and restart services as they do with
// brokers. Effects compares what a service did with the records that brokers
// acknowledged, and explains the first record for which this is wrong:
//
//	func TestPayments(t *testing.T) {
//		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}}, Faults: simtest.Budget}
//		simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
//			charges := c.Effects("charges")
//			c.Service("payments", 3, func(ctx context.Context, m *simtest.Machine) error {
//				return payments.Run(ctx, payments.Config{Brokers: c.Addrs(), Dial: m.DialContext, Charge: charges.Add})
//			})
//			shop := c.Producer("shop")
//			shop.SendEvery(50*time.Millisecond, 400, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
//			c.Await(shop.Settled())
//			c.Calm()
//			charges.AtLeastOnce(c.Acked("orders"))
//		})
//	}
//
// Live has the config, seeds, faults, conditions and reports of Run, but its brokers have Kafka's default configs.
// Each run is a process of its own, so a panic or
// os.Exit of a service is a failure like any other. With simrun test, a seed gives the same run in every
// process, and failures are shrunk and replayed; go test cannot do that. SIM_PROCESS=same runs everything in
// the process of the test, for debuggers; simrun test -cover does so, too.
//
// # Invariants
//
//   - a run depends only on the seed and the function; the seeds of a test are
//     derived from its name; for Live this needs simrun test
//   - the function runs again for every seed, every repetition and every step of
//     shrinking, so it must create all its state itself
//   - shrinking keeps only plans that fail with the same verdict; runs and virtual
//     time limit it, so every machine gives the same result
//
// Not here: the run itself (sim/cluster), the rules (checks), generated plans for
// property tests (sim/simtest/gen).
package simtest
