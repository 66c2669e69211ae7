package faults_test

import (
	"slices"
	"testing"

	"trial/clock"
	"trial/faults"
)

func (*machines) IsMachine(string) bool { return true }

// BreakVolumes lets the machine "busy" meet each fault after a second.
func (m *machines) BreakVolumes(f faults.Fault, node string, met func(clock.Instant, string)) (func() bool, string) {
	if node == "busy" {
		at := f.At.Add(clock.Second)
		m.At(at, func() { met(at, "write") })
	}
	return func() bool { return node == "busy" }, ""
}

func TestAFaultOfVolumesCountsWhenItMeetsAnOperation(t *testing.T) {
	m, in, log := applyToMachines(t, "1s fulldisk busy for 3s\n2s failrename idle for 3s\n3s failsync idle for 9s")
	m.runTo(clock.Instant(6 * clock.Second))
	in.Heal()
	m.runTo(clock.Never)
	const missed = " its volumes had no operation that this fault affects"
	want := []string{"2s fulldisk busy for 3s", "2s failrename idle for 3s" + missed, "3s failsync idle for 9s" + missed}
	if !slices.Equal(*log, want) || in.Injected() != 1 || in.Skipped() != 2 {
		t.Errorf("%q, want %q", *log, want)
	}
}

func TestASyncIsAStepOfAMachineAndAnOperationOfABroker(t *testing.T) {
	for target, isStep := range map[string]bool{"app-1": true, "service 2": true, "n": true, "n1": false, "leader of t-0": false, "n1, n2": false} {
		f, err := faults.ParseFault("1s power " + target + " after sync for 1s")
		if err != nil || (f.Request.Kind == faults.SyncRequest) != isStep || (f.File.Kind == "" && f.File.When == "") != isStep {
			t.Errorf("%s: %+v, %+v, %v", target, f.Request, f.File, err)
		}
		if isStep {
			continue
		}
		w := &fileWorld{fakeWorld: fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}}
		faults.Apply(w, faults.Schedule{f}, lossyLater{w}, func(faults.Fault, []string, string, bool) {})
		if w.run(clock.Instant(2 * clock.Second)); len(w.waits) == 0 {
			t.Errorf("%s: the fault waits for no operation: %q", target, w.calls)
		}
	}
}
