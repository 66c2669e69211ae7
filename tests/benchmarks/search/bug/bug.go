// Package bug (internal) describes one entry of the search benchmark.
package bug

import "trial/sim/simtest"

// Bug is a Go test that fails for a bug in a service or a setting, and passes with the fix.
type Bug struct {
	Name    string // in lower case, with hyphens
	Source  string // the public report or the example that it follows
	Ordered bool   // it needs two or three faults in a certain order
	// Witness lists faults that show the bug, in the syntax of SIM_SHRUNK. The search never gets them.
	Witness string
	Test    func(fixed bool) (simtest.Config, func(*simtest.Cluster))
}
