package promise

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/report/explain"
	"trial/internal/service"
	"trial/internal/xslices"
)

// Story is what a run shows about a failure. Each text is a sentence in one line.
type Story struct {
	Intro  []string // says what the events are about
	Events []Event  // in the order of the run
	Facts  []string // that have no time
	Doubts []string // what the run does not show
	Also   []string // further things that are wrong

	releaseDoubt string          // the doubt that the code can settle
	codes        map[string]Code // of Facts and Doubts, by their texts
}

// Event is something that has happened in a run.
type Event struct {
	At    time.Duration
	Text  string
	Wrong bool // what the service did wrong, or where the record was lost
	// Proves says that the event is evidence for the cause.
	Proves bool
	Data

	step    Step   // of a wrong event that has lost the record
	machine string // that has done a wrong event; "" for the brokers
	detail  bool   // it is left out if the story is too long
	fault   *Fault // that it tells, or nil
	leads   bool   // it comes before the other events of its time, as a fault does
	needed  bool   // its fault is told only because the run needs it
	ofLoad  bool   // it tells a change of the load
	aside   bool   // it repeats the reason or other events, or has come after the loss, so a short report leaves it out
	origin  origin
}

// origin is the place of an event in one of the logs of a run. Many events can have the same virtual time, and only their log has
// their order then.
type origin struct {
	log   eventLog
	index int
}

type eventLog uint8

const (
	noLog eventLog = iota
	deliveryLog
	statementLog
	outputLog
	effectLog
)

// phase orders the events of one time. Programs react to faults and deliveries, but a fault "after" a moment follows that moment.
func (e Event) phase() int {
	const fault, delivery, reaction, faultAfter = 0, 1, 2, 3
	switch {
	case e.leads:
		return fault
	case e.origin.log == deliveryLog:
		return delivery
	case e.fault == nil:
		return reaction
	}
	entry, err := service.ParseEntry("0s " + e.fault.Text)
	if err == nil && entry.Request.When == faults.After {
		return faultAfter
	}
	return fault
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
			if a, b := all[i].origin, all[k].origin; a.log == b.log && b.index < a.index {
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

// Suspects returns the faults of the story, in order. Shrinking tries them first.
func (s *Story) Suspects() (list Faults) {
	for _, e := range s.Events {
		if e.fault != nil && !e.needed {
			list = xslices.AppendNew(list, *e.fault)
		}
	}
	return list
}

// Faults returns all faults that the story shows, in order.
func (s *Story) Faults() (list Faults) {
	for _, e := range s.Events {
		if e.fault != nil {
			list = xslices.AppendNew(list, *e.fault)
		}
	}
	return list
}

// Steps returns the events for a page.
func (s *Story) Steps() []explain.Step {
	return xslices.Map(s.Events, func(e Event) explain.Step { return explain.Step{At: clock.Instant(e.At), Text: e.Text, Wrong: e.Wrong} })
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
		width = max(width, len(When(e.At)))
	}
	write("", s.Intro...)
	for _, e := range s.Events {
		write(fmt.Sprintf("%*s  ", width, When(e.At)), e.Text)
	}
	write("", s.Remarks()...)
	return b.String()
}

// Remarks returns the lines that follow the events.
func (s *Story) Remarks() []string {
	lines := slices.Clone(s.Facts)
	for _, doubt := range append([]string{s.releaseDoubt}, s.Doubts...) {
		if doubt != "" {
			lines = append(lines, "not known: "+doubt)
		}
	}
	return append(lines, xslices.Map(s.Also, func(text string) string { return "also " + text })...)
}

// Remark is a fact or a doubt.
type Remark struct {
	Code Code   `json:"code,omitempty"`
	Text string `json:"text"`
}

// Coded returns the facts and the doubts with their codes. Those that were appended directly have none.
func (s *Story) Coded() (facts, doubts []Remark) {
	coded := func(text string) Remark { return Remark{s.codes[text], text} }
	if s.releaseDoubt != "" {
		doubts = []Remark{{doubtInFlight, s.releaseDoubt}}
	}
	return xslices.Map(s.Facts, coded), append(doubts, xslices.Map(s.Doubts, coded)...)
}

// AddFact adds to Facts, with a code for JSON.
func (s *Story) AddFact(code Code, format string, args ...any) {
	s.Facts = append(s.Facts, s.remark(code, format, args...))
}

// remark notes the code of a fact or a doubt, and returns its text. Copies of the story keep their codes.
func (s *Story) remark(code Code, format string, args ...any) string {
	text, codes := fmt.Sprintf(format, args...), map[string]Code{}
	maps.Copy(codes, s.codes)
	codes[text], s.codes = code, codes
	return text
}

// When formats a time of a run, to the millisecond.
func When(at time.Duration) string {
	return fmt.Sprintf("%d.%03ds", at/time.Second, at%time.Second/time.Millisecond)
}

// Steps formats the steps of an explanation like the story of a record. Each one begins with a line feed.
func Steps(steps []explain.Step) string {
	var s Story
	for _, x := range steps {
		s.Add(Event{At: time.Duration(x.At), Text: strings.TrimSuffix(x.Text, ".")})
	}
	return s.Details()
}
