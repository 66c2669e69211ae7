// Package operations checks the guarantee linearizable. Clients print a JSON line when they call an operation, and another when it
// returns, as in a Jepsen history:
//
//	{"process":1,"type":"invoke","f":"cas","key":"x","value":[3,4]}
//	{"process":1,"type":"ok","f":"cas","key":"x","value":[3,4]}
//
// The lines of all programs form one history, in the order in which they were printed. Package sim/linear checks it.
//
// # Invariants
//
//   - a round counts as checked only if the search has finished, and a read and a write have succeeded after its faults
//   - a line that looks like an operation is either in the history or ends the run with an error; a missing result is a gap
//   - each result that a failure calls possible has been checked against the history up to that operation
//
// Not here: the faults of a cluster (sim/service), guarantees about records and rows (try/internal/effect).
package operations
