package blame

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// Role says what a line has to do with a failure.
type Role string

// The roles.
const (
	Handler         Role = "handler"   // has caught the exception
	Exception       Role = "exception" // has raised it, or has called the library that did
	Commit          Role = "commit"
	Acknowledgement Role = "acknowledgement" // also a stored or marked offset
	Send            Role = "send"
	Call            Role = "call"
	Statement       Role = "statement"
	Setting         Role = "setting"
	Caller          Role = "caller"    // has called the function of the place before
	Unusual         Role = "unusual"   // is the first one outside the usual path
	Further         Role = "further"   // is a later one outside that path
	Condition       Role = "condition" // has led to the unusual one
)

// Place is a line of a machine's code.
type Place struct {
	linux.CodeFrame
	Role Role
}

// Finding is a fact about the code of a machine, with its lines.
type Finding struct {
	Machine string
	Code    string // stable; that of the advice if the text has any
	Text    string
	Places  []Place
	// Behaviour, unless it is nil, is what a library does by its settings. The source may contradict it unless it is Proven.
	Behaviour  *Behaviour
	Proven     bool
	FromSource bool // the program has no events, so Locate must find the release in its source
	Dropped    bool // the machine has given the record up
	Failed     bool // the work on the record has ended with this exception
	ForRecord  bool // the unusual line has had the record in its variables
	Weak       bool // the unusual line has also run without harm
	Aside      bool // the proof of the cause does not involve it
	// OnlyShown keeps the finding out of baselines. Every new kind of finding needs it, because stored entries compare their lines.
	OnlyShown bool
	// Guarded is the line in the function of a handler from which its exception came, or 0.
	Guarded int

	groups    int // see Machine
	isAdvised bool
}

// Machine is what a run knows about the programs of a machine.
type Machine struct {
	Watched  bool
	Compiled bool     // it is not watched, but its source files are known
	Clients  []string // the names that its Kafka clients have sent
	Groups   int      // the number of its groups
	Started  time.Duration
	// VolumeWrites has the times of its latest writes to its volumes.
	VolumeWrites []time.Duration
	// HasThread reports whether a thread still runs. It is nil if the machine does not run.
	HasThread func(id int) bool
}

// Run is a failed run.
type Run struct {
	Events   []linux.CodeEvent
	Steps    []*linux.CodeStep
	Machines map[string]Machine // of the services
	Crashes  []promise.Crash
	Now      time.Duration
	// Between CalmFrom and CalmTo the services have worked without faults, and have kept their promises.
	CalmFrom, CalmTo time.Duration
	Hide             func(string) string // removes secrets
}

// Story returns the findings for the story of a broken promise.
func (r *Run) Story(t identity.Trail) []Finding {
	x := &inquiry{r, t}
	all := x.withPath(x.causes())
	if len(all) == 0 && t.Kept {
		return r.lastDetour(t.Machine)
	}
	return all
}

// causes returns the exceptions, calls and settings behind the steps of the story.
func (x *inquiry) causes() (all []Finding) {
	t := x.Trail
	switch {
	case t.Marked:
	case t.Release != nil:
		all = x.released()
	case t.Kept:
		all = x.kept()
	default:
		all = x.met()
	}
	if slices.ContainsFunc(all, func(f Finding) bool { return f.Dropped }) {
		return all
	}
	var library string
	for _, a := range t.Acts {
		e := x.callOf(a)
		if e != nil && len(e.Frames) == 0 {
			library = e.Library
		} else if e != nil && !shows(all, e.Frames[0]) {
			all = append(all, Finding{Machine: a.Machine, Code: "request", Text: subjectOf(a) + " came from this line", Places: places(roles[a.Via], e.Frames),
				Dropped: a.Refused && t.Release != nil && !t.Release.Early && x.ranOn(a.At)})
		}
	}
	if b := x.behaviour(t.SetOn, t.Setting, library); b != nil {
		all = append(all, Finding{Machine: t.SetOn, Behaviour: b, Proven: true})
	}
	return all
}

