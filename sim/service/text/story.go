package text

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/causes"
	"trial/sim/service/ledger"
)

// Story is what a report shows below the cause. Each text is a sentence in one line.
type Story struct {
	Intro  []string // says what the events are about
	Events []Event  // in the order of the run
	Facts  []Remark // that have no time
	Doubts []Remark // what the run does not show
	Also   []string // further things that are wrong
}

// Event is a line of a timeline.
type Event struct {
	At    time.Duration
	Text  string
	Wrong bool // what the service did wrong, or where the record was lost
	// Proves says that the event is evidence for the cause.
	Proves bool
	ledger.Data

	entry  *causes.Entry // nil if it is not from an explanation
	needed bool          // its fault is shown only because the run needs it
}

// EventOf returns the line for an entry.
func EventOf(e *causes.Entry) Event {
	return Event{At: e.At, Text: Line(e), Wrong: e.Wrong, Data: e.Data, entry: e}
}

// source returns the entry of the event, or an empty one.
func (e Event) source() *causes.Entry { return cmp.Or(e.entry, &causes.Entry{}) }

// fault returns the fault that the event shows, or nil. A change of the workload is none.
func (e Event) fault() *ledger.Fault {
	if e.Kind == ledger.Workload {
		return nil
	}
	return e.source().Injected
}

// phase orders the events of one time. Programs react to faults and deliveries, but a fault "after" an injection point follows that.
func (e Event) phase() int {
	const fault, delivery, reaction, faultAfter = 0, 1, 2, 3
	switch {
	case e.Kind == ledger.Varied:
		return fault
	case e.source().ID.Log == ledger.DeliveryLog:
		return delivery
	case e.fault() == nil:
		return reaction
	case e.fault().Spec.Request.When == faults.After && !e.fault().Spec.Request.Missed:
		return faultAfter
	}
	return fault
}

// Tell adds the sentences of an explanation.
func (s *Story) Tell(x *causes.Explanation) {
	const longest = 9 // a longer timeline leaves out minor events
	s.Intro = append(s.Intro, xslices.Map(x.Intro, Sentence)...)
	s.Add(xslices.Map(x.Entries, EventOf)...)
	for _, c := range x.Facts {
		if text := Sentence(c); text != "" {
			s.Facts = xslices.AppendNew(s.Facts, Remark{c.Code, text})
		}
	}
	for _, c := range x.Doubts {
		s.Doubts = append(s.Doubts, Remark{c.Code, Sentence(c)})
	}
	s.Revise(x)
	s.Events = shortened(s.Events, longest, func(e Event) bool { return e.source().Minor })
}

// Revise follows a change of the cause: it marks the new proof, and removes the doubts that are settled. Copies of the story don't change.
func (s *Story) Revise(x *causes.Explanation) {
	s.Events = slices.Clone(s.Events)
	for i, e := range s.Events {
		s.Events[i].Proves = e.entry != nil && x.Proves(e.entry)
	}
	s.Doubts = xslices.Filter(s.Doubts, func(r Remark) bool {
		return r.Code == "" || slices.ContainsFunc(x.Doubts, func(c causes.Claim) bool { return c.Code == r.Code })
	})
}

// shortened drops minor events from the end until at most some are left. It keeps the proof.
func shortened(events []Event, most int, isMinor func(Event) bool) []Event {
	for i := len(events) - 1; i >= 0 && len(events) > most; i-- {
		if isMinor(events[i]) && !events[i].Proves {
			events = slices.Delete(events, i, i+1)
		}
	}
	return events
}

// Add puts events at their places in the story.
func (s *Story) Add(events ...Event) {
	all := slices.Concat(s.Events, events)
	slices.SortStableFunc(all, func(a, b Event) int {
		if a.At != b.At {
			return cmp.Compare(a.At, b.At)
		}
		return cmp.Compare(a.phase(), b.phase())
	})
	for i := range all { // events of one time and one log swap their places, and the others keep theirs
		for k := i + 1; k < len(all) && all[k].At == all[i].At; k++ {
			if a, b := all[i].source().ID, all[k].source().ID; a.Log == b.Log && b.Index < a.Index {
				all[i], all[k] = all[k], all[i]
			}
		}
	}
	s.Events = all
}

// WrongEvent returns the first event that the story shows to be wrong, or the zero value.
func (s *Story) WrongEvent() Event {
	if e := xslices.Find(s.Events, func(e *Event) bool { return e.Wrong }); e != nil {
		return *e
	}
	return Event{}
}

// Suspects returns the faults that the explanation has put into the story, in order. Shrinking tries them first.
func (s *Story) Suspects() ledger.Faults {
	return (&Story{Events: xslices.Filter(s.Events, func(e Event) bool { return !e.needed })}).Faults()
}

// Faults returns all faults that the story shows, in order.
func (s *Story) Faults() (list ledger.Faults) {
	for _, e := range s.Events {
		if f := e.fault(); f != nil && !slices.ContainsFunc(list, f.Is) {
			list = append(list, *f)
		}
	}
	return list
}

// Details returns the lines of the story. Each one begins with a line feed.
func (s *Story) Details() string {
	var b strings.Builder
	write := func(prefix string, lines ...string) {
		for _, line := range lines {
			b.WriteString("\n  " + prefix + line)
		}
	}
	width := 0
	for _, e := range s.Events {
		width = max(width, len(ledger.When(e.At)))
	}
	write("", s.Intro...)
	for _, e := range s.Events {
		write(fmt.Sprintf("%*s  ", width, ledger.When(e.At)), e.Text)
	}
	write("", s.Remarks()...)
	return b.String()
}

// Remark is a fact or a doubt.
type Remark struct {
	Code causes.Code `json:"code,omitempty"`
	Text string      `json:"text"`
}

// AddNeeded adds a fault that a failure needs, unless the story has it or has no events.
func (s *Story) AddNeeded(f ledger.Fault, steps ledger.FaultSteps) {
	if len(s.Events) == 0 || slices.ContainsFunc(s.Events, func(e Event) bool {
		return e.fault() != nil && e.fault().Is(f) || e.At == f.Time() && (e.Kind == ledger.Workload || e.Kind == ledger.Varied)
	}) {
		return
	}
	for _, step := range FaultSteps(steps, f) {
		e := EventOf(&causes.Entry{Event: f.StepEvent(step)})
		e.needed = true
		s.Add(e)
	}
}

// Remarks returns the lines that follow the events.
func (s *Story) Remarks() []string {
	labelled := func(label string, all []Remark) []string {
		return xslices.Map(all, func(r Remark) string { return label + r.Text })
	}
	return slices.Concat(labelled("", s.Facts), labelled("not known: ", s.Doubts), xslices.Map(s.Also, func(text string) string { return "also " + text }))
}

// AddFact adds to Facts. The code is for JSON, and may be "".
func (s *Story) AddFact(code causes.Code, format string, args ...any) {
	s.Facts = append(s.Facts, Remark{code, fmt.Sprintf(format, args...)})
}
