package trialrun

import (
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/inject"
)

// target is the simulation as the fault schedule uses it. Its methods report each fault to the
// checkers.
type target struct {
	*inject.Devices
	r     *run
	ids   map[string]engine.NodeID
	flips *engine.Stream // chooses the bytes that frame corruption changes

	skews map[engine.NodeID]int // counts the clock faults of each node
}

var _ faults.World = (*target)(nil)

func newTarget(r *run) *target {
	t := &target{r: r, ids: map[string]engine.NodeID{}, flips: engine.NewStream(r.plan.Seed, "world/flips"), skews: map[engine.NodeID]int{}}
	t.Devices = inject.New(r.world, func(name string) engine.NodeID { return t.ids[name] }, func(c inject.Change) { t.tell(c.Action, c.Ends, c.Node, c.Peer) })
	for _, id := range r.nodeIDs() {
		t.ids[Name(id)] = id
	}
	return t
}

func (t *target) tell(a faults.Action, ends bool, node, peer engine.NodeID) {
	t.r.onFault(FaultEvent{Action: a, Ends: ends, Node: node, Peer: peer})
}

// Now returns the current virtual time.
func (t *target) Now() clock.Instant { return t.r.world.Now() }

// Holds and Watch are for triggers, which Validate rejects because their events occur only in Kafka
// clusters.
func (t *target) Holds(faults.Event) bool { return false }

// Watch does nothing.
func (t *target) Watch(_, _ faults.Event, _ func()) (stop func()) { return func() {} }

// At calls f at a given time.
func (t *target) At(at clock.Instant, f func()) { t.r.world.At(at, f) }

// Brokers returns the names of the servers.
func (t *target) Brokers() []string { return t.r.plan.ServerNames() }

// Clients returns the names of the clients.
func (t *target) Clients() []string { return t.r.plan.ClientNames() }

// Resolve calls System.Resolve to find the node that has a role.
func (t *target) Resolve(role, of string) (string, bool) {
	if t.r.sys.Resolve == nil {
		return "", false
	}
	id, ok := t.r.sys.Resolve(t.r.world, t.r.plan, role, of)
	if _, there := t.ids[Name(id)]; !ok || !there {
		return "", false
	}
	return Name(id), true
}

// Up reports whether the node's process runs.
func (t *target) Up(node string) bool { return t.r.world.Running(t.ids[node]) }

// Life returns the incarnation of a node.
func (t *target) Life(node string) uint64 { return uint64(t.r.world.Incarnation(t.ids[node])) }

// Paused reports whether the node is paused.
func (t *target) Paused(node string) bool { return t.r.world.Paused(t.ids[node]) }

// Start starts the next incarnation of a node.
func (t *target) Start(node string) {
	if id := t.ids[node]; t.r.world.Start(id) {
		t.tell(Start, false, id, 0)
	}
}

// Kill ends the process of a node.
func (t *target) Kill(node string) {
	if id := t.ids[node]; t.r.world.Kill(id) {
		t.tell(faults.Kill, false, id, 0)
	}
}

// PowerFail simulates a power failure of a node.
func (t *target) PowerFail(node string) {
	id, n := t.ids[node], len(t.r.world.Losses())
	t.r.world.PowerFail(id)
	t.r.onFault(FaultEvent{Action: faults.Power, Node: id, Lost: t.r.world.Losses()[n:]})
}

// Stop starts a clean shutdown of a node.
func (t *target) Stop(node string) {
	if id := t.ids[node]; t.r.world.Stop(id) {
		t.tell(faults.Stop, false, id, 0)
	}
}

// SetPaused pauses or resumes a node.
func (t *target) SetPaused(node string, paused bool) {
	id := t.ids[node]
	if paused && t.r.world.Pause(id) || !paused && t.r.world.Resume(id) {
		t.tell(faults.Pause, !paused, id, 0)
	}
}

// SetClock steps the wall clock of a node. See faults.Clocks.
func (t *target) SetClock(node string, ahead clock.Duration) (correct func(), why string) {
	id, action := t.ids[node], faults.ClockAhead
	if ahead < 0 {
		action = faults.ClockBack
	}
	t.skews[id]++
	this := t.skews[id]
	t.r.world.SkewClock(id, ahead)
	t.tell(action, false, id, 0)
	return func() {
		if t.skews[id] == this {
			t.r.world.SkewClock(id, 0)
			t.tell(action, true, id, 0)
		}
	}, ""
}

// Flip corrupts one frame from one node to another before the given time: the first one for which
// System.Damage returns true.
func (t *target) Flip(from, to string, until clock.Instant) {
	a, b, done := t.ids[from], t.ids[to], false
	release := t.r.world.AlterFrames(func(x, y engine.NodeID, frame []byte) {
		if !done && x == a && y == b && t.r.world.Now() < until {
			done = t.r.sys.Damage(frame, t.flips)
		}
	})
	t.tell(faults.Flip, false, a, b)
	t.At(until, release)
}

// Hold delays the frames of a class that a node sends, until the given time or the end of the fault
// phase. Later frames would arrive in the time that the engine has for its recovery.
func (t *target) Hold(node, class string, until clock.Instant) bool {
	if t.r.sys.Class == nil {
		return false
	}
	id := t.ids[node]
	until = min(until, clock.Instant(t.r.plan.For))
	release := t.r.world.HoldFramesUntil(func(from, to engine.NodeID, frame []byte) bool {
		return from == id && t.r.sys.Class(from, to, frame) == class
	}, until)
	t.At(until, release)
	t.tell(faults.Hold, false, id, 0)
	return true
}

// userBudget is the fault budget of the user.
type userBudget struct{ t *target }

// Allow calls System.Allow.
func (a userBudget) Allow(action faults.Action, node string) (bool, string) {
	r := a.t.r
	return r.sys.Allow(r.world, r.plan, action, a.t.ids[node])
}
