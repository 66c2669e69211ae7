// Package testhost (internal) is the host for the unit tests of engines and clients: the simulator,
// with an interface for tests. It has disks, connections, timers and faults, as sim.World has.
//
//	w := testhost.New(t, sim.Options{Nodes: []sim.NodeSpec{{ID: 1, Volumes: 1}}})
//	log := plog.New(w.Boot(1), 0, "t-0", plog.Config{})
//	log.Open(plog.Known{}, func(error) { opened = true })
//	w.Until("the log is open", clock.Second, func() bool { return opened })
//
// A test may call its programs, or parts of them, directly between events. A node without a Factory
// has an empty program: it is a plain engine.Host.
//
// # Invariants
//
//   - a violation of the world, such as a panic in an event, fails the test
//   - with the default options every operation takes a short and constant time
//
// Not here: clusters for tests of users (package simtest), the test suite for hosts (package
// enginetest).
package testhost

import (
	"fmt"
	"strings"
	"testing"

	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/internal/machine/lessgc"
	"trial/net/simnet"
	"trial/sim"
)

// The default options: the wall clock at the start, and the durations.
const (
	epochMs  = 1_700_000_000_000
	latency  = 200 * clock.Microsecond // of a packet, in one direction
	diskTime = 10 * clock.Microsecond  // of every disk operation
)

func init() { lessgc.Set() }

// T is the part of *testing.T that a world needs. *rapid.T has it, too.
type T interface {
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Recoverable is a test whose Fatalf panics with an error. With it a test can continue after a
// mutant has violated an assertion.
type Recoverable struct{ testing.TB }

// Fatalf panics.
func (Recoverable) Fatalf(format string, args ...any) { panic(fmt.Errorf(format, args...)) }

// World is the simulated world of one test.
type World struct {
	*sim.World
	// OnFact is called with each fact that a program emits.
	OnFact func(node engine.NodeID, f engine.Fact)

	t        T
	nodes    []engine.NodeID
	warnings []string
}

// Realistic returns options with the random timing of the simulator, in place of short and constant
// times.
func Realistic(seed uint64) sim.Options {
	return sim.Options{
		Seed: seed, Net: simnet.DefaultClimate(), Limits: simnet.DefaultLimits(), Disk: simdisk.DefaultClimate(), Service: sim.DefaultService(),
	}
}

// New returns a world in which no node runs yet. It overwrites released buffers. It also replaces the
// options OnFact and OnLog: use World.OnFact and World.Warnings.
func New(t T, opt sim.Options) *World {
	w := &World{t: t}
	opt.Poison = true
	if opt.Net == (simnet.Climate{}) {
		opt.Net = simnet.Climate{Base: latency}
	}
	if opt.EpochMs == 0 {
		opt.EpochMs = epochMs
	}
	if opt.Limits == (simnet.Limits{}) {
		opt.Limits = simnet.DefaultLimits()
		opt.Limits.HalfOpen = 0 // both ends notice a reset at once
	}
	if opt.Disk == (simdisk.Climate{}) {
		c := simdisk.Cost{Base: diskTime}
		opt.Disk = simdisk.Climate{Write: c, Read: c, Sync: c, Name: c}
	}
	if opt.Service == (sim.Service{}) {
		opt.Service.PerKiB = 1 // events of small frames take no time
	}
	for i := range opt.Nodes {
		w.nodes = append(w.nodes, opt.Nodes[i].ID)
		if opt.Nodes[i].Factory == nil {
			opt.Nodes[i].Factory = func() engine.Program { return empty{} }
		}
	}
	opt.OnFact = func(_ clock.Instant, node engine.NodeID, _ engine.Incarnation, f engine.Fact) {
		if w.OnFact != nil {
			w.OnFact(node, f)
		}
	}
	opt.OnLog = func(at clock.Instant, node engine.NodeID, level engine.Level, text string) {
		if level < engine.Info {
			return
		}
		if level >= engine.Warn {
			w.warnings = append(w.warnings, text)
		}
		if testing.Verbose() {
			t.Logf("%v n%d %s", at, node, text)
		}
	}
	w.World = sim.New(opt)
	return w
}

// Boot starts a node, kills it first if it runs, and returns the host of the new process.
func (w *World) Boot(id engine.NodeID) engine.Host {
	w.Restart(id)
	return w.Host(id)
}

// Run runs all events of the next d.
func (w *World) Run(d clock.Duration) {
	w.t.Helper()
	w.RunUntil(w.Now().Add(d))
	w.check()
}

// After calls f after d, between events.
func (w *World) After(d clock.Duration, f func()) { w.At(w.Now().Add(d), f) }

// Until runs until ok returns true. If that takes longer than limit, the test fails.
func (w *World) Until(what string, limit clock.Duration, ok func() bool) {
	w.t.Helper()
	if !w.Reaches(limit, ok) {
		w.t.Fatalf("timed out after %v waiting for: %s (now %v)", limit, what, w.Now())
	}
}

// Reaches runs until ok returns true, for at most limit. It returns the last result of ok.
func (w *World) Reaches(limit clock.Duration, ok func() bool) bool {
	w.t.Helper()
	for end := w.Now().Add(limit); !ok(); w.Step() {
		w.check()
		if at, more := w.NextAt(); !more || at > end {
			w.RunUntil(end)
			return ok()
		}
	}
	return true
}

// AwaitExit runs until the program of a node has ended by Host.Exit, and returns its error.
func (w *World) AwaitExit(id engine.NodeID, limit clock.Duration) error {
	w.t.Helper()
	w.Until("the program ends", limit, func() bool { ended, _ := w.Ended(id); return ended })
	_, err := w.Ended(id)
	return err
}

// check fails the test if the world has ended with a violation.
func (w *World) check() {
	w.t.Helper()
	if v := w.Violation(); v != nil {
		w.t.Fatalf("%v\n%s", v, v.Stack)
	}
}

// Probe returns how often a probe was reached, on all nodes together.
func (w *World) Probe(name string) int {
	for _, p := range w.Probes() {
		if p.Name == name {
			return int(p.Times)
		}
	}
	return 0
}

// Idle reports whether nothing is in progress: no event will come, and no timer is armed.
func (w *World) Idle() bool {
	_, more := w.NextAt()
	return !more
}

// Warnings returns how many log lines with at least level Warn contain text.
func (w *World) Warnings(text string) int {
	n := 0
	for _, line := range w.warnings {
		if strings.Contains(line, text) {
			n++
		}
	}
	return n
}

// Isolate cuts a node off from all other nodes, until HealAll.
func (w *World) Isolate(id engine.NodeID) { w.Cut([]engine.NodeID{id}, w.nodes) }

// empty is a program that does nothing.
type empty struct{}

func (empty) Boot(engine.Host)                                                   {}
func (empty) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }
func (empty) Stop()                                                              {}
