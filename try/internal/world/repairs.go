package world

import (
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service/rounds"
)

// exits returns those of the services on trial, without secrets. Before the first record, a program may exit until its dependencies
// are up.
func (w *World) exits() (list []exits.Exit) {
	for _, e := range w.Programs.Endings {
		if e.Defect || e.Race || len(w.begins) > 0 && e.At >= w.begins[0] {
			e.Message, e.LastWords = w.Spec.Hide(e.Message), xslices.Map(e.LastWords, w.Spec.Hide)
			machines := xslices.Filter(w.Machines, func(m *linux.Machine) bool { return m.Service.Name == e.Service })
			j := rounds.ExitJudge{Stage: w.Stage, Tap: w.Witness.Tap, Faults: w.faultLog, Machines: xslices.Map(machines, (*linux.Machine).Name),
				AllowsCrashLoops: w.Spec.AllowsCrashLoops}
			list = append(list, j.Judge(e))
		}
	}
	return list
}

// Reprieve leaves out the kill for one of Outcome.Overdue, and makes a detour there.
type Reprieve struct {
	Index int
	Take  func(exits.Stop)
}

// noteOverdue adds to Outcome.Overdue. It reports whether that stop has the reprieve.
func (w *World) noteOverdue(m *linux.Machine, grace time.Duration) bool {
	if m.Service.Dependency || m.IgnoresStop() {
		return false
	}
	stop, index := exits.Stop{Began: w.Now() - grace, Service: m.Service.Name, Machine: m.Name()}, len(w.outcome.Overdue)
	w.outcome.Overdue = append(w.outcome.Overdue, stop)
	if w.Reprieve == nil || w.Reprieve.Index != index {
		return false
	}
	w.Injector.Quiet()
	w.Detour = &Detour{At: w.Now() + Tick, Take: func(*World) { w.Reprieve.Take(stop) }}
	return true
}
