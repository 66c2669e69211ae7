package program

import (
	"fmt"
	"slices"
	"time"
)

// Strategy says how a rollout replaces the machines of a service. The zero value replaces one after the other.
type Strategy struct {
	// Recreate stops all machines before it starts any.
	Recreate bool
	// MaxSurge is the number of further machines during a rollout, and MaxUnavailable how many fewer than the replicas may be
	// available. A service with volumes and a dependency get no further machines.
	MaxSurge, MaxUnavailable int
	// MinReady is how long a new machine must be ready before the rollout continues.
	MinReady time.Duration
	// LastFirst replaces the machines in the order of a StatefulSet. With OrderedStart, the first start of a machine waits until
	// the one before it is ready.
	LastFirst, OrderedStart bool
}

// Rollout replaces machines of one service, or runs a job again. A machine keeps its name and its volumes.
type Rollout struct {
	Machines []*Machine
	Previous bool // they get Service.Previous
	// AtOnce replaces them as Recreate does, and without a pause after it.
	AtOnce bool
}

// rollout is a Rollout that has not ended.
type rollout struct {
	Rollout
	s                     *Service
	begun, cancelled      bool
	left, replaced, surge []*Machine
}

const (
	rollEvery = 500 * time.Millisecond
	// leastMinReady stands for the time in which a real cluster schedules the next pod and pulls its image.
	leastMinReady = 5 * time.Second
)

// Roll begins rollouts, one after the other. They wait for earlier ones to the same release, and cancel those to the other.
func (w *World) Roll(list ...Rollout) {
	idle := len(w.rollouts) == 0
	for _, x := range list {
		for _, r := range w.rollouts {
			r.cancelled = r.cancelled || r.Previous != x.Previous
		}
		w.rollouts = append(w.rollouts, &rollout{Rollout: x, s: x.Machines[0].Service})
	}
	w.rolledAt = w.Now()
	if idle {
		w.later(w.roll)
	}
}

// Rolling returns the machine that a rollout waits for, or nil if there is no rollout. It also returns when the latest step was.
func (w *World) Rolling() (*Machine, time.Duration) {
	if len(w.rollouts) == 0 {
		return nil, w.rolledAt
	}
	r := w.rollouts[0]
	all := slices.Concat(r.surge, r.replaced, r.Machines)
	return all[max(slices.IndexFunc(all, r.awaits), 0)], w.rolledAt
}

func (w *World) roll() {
	for len(w.rollouts) > 0 {
		ended := w.rollouts[0].advance(w)
		if !ended {
			w.At(w.Now()+rollEvery, w.roll)
			return
		}
		w.rollouts, w.rolledAt = w.rollouts[1:], w.Now()
	}
}

// advance takes the steps that are possible now. It reports whether the rollout has ended.
func (r *rollout) advance(w *World) bool {
	if !r.begun && !r.cancelled {
		r.begin(w)
	}
	stopping := func(m *Machine) bool { return m.replacing && w.live.Stage().Up(m.name) }
	if !r.recreates() || !slices.ContainsFunc(r.replaced, stopping) {
		for _, m := range r.replaced {
			if m.replacing && !stopping(m) {
				m.stopAsked, w.rolledAt = false, w.Now()
				w.live.StartGuest(m.index)
			}
		}
	}
	switch {
	case r.cancelled:
		return !slices.ContainsFunc(r.replaced, func(m *Machine) bool { return m.replacing }) && r.removeSurge(w)
	case len(r.left) == 0:
		return !slices.ContainsFunc(r.replaced, r.awaits) && r.removeSurge(w)
	}
	for range min(r.room(), len(r.left)) {
		r.replace(w, r.left[0])
		r.left = r.left[1:]
	}
	return false
}

func (r *rollout) recreates() bool { return r.AtOnce || r.s.Strategy.Recreate || r.s.Job }

func (r *rollout) begin(w *World) {
	s := r.s
	r.begun = true
	s.Job = s.Job || r.Machines[0].done && r.Machines[0].ready // it has completed
	r.left = slices.DeleteFunc(slices.Clone(r.Machines), func(m *Machine) bool { return m.removed || s.Previous != nil && m.nextPrevious == r.Previous })
	if s.Strategy.LastFirst {
		slices.Reverse(r.left)
	}
	if len(r.Machines) < len(s.machines) {
		return
	}
	s.onPrevious = r.Previous && s.Previous != nil
	if r.recreates() || len(s.Volumes) > 0 || s.Dependency {
		return
	}
	for range min(s.Strategy.MaxSurge, len(r.left)) {
		m, err := w.AddMachine(s, s.NextName())
		if err != nil {
			w.fail(fmt.Errorf("the rollout of %s cannot add a machine: %w", s.Name, err))
			return
		}
		r.surge = append(r.surge, m)
		if w.OnSurge != nil {
			w.OnSurge(m)
		}
	}
}

// awaits reports whether a new machine does not count as available yet.
func (r *rollout) awaits(m *Machine) bool {
	switch {
	case m.replacing:
		return true
	case r.s.Job || m.done:
		return !m.ready
	case r.AtOnce:
		return !m.Available()
	}
	return !m.Available() || m.w.Now() < m.ReadyAt+max(r.s.Strategy.MinReady, leastMinReady)
}

// room returns how many more machines may stop now.
func (r *rollout) room() int {
	if r.recreates() {
		return len(r.left)
	}
	n := max(r.s.Strategy.MaxUnavailable+len(r.surge), 1)
	for _, m := range slices.Concat(r.surge, r.replaced) {
		if r.awaits(m) {
			n--
		}
	}
	return n
}

// replace stops a machine. A later step starts it with the other release.
func (r *rollout) replace(w *World, m *Machine) {
	r.replaced, w.rolledAt = append(r.replaced, m), w.Now()
	m.requestStop()
	m.replacing, m.nextPrevious = true, r.Previous && r.s.Previous != nil
	m.ready, m.done = m.ready && !m.done, false
	m.backOff.Reset()
}

func (m *Machine) requestStop() {
	if stage := m.w.live.Stage(); stage.Up(m.name) {
		m.stopAsked = true
		m.w.fail(stage.Stop(m.name))
	}
}

// removeSurge stops the further machines for good. It reports whether they have ended.
func (r *rollout) removeSurge(w *World) bool {
	for _, m := range r.surge {
		if !m.removed {
			m.removed, m.done, m.ready, w.rolledAt = true, true, true, w.Now()
			r.s.machines = slices.DeleteFunc(slices.Clone(r.s.machines), func(x *Machine) bool { return x == m })
			m.requestStop()
		}
	}
	return !slices.ContainsFunc(r.surge, (*Machine).Running)
}

// awaitsTurn reports whether the first start of a machine waits for the machine before it.
func (m *Machine) awaitsTurn() bool {
	s := m.Service
	return s.Strategy.OrderedStart && m.Starts == 0 && m.Replica > 1 && !s.machines[m.Replica-2].ready
}
