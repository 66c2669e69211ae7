// Package promise checks what a service promises: that each record has an effect once, at least once, at most once,
// in order or in time, and that the service comes to rest after the faults. A broken promise is a Failure, with the story
// of its record and the identity of its Mistake. sim/simtest and simrun try both use it.
//
// # Invariants
//
//   - a story has only what frames, statements, facts of the brokers, faults and the output of programs show
//   - its events are in the order of the run, and nothing edits its printed text
//   - a cause is printed only if the timeline has the events that prove it (proof.go); advice needs a premise that the run proves
//   - codes and wording are only displayed: what a report withdraws, Mistake keeps, so that stored baselines still match
//   - a record with an unknown outcome may have an effect or none
//   - so may a record that a share group has archived because of faults
//
// Not here: how services run (sim/bubble, internal/program), how long a check waits, the rules of Kafka (checks).
package promise
