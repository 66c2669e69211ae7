package linux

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
	// Overlaps starts a new machine while an old one terminates, also without a surge. A Deployment does not count terminating pods.
	Overlaps bool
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
	mayGrow               bool // the service can have further machines
	// standIn runs the new release in place of slow, the first machine that takes long to terminate; see overlap.
	standIn, slow *Machine
}

const (
	rollEvery = 500 * time.Millisecond
	// leastMinReady stands for the time in which a real cluster schedules the next pod and pulls its image.
	leastMinReady = 5 * time.Second
	// quickestStart is that time if the node has the image.
	quickestStart = time.Second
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
	all := slices.Concat(r.further(), r.replaced, r.Machines)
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
	r.overlap(w)
	if !r.recreates() || !slices.ContainsFunc(r.replaced, (*Machine).terminates) {
		for _, m := range r.replaced {
			hasStandIn := m == r.slow && !r.standIn.removed
			if m.replacing && !m.terminates() && !hasStandIn {
				m.stopAsked, w.rolledAt = false, w.Now()
				w.cluster.Target().Start(m.name)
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

// terminates reports whether a rollout has stopped the machine, and it has not ended yet.
func (m *Machine) terminates() bool { return m.replacing && m.w.live.Stage().Up(m.name) }

// overlap starts the stand-in. Machines keep their names, so the stand-in later gives way to the slow machine, as in a second rollout.
func (r *rollout) overlap(w *World) {
	if r.standIn != nil {
		if r.cancelled || !r.slow.terminates() && !r.awaits(r.standIn) {
			r.remove(w, r.standIn)
		}
		return
	}
	wanted := r.s.Strategy.Overlaps && r.mayGrow && len(r.surge) == 0 && !r.cancelled
	i := slices.IndexFunc(r.replaced, (*Machine).terminates)
	if !wanted || i < 0 || w.Now() < w.rolledAt+quickestStart {
		return
	}
	r.standIn = r.addMachine(w)
	if r.standIn != nil {
		r.slow, w.rolledAt = r.replaced[i], w.Now()
	}
}

// further returns the machines that the rollout has added.
func (r *rollout) further() []*Machine {
	if r.standIn != nil {
		return []*Machine{r.standIn}
	}
	return r.surge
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
	r.mayGrow = true
	for range min(s.Strategy.MaxSurge, len(r.left)) {
		m := r.addMachine(w)
		if m != nil {
			r.surge = append(r.surge, m)
		}
	}
}

// addMachine returns nil after it has failed the world.
func (r *rollout) addMachine(w *World) *Machine {
	m, err := w.AddMachine(r.s, r.s.NextName())
	if err != nil {
		w.fail(fmt.Errorf("the rollout of %s cannot add a machine: %w", r.s.Name, err))
		return nil
	}
	if w.OnSurge != nil {
		w.OnSurge(m)
	}
	return m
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
	for _, m := range r.further() {
		r.remove(w, m)
	}
	return !slices.ContainsFunc(r.further(), (*Machine).Running)
}

func (r *rollout) remove(w *World, m *Machine) {
	if !m.removed {
		m.removed, m.done, m.ready, w.rolledAt = true, true, true, w.Now()
		r.s.machines = slices.DeleteFunc(slices.Clone(r.s.machines), func(x *Machine) bool { return x == m })
		m.requestStop()
	}
}

// awaitsTurn reports whether the first start of a machine waits for the machine before it.
func (m *Machine) awaitsTurn() bool {
	s := m.Service
	return s.Strategy.OrderedStart && m.Starts == 0 && m.Replica > 1 && !s.machines[m.Replica-2].ready
}
