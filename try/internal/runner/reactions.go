package runner

import (
	"trial/clock"
	"trial/faults"
	"trial/sim/linux"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// watchReactions shows the observer of the run what the services on trial do.
func (r *run) watchReactions() {
	r.observer.IDs = spec.GeneratedID
	r.observer.HasSecret = func(text string) bool { return r.w.Programs.Hide(text) != text }
	see := func(m *linux.Machine, x service.Reaction) {
		if !m.Service.Dependency {
			x.Service, x.Machine, x.At = m.Service.Name, m.Name(), clock.Duration(r.w.Now())
			r.observer.See(x)
		}
	}
	known := map[[2]string]bool{}
	r.newLines = map[string][]promise.Printed{}
	r.w.Programs.OnCode = func(m *linux.Machine, l linux.CodeLine) {
		key := [2]string{m.Service.Name, l.Text}
		if !known[key] && r.w.Round() > 0 {
			r.newLines[m.Name()] = append(r.newLines[m.Name()], promise.Printed{At: r.w.Now(), Text: l.Text})
		}
		known[key] = true
		see(m, service.Reaction{Moment: faults.RequestFault{When: faults.Before, Kind: faults.LineReached, Text: l.Text}, Handler: l.Handler})
	}
	r.w.Programs.OnGuarded = r.guarded
	r.w.Programs.OnAct = func(m *linux.Machine, a linux.Act) {
		if m.Service.Dependency {
			return
		}
		request, ok := r.requestOf(a)
		if ok {
			r.observer.Sends(m.Service.Name, request)
		}
		if class := service.ClassOf(a.Key); class != "" || a.Key == linux.NoKey {
			see(m, service.Reaction{Moment: a.RequestFault, Node: a.Node, Class: class})
		}
	}
}

func (r *run) enterPhase(p service.Phase) { r.observer.Enter(p, clock.Duration(r.w.Now())) }

// behaviour returns what the first round has shown.
func (r *run) behaviour() service.Behaviour {
	return service.Behaviour{Reactions: r.observer.Reactions(), Ended: clock.Duration(r.w.Injector.Until - r.w.Began(1)), Outlasted: r.w.Injector.Outlasted(),
		Guards: r.observer.Guards(), Handled: r.observer.Handled()}
}
