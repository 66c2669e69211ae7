package trialrun

import (
	"fmt"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim"
)

// Judge is a checker: it decides whether the engine kept its guarantees. Its methods are called in
// the order of the events, and report to Findings. The run ends soon after the first violation. A
// Judge must not change the world.
type Judge interface {
	// OnFact is called for every fact that a program emits.
	OnFact(f Fact, out *Findings)
	// OnFault is called for every fault of a node or a link, and for its end.
	OnFault(e FaultEvent, out *Findings)
	// End is called once, when the run is over.
	End(e End, out *Findings)
}

// Fact is an event that a program reports to the checkers, with its time and node.
type Fact struct {
	At          clock.Instant
	Node        engine.NodeID
	Incarnation engine.Incarnation
	engine.Fact
}

// FaultEvent is a fault of a node or a link. It comes from the simulation, not from the engine.
type FaultEvent struct {
	At clock.Instant
	// Action is the fault, or Start, Exit or Heal. Ends is true at the end of a fault: a pause with
	// Ends means that the process continues.
	Action faults.Action
	Ends   bool
	// Node is the target of the fault. Peer is the other end of a link, or 0.
	Node, Peer engine.NodeID
	// Lost is the data that was lost in a power failure.
	Lost []sim.DiskLoss
	// Err is the error that the process exited with.
	Err error
}

// Node events that are not faults.
const (
	Start faults.Action = "start" // the node's process starts or restarts
	Exit  faults.Action = "exit"  // the process exited on its own
	Heal  faults.Action = "heal"  // all faults have ended; Node is 0
)

// End is the state of the simulation at the end of a run.
type End struct {
	At    clock.Instant
	World *sim.World
	// Whole is false if the run ended early, so that later phases are missing.
	Whole bool
}

// Violation is a violated rule.
type Violation struct {
	// Rule is the name that the checker uses, or one of ASSERT, LIN, LIVENESS and REST.
	Rule   string
	At     clock.Instant
	Reason string
	// Stack is the stack trace of a panic.
	Stack string
}

func (v *Violation) String() string { return fmt.Sprintf("rule %s at %v: %s", v.Rule, v.At, v.Reason) }

// The built-in rules.
const (
	// RuleAssert: a program panicked.
	RuleAssert = "ASSERT"
	// RuleLinearizable: Cast.History is not linearizable.
	RuleLinearizable = "LIN"
	// RuleLiveness: Cast.Progress still reported missing progress at the deadline, or a client did not shut down in
	// time.
	RuleLiveness = "LIVENESS"
	// RuleRest: Cast.Rest still returned a reason at the deadline.
	RuleRest = "REST"
)

// Evaluation counts how often a rule was checked and how often it was violated. A rule that is
// never checked proves nothing.
type Evaluation struct {
	Rule              string
	Evaluated, Failed int64
}

// Findings collects the results of the checkers. The zero value can be used in tests of a checker.
type Findings struct {
	now         func() clock.Instant
	violations  []Violation
	evaluations []Evaluation
}

// keepMost is the number of violations of one rule that are stored. All are counted.
const keepMost = 20

// Hold asserts that a rule holds, and counts the check. If ok is false, it records a violation at the current time.
func (f *Findings) Hold(rule string, ok bool, format string, args ...any) {
	e := f.evaluation(rule)
	e.Evaluated++
	if ok {
		return
	}
	at := clock.Instant(0)
	if f.now != nil {
		at = f.now()
	}
	f.fail(e, at, format, args...)
}

// HoldAt is Hold for a violation that happened at an earlier time.
func (f *Findings) HoldAt(rule string, at clock.Instant, ok bool, format string, args ...any) {
	e := f.evaluation(rule)
	e.Evaluated++
	if !ok {
		f.fail(e, at, format, args...)
	}
}

func (f *Findings) fail(e *Evaluation, at clock.Instant, format string, args ...any) {
	if e.Failed++; e.Failed <= keepMost {
		f.violations = append(f.violations, Violation{Rule: e.Rule, At: at, Reason: fmt.Sprintf(format, args...)})
	}
}

func (f *Findings) evaluation(rule string) *Evaluation {
	return xslices.FindOrAdd(&f.evaluations, Evaluation{Rule: rule}, func(e *Evaluation) bool { return e.Rule == rule })
}

// Violations returns the violations in the order in which they were found.
func (f *Findings) Violations() []Violation { return f.violations }

// Evaluations returns the counts of all rules in the order of their first check.
func (f *Findings) Evaluations() []Evaluation { return f.evaluations }
