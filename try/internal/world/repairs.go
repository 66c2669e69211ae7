package world

import (
	"time"

	"trial/internal/program"
	"trial/internal/service/blame"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/xslices"
)

// exits returns those of the services on trial, without secrets. Before the first record, a program may exit until its dependencies
// are up.
func (w *World) exits() (list []exits.Exit) {
	for _, e := range w.Programs.Endings {
		if e.Defect || e.Race || len(w.begins) > 0 && e.At >= w.begins[0] {
			e.Message, e.LastWords = w.Spec.Hide(e.Message), xslices.Map(e.LastWords, w.Spec.Hide)
			machines := xslices.Filter(w.Machines, func(m *program.Machine) bool { return m.Service.Name == e.Service })
			j := rounds.ExitJudge{Stage: w.Stage, Tap: w.Witness.Tap, Faults: w.faultLog, Machines: xslices.Map(machines, (*program.Machine).Name)}
			if e = j.Judge(e); w.Spec.AllowsCrashLoops {
				e.Calm = 0
			}
			list = append(list, e)
		}
	}
	return list
}

// Disturbances returns the faults and the exits so far.
func (w *World) Disturbances() rounds.Disturbances {
	d := rounds.Disturbances{Faults: w.faultLog}
	for _, m := range w.Machines {
		if len(w.begins) > 0 {
			exits := xslices.Map(m.Exits, func(e program.Exit) time.Duration { return e.At })
			d.Exits = append(d.Exits, xslices.Filter(exits, func(at time.Duration) bool { return at >= w.begins[0] })...)
		}
	}
	return d
}

// Audit returns the audit of the commits of the services under test.
func (w *World) Audit() rounds.Audit {
	tested := xslices.Filter(w.Machines, func(m *program.Machine) bool { return !m.Service.Dependency })
	return rounds.Audit{
		Audit: promise.Audit{Witness: w.Witness, Machines: xslices.Map(tested, (*program.Machine).Name), Disturbances: func() promise.Disturbances { return w.Disturbances() }},
		CommitLine: func(machine string, by time.Duration) string {
			return blame.LastCommit(w.Programs.CodeEvents(), machine, by)
		},
	}
}

// Reprieve leaves out the kill for one of Outcome.Overdue, and makes a detour there.
type Reprieve struct {
	Index int
	Take  func(exits.Stop)
}

// noteOverdue adds to Outcome.Overdue. It reports whether that stop has the reprieve.
func (w *World) noteOverdue(m *program.Machine, grace time.Duration) bool {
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
