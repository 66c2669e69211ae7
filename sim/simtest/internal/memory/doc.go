// Package memory examines the memory that the simulated processes of a run share: package variables, and the objects that the
// functions of services have captured. It needs the deterministic runtime, and a process that has started with Setting. Such a run is
// slower, so only a suspicion leads to one.
//
// # Invariants
//
//   - it takes no random number of the bubble and no virtual time, so the run stays the same until it restores or erases memory
//   - it neither follows nor changes the objects of the simulator, of the runtime and of package testing
//
// Not here: which runs are examined, and their verdict (sim/simtest/internal/sharedmem, sim/simtest/internal/driver).
package memory

// Setting is the entry of GODEBUG with which the runtime knows the code that has made each object.
const Setting = "memprofilerate=1"
