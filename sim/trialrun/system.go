package trialrun

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim"
)

// System describes the engine under test. Name, Servers, For and New are required. The results of
// its functions must depend only on their arguments.
type System struct {
	// Name is one word. Plans contain it.
	Name string
	// Servers and Clients are the default numbers of nodes.
	Servers, Clients int
	// For is the default duration of the fault phase. Liveness is the time limit for the clients to make progress
	// afterwards, and again for the servers to become idle; 0 means a minute. Choose it to fit your system's timeouts.
	For, Liveness clock.Duration
	// Knobs are parameters that a seed may change.
	Knobs []Knob
	// Mutants are the names of the deliberate bugs that Plan.Mutant can enable.
	Mutants []string

	// Groups have a leader and followers, so that faults can name "leader of x". Each name is one
	// word. Resolve returns the node that currently has the role faults.Leader or faults.Follower.
	Groups  []string
	Resolve func(w *sim.World, p *Plan, role, of string) (engine.NodeID, bool)
	// Actions are the fault types used in generated plans. Empty means all faults that the system supports,
	// except clock faults: list faults.ClockAhead and faults.ClockBack, or use faults.Actions(), to step Host.WallMs.
	Actions []faults.Action
	// Classes are the kinds of frames that a hold fault can name. Class returns the kind of a
	// frame, or "".
	Classes []string
	Class   func(from, to engine.NodeID, frame []byte) string
	// Damage changes bits of a frame that a checksum of the engine covers, so that the engine must
	// detect the change. It returns false if the frame has no such bits. Without Damage there are no
	// flip faults.
	Damage func(frame []byte, draw *engine.Stream) bool
	// Allow is the fault budget. It reports whether a fault may be injected into a node now, and
	// the reason if not. Without Allow all faults are injected.
	Allow func(w *sim.World, p *Plan, a faults.Action, node engine.NodeID) (ok bool, why string)

	// New creates the programs and checkers of one run. It must not reuse anything from an earlier
	// run.
	New func(p *Plan) *Cast
}

// Cast contains the programs and checkers of one run.
type Cast struct {
	// Servers are n1, n2 and so on (see ServerID). Clients are c1, c2 and so on (see ClientID). Their counts must match
	// the plan.
	Servers, Clients []Node
	Judges           []Judge
	// History is optional. The clients record their operations in it, and the run checks them under the rule LIN.
	// Package sim/linear has implementations. A run in which no operation completes does not pass.
	History History
	// Progress describes the progress that is still missing after the fault phase, or returns "". It is called every
	// 100 ms of virtual time. If progress is still missing at the deadline, the rule LIVENESS is violated. With a
	// History, the default is that each client starts and completes an operation, unless it has called Host.Exit(nil).
	// If the clients keep trying both reads and writes, one of each must complete.
	Progress func(w *sim.World) string
	// Rest is like Progress, but is called after the clients exit. For example, it may require equal replicas. If it
	// still returns a reason at the deadline, the rule REST is violated.
	Rest func(w *sim.World) string
}

// Node is a simulated machine with its program.
type Node struct {
	// New creates the program each time the node starts.
	New func() engine.Program
	// Listeners are the addresses of listeners 0, 1 ..., such as "n1:7000".
	Listeners []string
	// Volumes is the number of disks, VolumeBytes the size of each; 0 for no limit.
	Volumes     int
	VolumeBytes int64
	// MaxFrame is the largest frame that is accepted, in bytes; 0 means 100 MiB.
	MaxFrame int
}

// Knob is an integer parameter that the seed chooses. One plan in four uses Default; the others use a random value from
// Min to Max. Each knob has its own random stream, so adding one doesn't change the rest of a plan.
type Knob struct {
	Name              string
	Default, Min, Max int64
}

// firstClient is the node id of c1.
const firstClient engine.NodeID = 101

// ServerID returns the node id of server i, starting at 0: n1 has id 1.
func ServerID(i int) engine.NodeID { return engine.NodeID(i + 1) }

// ClientID returns the node id of client i, starting at 0: c1 has id 101.
func ClientID(i int) engine.NodeID { return firstClient + engine.NodeID(i) }

// Name returns the name of a node in plans, traces and verdicts, such as n1 or c1.
func Name(id engine.NodeID) string {
	if id >= firstClient {
		return fmt.Sprintf("c%d", id-firstClient+1)
	}
	return fmt.Sprintf("n%d", id)
}

// defaultLiveness is the default of System.Liveness.
const defaultLiveness = clock.Minute

// check returns an error if the description of the system is not valid.
func (s *System) check() error {
	words := slices.Concat([]string{s.Name}, s.Groups, s.Classes, s.Mutants)
	for _, k := range s.Knobs {
		words = append(words, k.Name)
		if k.Min > k.Max || k.Default < k.Min || k.Default > k.Max {
			return fmt.Errorf("system %s: knob %s: default %d is not in [%d, %d]", s.Name, k.Name, k.Default, k.Min, k.Max)
		}
	}
	for _, w := range words {
		if w == "" || strings.ContainsAny(w, " \t\n,|>=#") {
			return fmt.Errorf("system %q: the name %q must be one word without , | > = #", s.Name, w)
		}
	}
	switch {
	case s.New == nil:
		return fmt.Errorf("system %s: New is missing: it creates the programs and checkers of a run", s.Name)
	case len(s.Groups) > 0 && s.Resolve == nil:
		return fmt.Errorf("system %s: it has groups, so Resolve must return their leaders", s.Name)
	case len(s.Classes) > 0 && s.Class == nil:
		return fmt.Errorf("system %s: it has classes of frames, so Class must return the class of a frame", s.Name)
	}
	return nil
}

// supports reports whether the system supports a kind of fault.
func (s *System) supports(a faults.Action) bool {
	d := catalog.Of(a)
	return d.Support.Has(catalog.OwnSystem) && (!d.Syntax.Has(catalog.Class) || len(s.Classes) > 0) && (!d.Harm.Has(catalog.Garbles) || s.Damage != nil)
}

// generates reports whether generated plans may contain a kind of fault.
func (s *System) generates(a faults.Action) bool {
	return s.supports(a) && (len(s.Actions) == 0 || slices.Contains(s.Actions, a))
}

func (s *System) knob(name string) *Knob {
	return xslices.Find(s.Knobs, func(k *Knob) bool { return k.Name == name })
}
