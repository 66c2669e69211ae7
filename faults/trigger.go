package faults

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
)

// Step is one condition of a trigger: an event has happened Count times, a state holds, or a duration
// has passed.
type Step struct {
	Event Event
	Count int64          // how often Event must happen after the previous condition was met; 1 for a state
	Later clock.Duration // a duration, instead of Event and Count
}

func (s Step) String() string {
	switch {
	case s.Later != 0:
		return s.Later.String() + " later"
	case s.Event.What.State():
		return "when " + s.Event.String()
	}
	return "after " + s.Event.times(s.Count)
}

// Anchored reports whether the fault has a trigger instead of a time.
func (f Fault) Anchored() bool { return len(f.Steps) > 0 }

// When returns the time of the fault, or its trigger with the colon, in the form that Parse reads.
func (f Fault) When() string {
	if !f.Anchored() {
		return f.At.String()
	}
	return f.anchor() + ":"
}

// anchor returns the trigger of the fault without its colon; "" without one.
func (f Fault) anchor() string {
	if !f.Anchored() {
		return ""
	}
	var parts []string
	if f.At != 0 {
		parts = append(parts, "after "+f.At.String())
	}
	for _, s := range f.Steps {
		parts = append(parts, s.String())
	}
	if f.Before.What != "" {
		parts = append(parts, "before the next "+f.Before.String())
	}
	return strings.Join(parts, ", ")
}

// Anchored reports whether any fault of the schedule has a trigger.
func (s Schedule) Anchored() bool { return slices.ContainsFunc(s, Fault.Anchored) }

// CheckAnchors returns an error for the first trigger that names an unknown node, client or partition.
func CheckAnchors(s Schedule, brokers, clients, partitions []string) error {
	for _, f := range s {
		events := []Event{f.Before}
		for _, st := range f.Steps {
			events = append(events, st.Event)
		}
		for _, e := range events {
			if err := e.check(brokers, clients, partitions); err != nil {
				return fmt.Errorf("fault %q: %w", f.When()+" "+f.String(), err)
			}
		}
	}
	return nil
}

func (e Event) check(brokers, clients, partitions []string) error {
	var known []string
	switch e.What.Subject() {
	case SomePartition:
		known = partitions
	case SomeBroker:
		known = brokers
	case SomeClient:
		known = clients
	case SomeNode:
		known = slices.Concat(brokers, clients)
	}
	if e.Of != "" && !slices.Contains(known, e.Of) {
		return fmt.Errorf("%s: there is no %s %s; there are %s", e, e.What.Subject(), e.Of, strings.Join(known, ", "))
	}
	names := []string{e.On}
	if e.Set != "" {
		names = append(names, strings.Split(e.Set, ", ")...)
	}
	for _, n := range names {
		if n != "" && !slices.Contains(brokers, n) {
			return fmt.Errorf("%s: there is no broker %s; there are %s", e, n, strings.Join(brokers, ", "))
		}
	}
	return nil
}
