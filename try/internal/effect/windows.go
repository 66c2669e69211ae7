package effect

import (
	"slices"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// Windows returns those of a run whose rounds have passed. See promise.Exposure for the lines.
func (t *Tracker) Windows(newLines map[string][]promise.Printed) (all service.Windows) {
	if at, _ := t.w.Injector.Sudden(); at > 0 {
		return service.Windows{KilledAt: clock.Duration(at)}
	}
	run, mortal := t.Observe(), t.mortal()
	exposure := promise.Exposure{NewLines: newLines, At: func(machine string, at time.Duration) (time.Duration, bool) {
		since, ok := t.w.Injector.Exposed(at)
		round := run.RoundAt(at)
		return max(since, t.w.Began(round)), ok && round > 0 && mortal[machine]
	}}
	exposure.MayHold = t.w.Spec.Setting(false).Has(service.Network)
	for _, f := range xslices.Filter(t.Flows, func(f *Flow) bool { return !f.ExceptsCrashes() && !t.w.IsCluster(f.On) }) {
		all.Join(t.observeFlow(f).Compare().CrashWindows(exposure))
		for _, side := range f.sides {
			all.Join(t.observeSide(side, false).Compare().CrashWindows(exposure))
		}
	}
	for i, w := range all.Longest {
		w.Round = run.RoundAt(time.Duration(w.At))
		all.Longest[i] = w.Since(clock.Duration(t.w.Began(w.Round)))
	}
	if t.w.Spec.Promised(spec.ResultKinds...) {
		all.Count.Untimed = append(all.Count.Untimed, "the whole result")
	}
	return all
}

// mortal returns the machines that generated faults may kill, with the replicas that a round has added.
func (t *Tracker) mortal() map[string]bool {
	s, is := t.w.Spec.Setting(false), map[string]bool{}
	for _, m := range t.w.Machines {
		is[m.Name()] = slices.Contains(slices.Concat(s.Machines, s.Dependencies), m.Service.Names[0])
	}
	return is
}
