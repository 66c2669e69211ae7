// Package try puts programs in any language on trial: it runs replicas of them beside a simulated cluster, sends records,
// injects faults, and checks promises. It is the work of simrun try.
//
// A run is one life of the cluster. It begins with some records and no fault. Then come rounds: records and a few faults, the end
// of all faults, and a check. A start of a JVM costs more than a round, so one run has many. A failure is shrunk from its round.
//
// # Invariants
//
//   - in virtual time the result depends on neither the number of processors nor their load
//   - a record counts as lost only when nothing has moved for longer than all timeouts that the clients have announced
//   - generated faults never let Kafka lose an acknowledged record of a topic with three replicas
//
// Not here: machines and their network (sim/program), promises and stories (sim/promise), flags (cmd/simrun).
package try
