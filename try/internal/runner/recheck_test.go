package runner

import (
	"testing"

	"trial/faults"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/try/internal/ruling"
)

func TestARecheckKeepsTheAgentsOnlyForAFaultAtALine(t *testing.T) {
	var o outcome
	o.Code = linux.Coverage{"app": nil}
	if got := new(trial).removableAids(&o).flags(); got != "--no-shortcuts --code off" {
		t.Error(got)
	}
	o.Schedule = service.Schedule{{{Request: faults.RequestFault{Kind: faults.LineReached}}}}
	if got := new(trial).removableAids(&o); got != shortcuts {
		t.Error(got.flags())
	}
}

func TestARerunThatMissedACrashWindowIsNoReasonForDoubt(t *testing.T) {
	for kill, missed := range map[faults.Action]bool{service.SuddenKill: true, faults.Kill: false} {
		var failed outcome
		failed.Failure, failed.Schedule = &ruling.Failure{}, service.Schedule{{{Action: kill}}}
		if missedWindow(&failed, &outcome{}) != missed {
			t.Errorf("after a %s: want %v", kill, missed)
		}
	}
}
