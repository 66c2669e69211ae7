package linux

import (
	"cmp"
	"os"
	"slices"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// The machines of another engine are a part of their cluster, which hosts them: they run in events of its timeline, so each caller of
// a run drives them, and nobody calls World.Run.

// Hosting is the configuration of a World that its cluster hosts.
type Hosting struct {
	Config
	// BranchAt, unless it is zero, makes the first step from then on the point of Config.Branch.
	BranchAt clock.Instant
	// OnLine gets the output and the notes of all machines, in place of World.Output.
	OnLine func(Line)
	// Protocol describes one end of a connection to a port of a broker.
	Protocol func(self, peer engine.NodeID, port uint16, dialed bool) Protocol
	// Stepped is called when the programs have done something. After an error the run must end.
	Stepped func(error)
}

// stepper is the computers of virtual time; see supervisor.Supervisor.
type stepper interface {
	Next() time.Duration
	AdvanceTo(time.Duration)
	Step() error
	SetEpoch(time.Time)
}

// host runs the programs of a hosted World.
type host struct {
	Hosting
	w      *World
	s      stepper
	lead   time.Duration // how far the time of the programs is ahead of the cluster's; see StartServices
	armed  clock.Instant // when the programs run next
	busy   bool          // the queue will be emptied before the next event
	early  []timer       // while the services start
	starts bool          // the services
	closed bool
}

type timer struct {
	at time.Duration
	f  func()
}

// Host returns a World for the brokers and the services of the cluster's engine, before any node runs. It locks the goroutine to its
// thread for good. The caller ends with Close.
func Host(live *run.Live, cfg Hosting) (w *World, err error) {
	w = newWorld(live)
	cfg.Go = func(f func()) { go f() }
	w.host = &host{Hosting: cfg, w: w, armed: clock.Never}
	w.computers, err = newVirtual(w, w.cluster.Plan.Seed, cfg.Config)
	if err != nil {
		return nil, err
	}
	w.host.s = w.computers.(stepper)
	return w, nil
}

// PlainVariables returns the environment of a hosted machine. It has no variables of the user, which would change the run.
// Without a path it has the PATH of this process.
func PlainVariables(path string) []string {
	return []string{"PATH=" + cmp.Or(path, os.Getenv("PATH")), "HOME=/tmp", "TZ=UTC", "LANG=C.UTF-8"}
}

// wake must be called before an event of the cluster changes anything for a program.
func (h *host) wake() {
	if !h.starts {
		h.s.AdvanceTo(h.w.clusterTime())
		h.arm(h.w.Now())
	}
}

func (h *host) arm(programTime time.Duration) {
	at := clock.Instant(programTime - h.lead)
	if at >= h.armed {
		return
	}
	h.armed = at
	h.w.cluster.At(at, func() {
		if h.armed == at {
			h.armed = clock.Never
			h.work(true)
		}
	})
}

// queued makes sure that new work is done before the next event.
func (h *host) queued() {
	if !h.busy {
		h.busy = true
		h.w.cluster.Soon(func() { h.work(false) })
	}
}

// work does the queued work. With step it first runs one thread up to its next system call.
func (h *host) work(step bool) {
	w := h.w
	if h.closed {
		return
	}
	h.busy = true
	h.s.AdvanceTo(w.clusterTime())
	if step && h.BranchAt != 0 && w.cluster.Now() >= h.BranchAt && w.Steady() {
		h.BranchAt = 0
		w.fail(h.Branch.Point(w.cluster.Hash()))
	}
	if step && w.err == nil {
		w.fail(h.s.Step())
	}
	h.flush()
	h.busy = false
	h.arm(h.s.Next())
	h.Stepped(w.err)
}

func (h *host) flush() {
	h.w.doQueued()
	h.w.tellDrained()
}

// StartServices adds services, and runs them until ready returns true or the limit has passed. They begin lead before the time 0
// of the cluster, and run at least until then. If they need longer, the time of the cluster passes, too. So no clock jumps.
func (w *World) StartServices(services []*Service, lead, limit time.Duration, ready func() bool) error {
	h := w.host
	h.starts, h.busy = true, true
	h.s.SetEpoch(h.Epoch.Add(-lead))
	for _, s := range services {
		w.fail(w.Add(s))
	}
	for w.err == nil && w.cluster.Violation() == nil && w.Now() < limit && !ready() {
		h.runAlone(w.Now() + probeEvery)
	}
	h.runAlone(lead)
	h.lead = lead
	w.cluster.RunUntil(max(w.cluster.Now(), clock.Instant(w.Now()-lead)))
	h.starts, h.busy = false, false
	for _, t := range h.early {
		w.At(t.at, t.f)
	}
	h.wake()
	return w.err
}

// runAlone runs the programs up to a time. Of the cluster's events it runs only those that carry their messages.
func (h *host) runAlone(until time.Duration) {
	const soon = 1000 * world.ServiceLatency // all timeouts of the network are longer
	w := h.w
	for w.err == nil && w.Now() < until {
		h.flush()
		switch at, some := w.cluster.NextAt(); {
		case some && at <= w.cluster.Now().Add(soon):
			w.cluster.Step()
		case len(h.early) > 0 && h.early[0].at <= min(h.s.Next(), until):
			h.s.AdvanceTo(h.early[0].at)
			w.later(h.early[0].f)
			h.early = h.early[1:]
		default:
			h.s.AdvanceTo(min(h.s.Next(), until))
			w.fail(h.s.Step())
		}
	}
}

// at is World.At.
func (h *host) at(at time.Duration, f func()) {
	if !h.starts {
		h.w.cluster.At(clock.Instant(at-h.lead), func() { h.w.later(f) })
		return
	}
	h.early = append(h.early, timer{at, f})
	slices.SortStableFunc(h.early, func(a, b timer) int { return cmp.Compare(a.at, b.at) })
}

// ProgramsHash returns a hash of all that the programs have done, without the cluster.
func (w *World) ProgramsHash() uint64 {
	hash, _, _ := w.computers.report()
	return hash
}