// subjectOf names a request as the subject of a sentence.
func subjectOf(a identity.Act) string {
	place, failed := a.Record.Place(), map[ledger.Medium]string{ledger.BySend: "the output that was not acknowledged", ledger.ByCall: "the call that failed"}
	return map[identity.Purpose]string{
		identity.FailedAttempt: cmp.Or(failed[a.Via], "the statement that failed"),
		identity.UsedKey:       "the call",
		identity.Marker:        "the statement that stored the record before its output or side effect",
		identity.SkippingRead:  "the read that did not return the committed row",
		identity.SecondEffect:  "the second side effect",
		identity.SideEffect:    "the side effect of " + place,
		identity.Forward:       "the record for " + place,
		identity.Change:        "a statement that has changed data for the record",
		identity.LastStatement: "the last statement for " + place,
		identity.OlderValues:   "the statement with the older values",
		identity.FirstRead:     "the read of the value",
		identity.SecondUpdate:  "the second update",
	}[a.Purpose]
}

// inquiry is the search for the code behind one story.
type inquiry struct {
	*Run
	identity.Trail
}

var roles = map[ledger.Medium]Role{ledger.BySend: Send, ledger.ByCall: Call, ledger.ByStatement: Statement}

func shows(all []Finding, frame linux.CodeFrame) bool {
	return slices.ContainsFunc(all, func(f Finding) bool {
		return slices.ContainsFunc(f.Places, func(p Place) bool { return sameLine(p.CodeFrame, frame) })
	})
}

// sameLine ignores the names of functions, which a site and a stack may spell differently.
func sameLine(a, b linux.CodeFrame) bool { return a.Path == b.Path && a.Line == b.Line }

// mostFrames is the number of frames of one stack in a report.
const mostFrames = 3

// places returns the innermost frames of a stack.
func places(role Role, frames []linux.CodeFrame) (list []Place) {
	frames = slices.CompactFunc(slices.Clone(frames), sameLine)
	for _, f := range frames[:min(len(frames), mostFrames)] {
		list, role = append(list, Place{f, role}), Caller
		if f.Function == "main" { // its caller tells nothing
			break
		}
	}
	return list
}

// forever is after every event.
const forever = time.Duration(1<<63 - 1)

// between returns the events of a machine from one time to another.
func (r *Run) between(machine string, from, to time.Duration) (list []*linux.CodeEvent) {
	for i := range r.Events {
		if e := &r.Events[i]; e.Machine == machine && from <= e.At && e.At <= to {
			list = append(list, e)
		}
	}
	return list
}

// last returns the last event for which f is true, or nil.
func last(events []*linux.CodeEvent, f func(*linux.CodeEvent) bool) *linux.CodeEvent {
	for _, e := range slices.Backward(events) {
		if f(e) {
			return e
		}
	}
	return nil
}

// around returns the events of the machine before and after one of them.
func (r *Run) around(e *linux.CodeEvent) (before, after []*linux.CodeEvent) {
	all := r.between(e.Machine, 0, forever)
	i := slices.Index(all, e)
	return all[:i], all[i+1:]
}

func onThreadOf(e *linux.CodeEvent, events []*linux.CodeEvent) []*linux.CodeEvent {
	return xslices.Filter(events, func(x *linux.CodeEvent) bool { return x.Thread == e.Thread && x.Kind != linux.Muted })
}

// evidence says how well an event is known to concern a record.
type evidence int

const (
	another  evidence = iota // it has another record of the topic, and not this one
	none                     // it has no record
	among                    // it has the id beside another record, as a batch or an outdated variable does
	named                    // it has the id
	position                 // it has the record itself
)

func evidenceOf(e *linux.CodeEvent, r promise.Record, id string) evidence {
	hasID := ledger.HasID(id, e.Values)
	switch own := e.Record; {
	case e.Error != nil && ledger.HasID(id, e.Error.Message):
		return position
	case own != nil && own.Topic == r.Topic && int(own.Partition) == r.Partition && own.Offset == r.Offset:
		return position
	case own != nil && own.Topic == r.Topic && hasID:
		return among
	case own != nil && own.Topic == r.Topic:
		return another
	case hasID:
		return named
	}
	return none
}

// who returns the beginning of a sentence about an event, as in "at 16.414s app-1".
func who(e *linux.CodeEvent) string { return fmt.Sprint("at ", promise.When(e.At), " ", e.Machine) }
