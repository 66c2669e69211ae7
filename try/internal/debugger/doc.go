// Package debugger connects a debugger on the user's computer with one process of a run in virtual time.
//
// The process gets the debugging agent of its runtime through a variable: JDWP, Node's inspector, or debugpy. A Session passes the
// messages between a port of loopback and that agent, outside the simulated network. It reads them on their way, and so knows
// whether a thread is suspended. As long as one is, only the machine of the process runs, and virtual time stands still.
//
// # What the user sees
//
//   - Time passes only while a step or an expression waits, for example for a commit. An expression gets at most three
//     seconds.
//   - After a restart, the run waits for the debugger again. Enter continues without one, and without a terminal the
//     run continues after a minute. Detaching lets the run finish.
//   - Trial debugs the process that last uses the network, even behind a script or npm.
//   - Code is instrumented only if a fault targets a line. A step may then enter the calls that Trial added.
//   - For a Python image, localRoot and remoteRoot go below pathMappings.
//   - A test without TRIAL_REPLAY first finds and shrinks its failure. The test's own timeout doesn't end the session,
//     but node --test-timeout and build tool timeouts do.
//
// Not here: the choice of the run, and the comparison of its failure (package try).
package debugger
