// Package bubble runs a simulated Kafka cluster inside a testing/synctest bubble. Your unmodified Kafka client, such as
// franz-go, sarama or kafka-go, connects through a net.Conn and runs in virtual time, while faults kill brokers and
// break links. Most tests should use simtest.Live (docs/guide/go-tests.md), which adds seeds, shrinking and reports.
// Use this package directly to run one plan of your own:
//
//	plan, err := bubble.Draw(1, cluster.Options{Scenario: "elections"}) // three brokers and a topic t
//	...
//	bubble.Run(t, bubble.Config{Plan: plan}, func(t *testing.T, c *bubble.Cluster) {
//		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.DialContext))
//		...
//		defer cl.Close()
//		node, err := c.Kill("leader of t-0")
//		...
//	})
//
// example_test.go contains the complete test. Runs are reproducible only on the deterministic Go runtime, so run such
// tests with "simrun test" or "go tool simtest".
//
// Tests need only [Draw], [Run], [Config], [Cluster] and [Result]. The other names serve simtest and kfake, and may change.
//
// # Plans and faults
//
// [Draw] generates a plan without clients. If your plan does include clients, its topics are reserved for them, and you
// must create your own. The seed also chooses broker configs; set plan.Settings = nil for Kafka's defaults. The plan's
// faults occur at their scheduled times. Kill, Start and Strike inject more, and Heal ends them all.
//
// Your client runs on the node "app", so "cut app | n1 for 10s" partitions it from a broker. "kill app" breaks that
// node's connections, but its goroutines keep running. To have faults kill, pause and restart your code, run it with
// [Cluster.Service].
//
// # Connections
//
// Pass [Cluster.DialContext] to kgo.Dialer or to kafka-go's DialFunc; sarama takes [Cluster.Dial] as a proxy. Use the
// brokers' advertised addresses, such as n1:9092. TLS works (see [Cluster.TLSConfig]), but terminates in this package,
// so the simulated network carries plain frames.
//
// A killed broker causes ECONNRESET, a broker that is down ECONNREFUSED, a graceful shutdown EOF, and a network
// partition a timeout. Deadlines are exact. A write blocks while the broker isn't reading, and a client that doesn't
// read blocks the broker's sends. Data that isn't a Kafka frame breaks the connection. CloseWrite works between client
// nodes, but not towards brokers.
//
// With simrun test, clients in Run and Open need no dialer. net.Dial, net.Listen and name lookups use the calling
// goroutine's machine: its service's, or the first client node. Hosts outside the simulation are reached over the real
// network.
//
// # The end of a run
//
// Close all clients before your function returns, and create channels and tickers inside it. If an invariant is
// violated during the run, [Cluster.Context] is cancelled. With franz-go, set kgo.AllowIdempotentProduceCancellation so
// that the producer honours that. Otherwise the process exits two virtual minutes later and names the violated rule.
//
// The process exits and prints all stacks after Config.Limit of virtual time, or if virtual time stops for
// Config.Patience. Time stops if a goroutine computes forever, uses a real socket, or waits on a channel or ticker
// created outside the bubble. A librdkafka (cgo) client makes the process exit immediately; run those with
// [Cluster.Program].
//
// testing/synctest doesn't consider a goroutine blocked while it waits for a sync.Mutex, and clients hold mutexes
// during requests. With plain go test, the response is then delivered while the clients' clocks are stopped
// (Stats.Ahead), and virtual time stops for good if the mutex holder waits for a timer. With simrun test, time advances
// in both cases. See also Config.OwnProcess.
//
// # What is checked
//
// Every run checks the brokers' invariants, progress after the faults, and that replicas converge. Rules L1, L3 and L7
// detect lost and replaced records from your clients. Checking duplicates and order is up to your test, as in
// tests/e2e/bubble. Package acked reads acknowledged records back. It doesn't excuse allowed losses, so it also shows what
// acks=1 or unbounded mode lost.
//
// # How it works
//
// One goroutine, the driver, owns the simulated world. In a loop, it sleeps in bubble time until an event can reach a
// client, advances the world to that instant, delivers data to the clients one event at a time, waits until every
// goroutine in the bubble is blocked, and collects what they wrote. Bubble time and world time are the same clock with
// a fixed offset. The driver needn't wake for events between brokers, because data takes at least a link's minimum
// latency to reach a client.
//
// # Invariants
//
//   - only the driver accesses the world; clients pass their requests through a mailbox
//   - the world is never ahead of bubble time, so a write takes effect at the instant at which it was made
//   - operations of several goroutines at one instant are processed in a fixed order
//   - data enters the simulated network as complete Kafka frames, no matter how it was written
//   - no code here holds a mutex for longer than it takes to copy bytes
//   - a killed process has no further effect: none on the network, and with the patched runtime none at all
//
// Not here: the runtime that makes the client's own goroutines deterministic (sim/detruntime; this package enables
// it if present), real sockets, how a cluster is built and checked (sim/cluster), code for a particular client
// (sim/bubble/acked).
package bubble
