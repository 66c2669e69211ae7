package world

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// Guest is a node of a Live run that is not in the plan. It runs an external client.
type Guest struct {
	Name    string         // name in faults, such as app
	Program engine.Program // runs all incarnations of the node; may be a GuestProcess
	Service bool           // it runs a service of the user: a possible target of the fault target "service K"
}

// GuestProcess is a program of a guest that has goroutines of its own, which faults must end and pause.
type GuestProcess interface {
	engine.Program
	// Lost is called when a fault has ended the node's process without a clean shutdown. It may be
	// called again while no process runs.
	Lost()
	// SetPaused is called when a fault pauses the node's process, and when the process resumes.
	SetPaused(on bool)
}

// GuestThreads is a GuestProcess whose threads can be delayed one by one.
type GuestThreads interface {
	// Stall delays the thread that makes the n-th system call from now on, and then calls began between two events. It returns
	// false if that is not possible.
	Stall(n int, d clock.Duration, began func(thread string)) bool
}

// mostStallCalls is the number of the next calls of a machine among which a stall chooses its thread.
const mostStallCalls = 200

// Stall implements faults.Threads.
func (t Target) Stall(node string, d clock.Duration, began func(at clock.Instant, thread string)) bool {
	p, ok := t.guestProcess(t.NodeID(node)).(GuestThreads)
	n := 1 + engine.NewStream(t.Plan.Seed, "stall "+node+" "+t.Now().String()).Pick(mostStallCalls)
	return ok && p.Stall(n, d, func(thread string) { began(t.Now(), thread) })
}

// GuestVolumes is a GuestProcess that may have volumes.
type GuestVolumes interface {
	// BreakVolumes is that of faults.MachineVolumes. It returns nil if no volume can fail.
	BreakVolumes(f faults.Fault, met func(what string)) (end func() (met bool))
}

var _ faults.MachineVolumes = Target{}

// IsMachine implements faults.MachineVolumes.
func (t Target) IsMachine(node string) bool {
	return slices.Contains(t.guestNames(), node) || t.serviceID(node) != 0
}

// BreakVolumes implements faults.MachineVolumes.
func (t Target) BreakVolumes(f faults.Fault, node string, met func(at clock.Instant, what string)) (end func() bool, why string) {
	if p, ok := t.guestProcess(t.NodeID(node)).(GuestVolumes); ok {
		end = p.BreakVolumes(f, func(what string) { met(t.Now(), what) })
	}
	if end == nil {
		return nil, "it is no program with volumes in virtual time"
	}
	return end, ""
}

// AddGuest adds a node for an external client during the run. It does not run yet.
func (w *Cluster) AddGuest(g Guest) engine.NodeID {
	w.Guests = append(w.Guests, g)
	spec := w.guestSpec(len(w.Guests) - 1)
	w.AddNode(spec)
	return spec.ID
}

// SharesTopics reports whether external clients may read the records of manual clients, and the other way
// round. Then records have no payload by which checkers identify them.
func (w *Cluster) SharesTopics() bool { return len(w.Guests) > 0 }

func (w *Cluster) guestSpec(i int) sim.NodeSpec {
	program := w.Guests[i].Program
	return sim.NodeSpec{ID: GuestID(i), Factory: func() engine.Program { return program }}
}

// GuestID returns the node of the i-th guest.
func GuestID(i int) engine.NodeID { return engine.NodeID(plan.GuestID(i)) }

// guest returns the guest on a node, or nil.
func (w *Cluster) guest(id engine.NodeID) *Guest {
	if i := plan.GuestIndex(int32(id)); i >= 0 && i < len(w.Guests) {
		return &w.Guests[i]
	}
	return nil
}

var _ faults.Services = Target{}

// Services returns the names of the machines that run services. In a run without these and without guests, the group members
// and the transactional producers of the caller take their place.
func (t Target) Services() []string {
	var names, workers []string
	for _, g := range t.Guests {
		if g.Service {
			names = append(names, g.Name)
		}
	}
	for _, c := range t.ManualClients {
		if c.Service {
			names = append(names, c.Name)
		} else if IsWorker(c.Role) {
			workers = append(workers, c.Name)
		}
	}
	if len(names) == 0 && len(t.Guests) == 0 {
		return workers
	}
	return names
}

// guestProcess returns the program of a guest, if it is a GuestProcess, or that of another engine, or nil.
func (w *Cluster) guestProcess(id engine.NodeID) GuestProcess {
	if b := w.brokerProcess(id); b != nil {
		return b
	}
	if IsService(id) {
		p, _ := w.services[id-firstServiceID].Program.(GuestProcess)
		return p
	}
	if g := w.guest(id); g != nil {
		p, _ := g.Program.(GuestProcess)
		return p
	}
	return nil
}

func (w *Cluster) guestNames() []string {
	return xslices.Map(w.Guests, func(g Guest) string { return g.Name })
}

// At calls f at a given time, between two events, unless the cluster is frozen by then. It also stores the time for NextFault.
func (t Target) At(at clock.Instant, f func()) {
	if i, _ := slices.BinarySearch(t.faultTimes, at); len(t.Guests) > 0 {
		t.faultTimes = slices.Insert(t.faultTimes, i, at)
	}
	t.World.At(at, func() {
		if !t.frozen {
			f()
		}
	})
}

// NextFault returns the time of the next change that the fault schedule makes: a fault without a trigger
// begins or ends. Guests must not act after this time before the change was made.
func (w *Cluster) NextFault() clock.Instant {
	past, _ := slices.BinarySearch(w.faultTimes, w.Now()+1)
	w.faultTimes = slices.Delete(w.faultTimes, 0, past)
	if len(w.faultTimes) == 0 {
		return clock.Never
	}
	return w.faultTimes[0]
}
