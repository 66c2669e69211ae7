package ledger

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// Fault is one line of a report: a fault that was injected.
type Fault struct {
	At   clock.Instant
	Text string
	// Words describes a fault that has no syntax, such as one that follows from another.
	Words string `json:",omitempty"`
	Who   string // the affected nodes, if the text does not name them
	Own   int    // number of a fault of a test function; 0 for a fault of the plan, -1 for the end of a fault
	// Implied says that another fault has led to this one, so no plan has it.
	Implied bool
	Ended   clock.Instant // of a fault that has lasted until a moment; else 0
}

// Action returns the kind of the fault, with which its notation begins.
func (e Fault) Action() faults.Action {
	action, _, _ := strings.Cut(e.Text, " ")
	return faults.Action(action)
}

// TextOf returns the text of a fault that was injected. That of a stall names its thread.
func TextOf(f faults.Fault) string {
	if f.Thread == "" {
		return f.String()
	}
	d := f.For
	f.For = 0
	return f.String() + " (thread " + f.Thread + ") for " + d.String()
}

// Faults are the faults of a run, in order.
type Faults []Fault

var serviceTarget = regexp.MustCompile(`\b` + faults.Service + ` \d+\b`)

var serviceFromRest = regexp.MustCompile(`^\w+ (` + faults.Service + ` \d+) \| ` + faults.Rest + `\b`)

// Shown returns the text and the nodes for a report. A single target such as "service 3" is replaced by the name of
// its machine.
func (e Fault) Shown() (text, who string) {
	if e.Ended > 0 {
		e.Text += " (it ended at " + When(time.Duration(e.Ended)) + ")"
	}
	if at := serviceTarget.FindAllStringIndex(e.Text, -1); len(at) == 1 && e.Who != "" && !strings.Contains(e.Who, ",") {
		return e.Text[:at[0][0]] + e.Who + e.Text[at[0][1]:], ""
	}
	if at := serviceFromRest.FindStringSubmatchIndex(e.Text); at != nil && e.Who != "" {
		machine, _, _ := strings.Cut(e.Who, ",")
		return e.Text[:at[2]] + machine + e.Text[at[3]:], ""
	}
	return e.Text, e.Who
}

// WithNodes returns the text of Shown, followed by its nodes in parentheses.
func (e Fault) WithNodes() string {
	text, who := e.Shown()
	if who != "" {
		text += " (" + who + ")"
	}
	return text
}

// Add adds a fault that has affected some nodes.
func (s *Faults) Add(at clock.Instant, own int, text string, nodes []string) {
	who := strings.Join(nodes, ", ")
	if n := len(*s); n > 0 { // a fault of several nodes is reported once per node
		if e := &(*s)[n-1]; e.At == at && e.Text == text && e.Own == own {
			if e.Who != "" {
				e.Who += ", " + who
			}
			return
		}
	}
	if !strings.Contains(text, " of ") && !strings.Contains(text, faults.Controller) && !strings.Contains(text, faults.Service+" ") {
		who = ""
	}
	*s = append(*s, Fault{At: at, Text: text, Who: who, Own: own})
}

// Planned returns the faults without their ends, and without those that follow from others.
func (s Faults) Planned() Faults {
	return xslices.Filter(s, func(e Fault) bool { return e.Own >= 0 && !e.Implied })
}

// injectionPoint matches the part of a fault that says when it strikes, as in "kill n1 before send of app-1".
var injectionPoint = regexp.MustCompile(` (before|after|until) .*`)

// Ends reports whether the fault ends the process on a machine.
func (e Fault) Ends(machine string) bool {
	e.Text = injectionPoint.ReplaceAllString(e.Text, "")
	return catalog.Of(e.Action()).EndsProcess() && e.Names(machine)
}

// Names reports whether a machine is a target of the fault, or has its injection point.
func (e Fault) Names(machine string) bool {
	return WholeWord(machine).MatchString(e.Text + " " + e.Who)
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
	return xslices.Filter(all, func(x FaultStep) bool { return x.Began == f.At && x.Fault == f.Text })
}

// When formats a time of a run, to the millisecond.
func When(at time.Duration) string {
	return fmt.Sprintf("%d.%03ds", at/time.Second, at%time.Second/time.Millisecond)
}

// HasRefused reports whether this is a fault for the Kafka requests of some clients, and has met one.
func (e Fault) HasRefused(stage *run.Stage) bool {
	for _, x := range run.RefusalsOf(stage) {
		if len(x.Requests) > 0 && x.Fault.At == e.At && TextOf(x.Fault) == e.Text {
			return true
		}
	}
	return false
}
