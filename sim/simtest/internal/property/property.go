// Package property connects package gen with the runs of package simtest. So simtest does not import rapid, and has no exported
// name that only gen needs.
//
// Not here: what rapid draws (sim/simtest/gen), and the run (sim/simtest).
package property

import (
	"trial/faults"
	"trial/sim/service"
)

// Case is one run of a property.
type Case struct {
	Config   any // a simtest.Config
	Function any // a simtest.Function
	Seed     uint64
	Faults   func(service.Choices) faults.Schedule
}

// Outcome is the result of a Case.
type Outcome struct {
	Failed bool
	Text   string // the report of the failure, or the line of a pass
	Faults string // the part of that report which lists the faults
	Empty  bool   // the only failure is that the run has no records
	Panic  any    // of the function or of a service; rapid ends a run with one
}

// Run runs a case. Package simtest sets it.
var Run func(Case) (Outcome, error)
