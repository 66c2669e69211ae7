package sim

import (
	"fmt"
	"runtime"
	"slices"

	"trial/clock"
	"trial/clock/virtual"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/internal/must"
	"trial/net/simnet"
)

// World is all simulated nodes, links, disks and the timeline of one run.
type World struct {
	opt  Options
	tl   virtual.Timeline
	pool engine.Pool
	net  *simnet.Net

	nodes    []*node
	byID     map[engine.NodeID]*node
	runnable []*node // nodes that have events and are free

	jumped  clock.Duration // see JumpClocks
	parking parking

	hash    uint64
	events  uint64
	last    last
	lineBuf []byte

	steps     int // at instant stepAt
	stepAt    clock.Instant
	violation *Violation

	probes map[string]uint64
	sites  map[string]*buggifySite
	losses []DiskLoss
	holds  []func()
	soon   []func() // functions to call before the next event
}

// Violation is the reason why a run ended early.
type Violation struct {
	// Rule is ASSERT for a violated invariant or any panic in a program, STUCK for too
	// many steps at one instant or a timer that keeps firing without a wait, LIMIT for
	// too many events, or the code that a checker reports.
	Rule        string
	At          clock.Instant
	Node        engine.NodeID
	Incarnation engine.Incarnation
	Reason      string
	Format      string // of Reason, if that has values and tells failures apart
	Stack       string // of a panic other than must.Violation
	Code        string // tells the violations of one rule apart; it may be empty
}

func (v *Violation) Error() string {
	return fmt.Sprintf("%s at %v on n%d: %s", v.Rule, v.At, v.Node, v.Reason)
}

// New builds a world in which no node runs yet.
func New(opt Options) *World {
	opt.setDefaults()
	w := &World{
		opt: opt, hash: opt.Seed, byID: map[engine.NodeID]*node{},
		probes: map[string]uint64{}, sites: map[string]*buggifySite{},
	}
	w.pool.Poison = opt.Poison
	w.net = simnet.New(&w.tl, &w.pool, opt.Seed, opt.Net, opt.Limits)
	if opt.OnSend != nil {
		w.net.OnSend = func(e *simnet.End, frame []byte, arrives clock.Instant) {
			d := e.Dialed()
			opt.OnSend(Frame{w.Now(), e.Machine().ID(), e.PeerID(), d.ID, d != e, frame, e.AcceptedID()}, arrives)
		}
	}
	for _, spec := range opt.Nodes {
		w.AddNode(spec)
	}
	return w
}

// AddNode adds a node during the run. It does not run yet.
func (w *World) AddNode(spec NodeSpec) {
	must.Hold(w.byID[spec.ID] == nil, "sim: two nodes with id %d", spec.ID)
	if spec.MaxFrame == 0 {
		spec.MaxFrame = 100 << 20
	}
	n := &node{w: w, spec: spec, index: len(w.nodes), id: spec.ID}
	w.nodes = append(w.nodes, n)
	w.byID[spec.ID] = n
	n.machine = w.net.Add(simnet.Spec{
		ID: spec.ID, Listeners: spec.Listeners, MaxFrame: spec.MaxFrame, Budget: spec.Budget, Host: n,
	})
	for v := range spec.Volumes {
		n.volumes = append(n.volumes, simdisk.New(&w.tl, n, simdisk.Config{
			Index: engine.VolumeID(v), Name: fmt.Sprintf("n%d.%d", spec.ID, v), Seed: w.opt.Seed,
			Climate: w.opt.Disk, Bytes: spec.VolumeBytes,
		}))
	}
}

// Now is the present instant of the timeline.
func (w *World) Now() clock.Instant { return w.tl.Now() }

// Hash is the running hash of the trace.
func (w *World) Hash() uint64 { return w.hash }

// Events is the number of events that reached programs, and faults.
func (w *World) Events() uint64 { return w.events }

// Violation returns the reason why the run ended early, or nil.
func (w *World) Violation() *Violation { return w.violation }

// Fail ends the run with a violation that a checker found. Only the first one counts.
func (w *World) Fail(v Violation) {
	if w.violation == nil {
		v.At = w.tl.Now()
		w.violation = &v
		w.line("n%d %s %s", v.Node, v.Rule, v.Reason)
	}
}

// NextAt returns the instant of the next step. It returns false if there is none or if
// the run has ended.
func (w *World) NextAt() (clock.Instant, bool) {
	if w.violation != nil {
		return 0, false
	}
	if len(w.runnable) > 0 {
		return w.tl.Now(), true
	}
	return w.tl.NextAt()
}

// Step runs the next step. It returns false if there was none.
func (w *World) Step() bool {
	at, ok := w.NextAt()
	if !ok {
		return false
	}
	w.run(at, 1)
	return true
}

// RunUntil runs all steps up to and including the given instant and then advances the
// time to it. It returns false if the run has ended by a violation.
func (w *World) RunUntil(at clock.Instant) bool {
	w.run(at, -1)
	if w.violation == nil {
		w.tl.Advance(at)
	}
	return w.violation == nil
}

