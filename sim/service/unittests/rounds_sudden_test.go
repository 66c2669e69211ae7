package unittests_test

import (
	"testing"

	"trial/faults"
	"trial/sim/cluster/run"
	"trial/sim/service/rounds"
)

// A Go test has the faults of its seed beside a sudden kill.
func TestAnInjectorIgnoresTheMissedMomentOfAnotherFault(t *testing.T) {
	f, _ := faults.ParseFault("1s kill app-1 after commit for 1s")
	f.Request.Missed = true
	var j rounds.Injector
	j.Struck(run.Struck{Fault: f, Nodes: []string{"app-1"}, Skipped: "its process is down already"})
	hold, _ := faults.ParseFault("1s hold vote-answer from n1 for 1s")
	j.StruckSuddenly(run.Struck{Fault: hold, Nodes: []string{"n1"}})
	if len(j.All()) > 0 || j.Deviation() != "" {
		t.Errorf("%+v", j.All())
	}
}
