package ledger

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
)

// Fault is a fault that was injected, or the end of one.
type Fault struct {
	At clock.Instant
	// Spec is the fault as a plan has it. What has no syntax, such as "start n1", has its words in Action and Detail.
	Spec  faults.Fault
	Nodes []string // that it hit; of a network fault, both sides
	// Words describes a fault that has no syntax, such as one that follows from another.
	Words string `json:",omitempty"`
	Own   int    // number of a fault of a test function; 0 for a fault of the plan, -1 for the end of a fault
	// Implied says that another fault has led to this one, so no plan has it.
	Implied bool
	Ended   clock.Instant // of a fault that has lasted until a moment; else 0
}

// Action returns the kind of the fault.
func (e Fault) Action() faults.Action { return e.Spec.Action }

// String returns the notation of the fault, with the thread of a stall.
func (e Fault) String() string {
	f := e.Spec
	if f.Thread == "" {
		return f.String()
	}
	f.For = 0
	return f.String() + " (thread " + f.Thread + ") for " + e.Spec.For.String()
}

// Is reports whether both are the same fault of a run, or of its replay.
func (e Fault) Is(other Fault) bool { return e.At == other.At && e.String() == other.String() }

// Faults are the faults of a run, in order.
type Faults []Fault

func (e Fault) targets() []faults.Target { return slices.Concat(e.Spec.Left, e.Spec.Right) }

// isNumbered reports whether a target is one like "service 3".
func isNumbered(t faults.Target) bool {
	_, isNamed := t.InstanceName()
	return t.Node == faults.Service && !isNamed
}

// hasRole reports whether only the run shows which node a target means.
func (e Fault) hasRole() bool {
	return slices.ContainsFunc(e.targets(), func(t faults.Target) bool {
		return isNumbered(t) || t.Node == faults.Leader || t.Node == faults.Follower || t.Node == faults.Controller
	})
}

// Shown returns the fault for a report: a single target such as "service 3" becomes the name of its machine. The result has Nodes only
// if its targets still don't name them.
func (e Fault) Shown() Fault {
	left, right := e.Spec.Left, e.Spec.Right
	isAlone := len(e.Nodes) == 1 || len(e.Nodes) > 0 && len(right) == 1 && right[0].Node == faults.Rest
	if len(left) == 1 && isNumbered(left[0]) && isAlone {
		e.Spec.Left = []faults.Target{{Node: e.Nodes[0], Volumes: left[0].Volumes}}
	}
	if !e.hasRole() {
		e.Nodes = nil
	}
	return e
}

// WithNodes returns the notation of Shown, with its end and its nodes in parentheses.
func (e Fault) WithNodes() string {
	e = e.Shown()
	text := e.String()
	if e.Ended > 0 {
		text += " (it ended at " + When(time.Duration(e.Ended)) + ")"
	}
	if len(e.Nodes) > 0 {
		text += " (" + strings.Join(e.Nodes, ", ") + ")"
	}
	return text
}

// Add adds a fault that has affected some nodes.
func (s *Faults) Add(at clock.Instant, own int, f faults.Fault, nodes []string) {
	e := Fault{At: at, Spec: f, Nodes: nodes, Own: own}
	if n := len(*s) - 1; n >= 0 && (*s)[n].Is(e) && (*s)[n].Own == own { // a fault of several nodes is reported once per node
		(*s)[n].Nodes = slices.Concat((*s)[n].Nodes, nodes)
	} else {
		*s = append(*s, e)
	}
}

// Planned returns the faults without their ends, and without those that follow from others.
func (s Faults) Planned() Faults {
	return xslices.Filter(s, func(e Fault) bool { return e.Own >= 0 && !e.Implied })
}

// Ends reports whether the fault ends the process on a machine.
func (e Fault) Ends(machine string) bool {
	return catalog.Of(e.Action()).EndsProcess() && slices.Contains(e.Nodes, machine)
}

// Names reports whether a machine is a target of the fault, or has its injection point. The far side of "cut app-1 | rest" is no target.
func (e Fault) Names(machine string) bool {
	f := e.Spec
	isNamed := func(t faults.Target) bool { return t.Node == machine || t == faults.Instance(machine) }
	return machine != "" && (slices.Contains(e.Nodes, machine) && (f.Right == nil || e.hasRole()) || slices.ContainsFunc(e.targets(), isNamed) ||
		!f.Request.Missed && (f.Request.Of == machine || f.Request.Peer == machine) || f.Until.Of == machine || f.Until.Peer == machine)
}

// Time returns when the fault began.
func (e Fault) Time() time.Duration { return time.Duration(e.At) }

// FaultStep is one thing that a compound fault did.
type FaultStep struct {
	Began clock.Instant // with Fault, it identifies the fault
	Fault string

	At    clock.Instant
	Node  string // "" if the step concerns no single node
	Text  string
	Downs bool `json:",omitempty"` // it ends the process of Node
	Ends  bool `json:",omitempty"` // it undoes an earlier step, as a restart does
}

// FaultSteps are the steps of the compound faults of a run, in order.
type FaultSteps []FaultStep

// Of returns the steps of a fault, or nil if it is not compound.
func (all FaultSteps) Of(f Fault) FaultSteps {
	return xslices.Filter(all, func(x FaultStep) bool { return x.Began == f.At && x.Fault == f.String() })
}

// When formats a time of a run, to the millisecond.
func When(at time.Duration) string {
	return fmt.Sprintf("%d.%03ds", at/time.Second, at%time.Second/time.Millisecond)
}

// HasRefused reports whether this is a fault for the Kafka requests of some clients, and has met one.
func (e Fault) HasRefused(stage *run.Stage) bool {
	for _, x := range run.RefusalsOf(stage) {
		if len(x.Requests) > 0 && e.Is(Fault{At: x.Fault.At, Spec: x.Fault}) {
			return true
		}
	}
	return false
}