// run executes at most the given number of steps, none later than limit. It stops at a
// violation.
func (w *World) run(limit clock.Instant, steps int) {
	defer w.catch()
	for ; steps != 0 && w.violation == nil; steps-- {
		w.callSoon()
		if len(w.runnable) > 0 {
			w.dispatch()
			continue
		}
		at, ok := w.tl.NextAt()
		if !ok || at > limit {
			return
		}
		if at != w.stepAt {
			w.stepAt, w.steps = at, 0
		}
		if w.steps++; w.steps > w.opt.MaxSteps {
			w.Fail(Violation{Rule: "STUCK", Reason: fmt.Sprintf("more than %d steps at one time: time does not advance", w.opt.MaxSteps)})
			return
		}
		w.tl.Next().Fire()
		w.callSoon()
		if len(w.runnable) > 0 {
			w.dispatch()
		}
		if w.opt.MaxEvents > 0 && w.events >= w.opt.MaxEvents {
			w.Fail(Violation{Rule: "LIMIT", Reason: fmt.Sprintf("limit of %d events reached", w.events)})
		}
	}
}

// dispatch lets every free node with pending events process one event.
func (w *World) dispatch() {
	for i := 0; i < len(w.runnable); i++ {
		n := w.runnable[i]
		n.runnable = false
		n.work()
		w.callSoon()
	}
	w.runnable = w.runnable[:0]
}

// catch turns a panic of a program into a violation.
func (w *World) catch() {
	r := recover()
	if r == nil {
		return
	}
	v := Violation{Rule: "ASSERT"}
	for _, n := range w.nodes {
		if n.running {
			v.Node, v.Incarnation = n.id, n.inc
		}
	}
	if m, ok := r.(must.Violation); ok {
		v.Reason, v.Format = m.Reason, m.Format
	} else {
		stack := make([]byte, 16<<10)
		v.Stack = string(stack[:runtime.Stack(stack, false)])
		v.Reason = fmt.Sprint(r)
	}
	w.Fail(v)
}

// Soon calls f after the current event and before any other event. Callbacks that
// receive facts must not change the world; a function that they pass to Soon may.
func (w *World) Soon(f func()) { w.soon = append(w.soon, f) }

func (w *World) callSoon() {
	for len(w.soon) > 0 {
		f := w.soon[0]
		w.soon = slices.Delete(w.soon, 0, 1)
		f()
	}
}

// At calls f between events, at an instant of the timeline.
func (w *World) At(at clock.Instant, f func()) { w.tl.Add(at, task(f)) }

type task func()

func (t task) Fire() { t() }

// Call runs f as an event of the node's running process; false if none runs.
func (w *World) Call(id engine.NodeID, f func(h engine.Host)) bool {
	n := w.node(id)
	if n.proc == nil {
		return false
	}
	n.post(work{kind: workCall, fn: f})
	return true
}

// AddListener adds an address to a node during the run. Connections to it are refused until the
// program calls Host.Listen.
func (w *World) AddListener(id engine.NodeID, addr string) engine.ListenerID {
	return w.node(id).machine.AddListener(addr)
}

// CloseListener makes a node refuse new connections to an address.
func (w *World) CloseListener(id engine.NodeID, l engine.ListenerID) {
	w.node(id).machine.Unlisten(l)
}

// Host returns the host of the process that runs on a node, or nil. With it a test can call a part
// of an engine between events, without a program around it.
func (w *World) Host(id engine.NodeID) engine.Host {
	if p := w.node(id).proc; p != nil {
		return p
	}
	return nil
}

func (w *World) node(id engine.NodeID) *node {
	if i := int(id) - 1; i >= 0 && i < len(w.nodes) && w.nodes[i].id == id { // most calls are for servers, which come first
		return w.nodes[i]
	}
	n := w.byID[id]
	if n == nil {
		must.Fail("sim: there is no node %d", id)
	}
	return n
}

// Volume returns a disk of a node, for checkers and faults.
func (w *World) Volume(id engine.NodeID, v engine.VolumeID) *simdisk.Volume {
	return w.node(id).volumes[v]
}

// Volumes is the number of disks of a node.
func (w *World) Volumes(id engine.NodeID) int { return len(w.node(id).volumes) }

// Buffers is the number of buffers in use: by programs, in the network and by ended processes.
func (w *World) Buffers() int { return w.pool.Lent() }

// Net returns the network, for faults that World has no method for.
func (w *World) Net() *simnet.Net { return w.net }

// Program returns the program that runs on a node, or nil.
func (w *World) Program(id engine.NodeID) engine.Program {
	if p := w.node(id).proc; p != nil {
		return p.program
	}
	return nil
}

// Incarnation is the latest incarnation of a node; 0 before its first start.
func (w *World) Incarnation(id engine.NodeID) engine.Incarnation { return w.node(id).inc }

// Running reports whether a process runs on a node, paused or not.
func (w *World) Running(id engine.NodeID) bool { return w.node(id).proc != nil }

// Paused reports whether a node is paused.
func (w *World) Paused(id engine.NodeID) bool { return w.node(id).paused }

// Count is how often something rare happened.
type Count struct {
	Name  string
	Times uint64
}

// Probe counts that the run has reached a rare situation. Programs call Host.Probe.
func (w *World) Probe(name string) { w.probes[name]++ }

// Probes lists the probes that were reached, sorted by name. A buggify site that took
// its rare choice counts as the probe "buggify." plus its name.
func (w *World) Probes() []Count {
	counts := make([]Count, 0, len(w.probes))
	for name, times := range w.probes { // unordered: sorted below, names differ
		counts = append(counts, Count{name, times})
	}
	slices.SortStableFunc(counts, func(a, b Count) int {
		if a.Name < b.Name {
			return -1
		}
		return 1
	})
	return counts
}
