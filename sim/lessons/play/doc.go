// Package play (internal) runs a cluster that a person watches and controls: the live page of simrun play, in a
// browser or with WebAssembly.
//
// # Invariants
//
//   - times in commands and states are microseconds of virtual time
//   - every action of the person is a "do" line of the plan, so the saved plan replays the session
//
// Not here: the page itself (sim/page), and what the actions do (sim/cluster/run).
package play
