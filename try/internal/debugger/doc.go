// Package debugger connects a debugger on the user's computer with one process of a run in virtual time.
//
// The process gets the debugging agent of its runtime through a variable: JDWP, Node's inspector, or debugpy. A Session passes the
// messages between a port of loopback and that agent, outside the simulated network. It reads them on their way, and so knows
// whether a thread is suspended. As long as one is, only the machine of the process runs, and virtual time stands still.
//
// Not here: the choice of the run, and the comparison of its failure (package try).
package debugger
