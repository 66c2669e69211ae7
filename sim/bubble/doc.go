// Package bubble runs a simulated cluster inside a testing/synctest bubble. A user's
// own Kafka client connects to the simulated brokers through a net.Conn, in virtual
// time, while faults kill brokers and break links. The client (franz-go, sarama or
// kafka-go, for example) needs no changes and may use goroutines. It may use TLS
// (see [Cluster.TLSConfig]), which ends in this package: the simulated network carries plain frames.
//
// One goroutine, the driver, owns the world. It repeats these steps: sleep in bubble
// time until an event can reach a client; advance the world to that instant; deliver
// the received data to the clients, one event at a time; wait until every goroutine of
// the bubble is blocked; take the data that they wrote. Bubble time and world time are
// one clock with a fixed offset. The driver need not wake for each event between brokers,
// because data takes at least the minimum latency of a link to reach a client.
//
// A Service runs the user's program on machines of its own. Faults kill, pause and restart its
// processes as they do with brokers. Most tests use this package through simtest.Live
// (docs/guide/go-tests.md). example_test.go has a test that uses it directly.
//
// # Plans and faults
//
// Draw generates a plan without clients. If a plan has clients, its topics are reserved
// for them, and you create your own topics. The seed also chooses broker configs;
// plan.Settings = nil gives them Kafka's defaults. The faults of the plan happen at their
// times. Kill, Start and Strike inject further ones, and Heal ends all.
//
// Your client runs on the node "app", so "cut app | n1 for 10s" cuts it off from a broker.
// "kill app" breaks the connections of that node, but its goroutines continue.
//
// # Connections
//
// Cluster.DialContext fits kgo.Dialer and kafka-go's DialFunc; sarama takes Cluster.Dial as
// a proxy. Addresses are those that the brokers advertise, such as n1:9092. A killed broker
// gives ECONNRESET, a broker that is down ECONNREFUSED, a clean shutdown EOF, and a network
// partition a timeout. Deadlines are exact. A write blocks while the broker does not read,
// and a client that does not read blocks the broker's sends. Data that is not a Kafka frame
// breaks the connection. CloseWrite works between client nodes, but not towards brokers.
//
// With simrun test, clients in Run and Open need no dialler. net.Dial, net.Listen and the
// lookups of package net use the machine of the calling goroutine: that of its service, or
// the first client node. Hosts that the simulation does not have stay real.
//
// # The end of a run
//
// Close all clients before the function returns, and create channels and tickers inside
// it. If a rule is violated during the run, Cluster.Context ends. With franz-go, set
// kgo.AllowIdempotentProduceCancellation, so that a producer ends with this context.
// Without it the process ends two virtual minutes later and names the rule.
//
// The process ends and prints all stacks after Config.Limit of virtual time, or when
// virtual time stands still for Config.Patience. That happens if a goroutine computes
// without end, uses a real socket, or waits for a channel or ticker that was made outside
// the bubble. Clients that use librdkafka (cgo) end the process at once; Cluster.Program runs them.
//
// testing/synctest does not count a goroutine that waits for a sync.Mutex as blocked, and
// clients hold mutexes during requests. With plain go test, the driver then delivers the
// response while the clients' clocks stand still (Stats.Ahead). If the owner of the mutex
// waits for a timer, virtual time stops. With simrun test, time passes in both cases; see
// also Config.OwnProcess.
//
// # What is checked
//
// The checkers of every run watch the engine, progress after the faults, and the equality
// of replicas. The rules L1, L3 and L7 find lost and replaced records of your clients.
// Duplicates and order are left to your test, as in storm_test.go. Package acked reads
// acknowledged records back. It does not know the allowed losses, so it also shows what
// acks=1 or unbounded mode has cost.
//
// # Invariants
//
//   - only the driver accesses the world; clients pass their requests through a box
//   - the world is never ahead of bubble time, so a write takes effect at the instant
//     at which it was made
//   - operations of several goroutines at one instant are processed in a fixed order
//   - data enters the simulated network as complete Kafka frames, no matter how it
//     was written
//   - no code here holds a mutex for longer than it takes to copy bytes
//   - a killed process has no further effect: none on the network, and with the patched runtime none at all
//
// Not here: the runtime that makes the client's own goroutines deterministic
// (internal/detruntime; this package switches it on if it is there), real sockets, how a
// cluster is built and checked (sim/cluster), code for a particular client
// (sim/bubble/acked).
package bubble
