package faults

import (
	"slices"
	"strconv"
	"strings"

	"trial/clock"
)

// preposition is the word between the class of requests and the targets.
func (f Fault) preposition() string {
	switch {
	case f.Action == Refuse && !f.OneWay:
		return "at"
	case f.Action == Deny:
		return "to"
	}
	return "from"
}

// Fault is one fault: an action on targets, at a given time or when a trigger occurs. It ends by itself
// after For.
type Fault struct {
	At     clock.Instant // time of the fault; with Steps, the time from which on their events are counted
	Steps  []Step        // its trigger: the fault is injected when the last condition is met
	Before Event         // the fault is skipped if this has happened after the last event of Steps; What is "" without it
	Action Action
	Class  string     // of Hold, Late and Refuse: the class of requests, as the simulation names it. Of Deny: the permission
	Error  string     // of Refuse: the name of the error
	File   FileFault  // the operation on a file with which the fault begins, if any
	Timer  TimerFault // the timer with which the fault begins, if any
	Left   []Target   // the targets; the sending side if OneWay
	Right  []Target   // the other side of a cut, clog, slow, reset or flip
	OneWay bool       // only packets from Left to Right. Of Refuse: see RefusesClient
	After  Change     // of Late: the messages arrive after this change, and By later
	By     clock.Duration
	For    clock.Duration

	Request RequestFault // the moment of a client with which the fault begins, if any
	Thread  string       // of Stall, in the log: the name of the thread that was delayed
	Topic   string       // of Deny and Refuse: the only topic that it concerns, if any. Refuse may name a partition
	Text    string       // of Refuse: selects the statements or calls, if not all
	Detail  string       // of an event of a service's load: the words after the action
	// Until is an injection point that ends the fault, once For has also passed; For may then be zero. The fault also ends
	// if the wait for that point times out. When the end is logged, For is the actual duration.
	Until RequestFault
}

// String returns the fault without its time or trigger, in the form that Parse reads.
func (f Fault) String() string {
	var b strings.Builder
	b.WriteString(string(f.Action))
	if f.Detail != "" {
		b.WriteString(" " + f.Detail)
	}
	if f.Topic != "" {
		b.WriteString(" " + f.Class + " of " + f.Topic + " " + f.preposition())
	} else if f.Text != "" {
		b.WriteString(" " + f.Class + " " + strconv.Quote(f.Text) + " " + f.preposition())
	} else if f.Class != "" {
		b.WriteString(" " + f.Class + " " + f.preposition())
	}
	if f.File.Kind != "" && f.File.When == "" {
		b.WriteString(" " + f.File.Kind + " of")
	}
	if f.Timer.Class != "" && f.Timer.When == "" {
		b.WriteString(" " + f.Timer.Class + " of")
	}
	writeTargets(&b, f.Left)
	if f.Timer.When != "" {
		b.WriteString(" " + f.Timer.moment())
	}
	if f.File.When != "" {
		b.WriteString(" " + f.File.moment())
	}
	if f.Right != nil {
		if f.OneWay {
			b.WriteString(" >")
		} else {
			b.WriteString(" |")
		}
		writeTargets(&b, f.Right)
	}
	if f.Error != "" {
		b.WriteString(" with " + f.Error)
	}
	if f.After.Kind != "" {
		b.WriteString(" after " + f.After.String())
	}
	if f.By != 0 {
		b.WriteString(" by " + f.By.String())
	}
	if f.Request.waits() {
		b.WriteString(" " + f.Request.String())
	}
	if f.For != 0 {
		b.WriteString(" for " + f.For.String())
	}
	if f.Until.When != "" {
		b.WriteString(" " + untilWord + " " + f.Until.asEnd())
	}
	return b.String()
}

func writeTargets(b *strings.Builder, ts []Target) {
	for i, t := range ts {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(" " + t.String())
	}
}

// Schedule is a list of faults, ordered by time. Faults with equal times keep their order.
type Schedule []Fault

// Sorted returns the schedule ordered by time. A fault with a trigger stays after the fault before it.
func (s Schedule) Sorted() Schedule {
	type placed struct {
		at clock.Instant
		i  int
	}
	list := make([]placed, len(s))
	for i, f := range s {
		list[i] = placed{f.At, i}
		if f.Anchored() && i > 0 {
			list[i].at = max(f.At, list[i-1].at)
		}
	}
	slices.SortStableFunc(list, func(a, b placed) int { return int(min(1, max(-1, a.at-b.at))) })
	out := slices.Clone(s)
	for i := range list {
		out[i] = s[list[i].i]
	}
	return out
}

// End returns the time at which the last fault of the schedule has ended. For a fault with a trigger it
// uses the earliest possible start.
func (s Schedule) End() clock.Instant {
	var end clock.Instant
	for _, f := range s {
		end = max(end, f.At.Add(f.Longest()))
	}
	return end
}

// String returns one fault a line, with times and triggers first.
func (s Schedule) String() string {
	width := 0
	for _, f := range s {
		if !f.Anchored() {
			width = max(width, len(f.At.String()))
		}
	}
	var b strings.Builder
	for _, f := range s {
		when, gap := f.When(), " "
		if !f.Anchored() {
			gap = strings.Repeat(" ", width-len(when)+2)
		}
		b.WriteString("  " + when + gap + f.String() + "\n")
	}
	return b.String()
}
