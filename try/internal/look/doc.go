// Package look shows the inside of a run: the output of a command at a moment, the stacks of a service that stands still, and
// the events at which a failure became inevitable.
//
// Not here: the runs that lead to a moment (try), and how a command gets into a machine (sim/program).
package look
