package testrun

import (
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/sim/report/explain"
	"trial/sim/service/goprogram"
	"trial/sim/service/promise"
	"trial/sim/service/text"
	"trial/sim/simtest/internal/testconfig"
)

// script records the calls of the test function.
type script struct {
	Calls []methodCall
	Count int // faults of the function so far
	Story promise.Faults
	Steps promise.FaultSteps // of the compound faults in story
	Tally Tally
	// Repeated are the faults of later fault phases, as lines of a plan.
	Repeated []string
	// Suspects are the faults that the first failure names.
	Suspects promise.Faults
	// Instances are those that each K of "service K" has meant.
	Instances map[string][]string

	Sizes []Size // chosen so far

	Unbuilt *goprogram.Request // see NoteBuild
}

// methodCall is a call of the function or of a service, for the comparison of two runs.
type methodCall struct {
	at   clock.Instant
	text string
}

func (m methodCall) String() string { return m.at.String() + " " + m.text }

// faultList returns one line for each fault, in the order of the run. A compound fault gets one line for each step.
func (s *script) faultList(list promise.Faults) string {
	return strings.TrimPrefix(promise.Steps(s.faultSteps(list)), "\n") + "\n"
}

func (s *script) faultSteps(list promise.Faults) (steps []explain.Step) {
	for _, f := range list {
		for _, x := range text.FaultSteps(s.Steps, f) {
			steps = append(steps, explain.Step{At: x.At, Text: x.Text})
		}
	}
	return steps
}

// ByName returns the faults of a run with names for their numbers. A number that has meant several instances stays, so the run
// remains the same.
func (s *script) ByName(list faults.Schedule) faults.Schedule {
	return testconfig.Retarget(list, func(t faults.Target) faults.Target {
		if names := s.Instances[t.Of]; t.Node == faults.Service && len(names) == 1 && testconfig.MayBeInstance(names[0]) {
			t.Of = names[0]
		}
		return t
	})
}
