package runner

import (
	"testing"

	"trial/faults"
	"trial/internal/program"
	"trial/internal/service"
)

func TestARecheckKeepsTheAgentsOnlyForAFaultAtALine(t *testing.T) {
	var o outcome
	o.Code = program.Coverage{"app": nil}
	if got := new(trial).removableAids(&o).flags(); got != "--no-shortcuts --code off" {
		t.Error(got)
	}
	o.Schedule = service.Schedule{{{Request: faults.RequestFault{Kind: faults.LineReached}}}}
	if got := new(trial).removableAids(&o); got != shortcuts {
		t.Error(got.flags())
	}
}
