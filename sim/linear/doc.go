// Package linear records what the clients of a system observe, and checks with porcupine that this history is linearizable: each
// operation must appear to take effect at one instant between its call and its return.
//
//	history := linear.NewKV()        // one per run, shared by all clients
//	op := history.Get(host, "color") // before the client sends the request
//	op.Return("red")                 // when the response arrives
//
// In a simulation, put the history into trialrun.Cast.History. In a test of package simtest, the client is a Cluster.Caller, and
// Cluster.Linearizable checks the history. Elsewhere, call its Check method. [Register], [KV] and [Log] have
// built-in models; [New] takes your own [Model].
//
// An operation that never returns, because of a timeout or a crash, has an unknown outcome. It may take effect once, at any time
// after its call, or never. Write a different value each time: that makes more bugs visible, and the search faster.
//
// # Invariants
//
//   - Check returns nil only after it has found a linearization of every key; an unfinished search or an empty history is an error
//   - the result and its text depend only on the history, never on time or the machine
//   - the operations that a failure lists conflict whatever all others did, unless it counts earlier ones
//
// Not here: the checkers for Kafka (checks), and running a system (sim/trialrun, sim/trialtest).
package linear
