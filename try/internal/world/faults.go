package world

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/verdict"
)

// SkippedFault is a fault of a run that has not happened, or not as it is written.
type SkippedFault struct {
	Seed  uint64 `json:"seed"`
	Round int    `json:"round"`
	Fault string `json:"fault"`
	Why   string `json:"why"`
	// Happened says that it has happened in another way, as without its moment or on only some of its targets.
	Happened bool `json:"happened"`
	Given    bool `json:"given"` // and not generated
}

func (s SkippedFault) String() string {
	what := "was not injected"
	if s.Happened {
		what = "was injected differently"
	}
	return fmt.Sprintf("fault '%s' in round %d %s: %s", s.Fault, s.Round, what, s.Why)
}

// SkippedFaults returns the faults that have not happened as they are written. If the run is not complete, those that still wait do not count.
func (w *World) SkippedFaults(complete bool) (list []SkippedFault) {
	for _, in := range w.Injector.All() {
		if why := in.Reason(complete); why != "" {
			list = append(list, SkippedFault{w.Seed, in.Place.Round, service.WithTime(in.Fault), why, in.Happened(), w.Spec.Schedule != nil})
		}
	}
	return list
}

// changed gives a power failure its effect on the files of a machine.
func (w *World) changed(e checks.FaultEvent) {
	if w.Programs != nil {
		w.Programs.Stir()
	}
	if e.Kind == checks.PowerFail {
		if m := w.Machine(w.Stage.NodeName(engine.NodeID(e.Node))); m != nil {
			m.PowerFailed()
		}
	}
}

// InjectedCrash is a kill or a power failure of one machine.
type InjectedCrash struct {
	Machine string
	At      time.Duration
	// LostData says that it discarded unsynced changes. A fault at an fsync or a rename doesn't count: it is aimed at a write in progress.
	LostData bool
}

// InjectedCrashes returns those that have happened.
func (w *World) InjectedCrashes() (all []InjectedCrash) {
	for _, in := range xslices.Filter(w.Injector.All(), func(in *rounds.Injection) bool { return in.Action == faults.Kill || in.Action == faults.Power }) {
		isAimed := in.Request.Kind == faults.SyncRequest || in.Request.Kind == faults.Renamed
		for _, hit := range in.Hits {
			for _, m := range xslices.Filter(w.Machines, func(m *linux.Machine) bool { return hit.Ends(m.Name()) }) {
				discarded := slices.ContainsFunc(m.PowerLosses, func(l linux.PowerLoss) bool { return l.At == hit.Time() })
				all = append(all, InjectedCrash{m.Name(), hit.Time(), !isAimed && discarded})
			}
		}
	}
	return all
}

// AddReplica gives a service another machine.
func (w *World) AddReplica(s *linux.Service) {
	m, err := w.Programs.AddMachine(s, s.NextName())
	if err != nil {
		w.Invalid(err)
		return
	}
	w.Machines = append(w.Machines, m)
}

// Invalid ends the run, because a given fault cannot happen.
func (w *World) Invalid(err error) {
	if !w.Over() {
		w.outcome.Err = w.Spec.FaultsPlace.Errorf("%v", err)
	}
}

func (w *World) faultEnded(hit promise.Fault) {
	if f := xslices.Find(w.outcome.Faults, func(f *promise.Fault) bool { return f.Is(hit) }); f != nil {
		f.Ended = hit.Ended
	}
}

// Faults returns those that have happened.
func (w *World) Faults() promise.Faults { return w.outcome.Faults }

// AddFault notes a fault that has hit some nodes.
func (w *World) AddFault(f faults.Fault, nodes []string) {
	w.Programs.Stir()
	w.outcome.Faults.Add(f.At, 0, f, nodes)
	w.faultLog.Add(time.Duration(f.At), f, nodes)
	w.classify(f, cmp.Or(nodes...))
}

func (w *World) classify(f faults.Fault, node string) {
	setting := w.Spec.Setting(false)
	f.Left = []faults.Target{{Node: node}}
	w.lastRoundWith[setting.KindOf(f)], w.lastRoundWith[string(setting.FamilyOf(f))] = w.Round(), w.Round()
}

// overdue notes the kill that ends a clean stop after the grace period. It is a crash.
func (w *World) overdue(m *linux.Machine, grace time.Duration) (runsOn bool) {
	runsOn = w.noteOverdue(m, grace)
	s := m.Service
	kill := faults.Fault{Action: faults.Kill, Detail: fmt.Sprintf("%s, because it did not exit within its grace period of %v", m.Name(), grace)}
	words := fmt.Sprintf("%s is killed, because it did not exit within its grace period of %v", m.Name(), grace)
	w.outcome.Faults = append(w.outcome.Faults, promise.Fault{At: clock.Instant(w.Now()), Spec: kill, Nodes: []string{m.Name()}, Words: words, Implied: true})
	w.note(verdict.Detailf("grace-period-exceeded", "%s took over %v to stop after %s, so Trial killed it", s.Name, grace, s.StopSignal.Name))
	w.classify(faults.Fault{Action: faults.Kill}, m.Name())
	return runsOn
}

// refused tells the stories which machine a refusal has hit, because the fault names only the server.
func (w *World) refused(x linux.Refused) {
	text := fmt.Sprintf("%q of %s at %s with %s", w.Spec.Hide(x.Request), x.Client, x.Server, x.Error)
	words := fmt.Sprintf("%s answers %s's request %q with the error %s", x.Server, x.Client, w.Spec.Hide(x.Request), x.Error)
	if x.Fault.Class == service.CallAnswer {
		text, words = text+", after it took effect", words+", after it took effect"
	}
	w.Refused = append(w.Refused, x)
	w.outcome.Faults = append(w.outcome.Faults, promise.Fault{
		At: w.Stage.Now(), Spec: faults.Fault{Action: faults.Refuse, Detail: text}, Nodes: []string{x.Client, x.Server}, Words: words, Implied: true,
	})
}
