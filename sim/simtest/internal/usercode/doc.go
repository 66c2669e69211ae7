// Package usercode finds the user's code in stacks and source files, so that a report names a line of the test or of a service, and
// not one of a library or of Trial.
//
// Not here: parsing Go's stack dumps (internal/text/traceback), and what a stack means for a run (sim/simtest/internal/child, sim/simtest).
package usercode
