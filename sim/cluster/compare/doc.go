// Package compare (internal) finds what differs between the runs of one plan on two engines, for simrun compare.
//
// Both runs are read in the same way: from the committed changes of the metadata log, and from the faults. For each
// partition of the plan's topics, the engines must agree on:
//
//   - its elections: who became leader, and whether from the ISR, from the ELR or uncleanly;
//   - its states (leader, replicas, ISR and ELR): each must occur on the other engine at about the same time;
//   - the length of each period without a running leader;
//   - whether acknowledged records were at risk.
//
// Groups and transactions are read from the responses that clients get, and from their history. The engines must agree on:
//
//   - each generation that lasts: its number, its members, how many partitions each has, and about when it begins;
//   - which members lose their partitions, the length of each period without an owner, and the final offsets;
//   - how often each transactional id is fenced, and what read_committed sees of its commits and aborts.
//
// The tolerances follow from the plan's heartbeat intervals and timeouts; see newTolerance. They cover the phases of
// timers, but not a race between two faults, nor a random replica placement. The scenario "comparable" avoids both.
//
// # Invariants
//
//   - watching a run does not change it
//   - the differences depend only on the plan and on two values of Observed, so a recorded run will do
//
// Not here: responses to single requests (sim/brokers/oracle), and the generation of plans (sim/cluster/scenario).
package compare
