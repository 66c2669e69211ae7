// Package runner puts programs in any language on trial. It is the executor and the observer of the search in simrun try.
//
// A run is one life of the cluster. It begins with some records and no fault. Then come its rounds: records and a few faults, the
// end of all faults, and a check. Each situation is one round in a run of its own, which starts from a copy of the programs.
// Random rounds share a run. A failure is shrunk from its round.
//
// In virtual time the result depends on neither the number of processors nor their load.
//
// Not here: the order of runs (sim/service/search), the description (spec), the parts of a run (world, load, effect, result),
// reports (report), flags (try/command).
package runner
