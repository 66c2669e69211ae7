package rounds

import (
	"math"
	"slices"
	"time"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

// FaultLog has the faults and events that have happened in a run, in the order of their beginnings.
type FaultLog []loggedFault

type loggedFault struct {
	faults.Fault
	nodes    []string // for a link those of both sides, the left one first
	from, to time.Duration
}

// openEnd is the end of a fault that lasts until a moment or a call. Durations can be added to it.
const openEnd time.Duration = math.MaxInt64 / 2

// Add adds a fault that begins.
func (l *FaultLog) Add(at time.Duration, f faults.Fault, nodes []string) {
	to := at + time.Duration(f.For)
	if f.Until.When != "" || f.For == 0 && !catalog.Of(f.Action).EndsAtOnce() && !service.IsEvent(f) {
		to = openEnd
	}
	*l = append(*l, loggedFault{f, slices.Clone(nodes), at, to})
}

// EndAll ends the faults that last.
func (l FaultLog) EndAll(at time.Duration) {
	for i := range l {
		l[i].to = min(l[i].to, at)
	}
}

// EndAt ends the faults without a duration whose first target is among some nodes.
func (l FaultLog) EndAt(at time.Duration, nodes []string) {
	for i, f := range l {
		if f.to == openEnd && len(f.nodes) > 0 && slices.Contains(nodes, f.nodes[0]) {
			l[i].to = at
		}
	}
}

// Span returns when the first fault began, and when the last one ends. The log must not be empty.
func (l FaultLog) Span() (from, to time.Duration) {
	return l[0].from, slices.Max(xslices.Map(l, func(f loggedFault) time.Duration { return f.to }))
}

// recovered returns until when clients may get errors. Back-offs double, so a client notices the end of a fault at most as much later
// as the fault lasted.
func (f loggedFault) recovered() time.Duration {
	const recovery, longestBackoff = 10 * time.Second, 2 * time.Minute // the latter is TCP's
	return f.to + recovery + min(f.to-f.from, longestBackoff)
}

// Recovered returns when the last fault or event has stopped mattering. That lies ahead while one lasts.
func (l FaultLog) Recovered() (at time.Duration) {
	const least = 30 * time.Second // more than for the warning about an exit, because a redelivery loop fails the test
	for _, f := range l {
		if at = max(at, f.to); !service.IsEvent(f.Fault) {
			at = max(at, f.recovered(), f.to+least)
		}
	}
	return at
}

// PartitionsNoticed is how long clients may take to notice new partitions. Sarama's default is the longest.
const PartitionsNoticed = 10 * time.Minute

// AddsPartitions reports whether an event has added partitions or topics.
func (l FaultLog) AddsPartitions() bool {
	return slices.ContainsFunc(l, func(f loggedFault) bool { return f.Action == service.AddPartitions || f.Action == service.AddTopics })
}

// before returns the faults that may have caused something at a time: the one that has ended last, however long ago, and those
// that have ended within an aftermath before it.
func (l FaultLog) before(at, aftermath time.Duration) FaultLog {
	begun, last := xslices.Filter(l, func(f loggedFault) bool { return f.from <= at }), time.Duration(0)
	for _, f := range begun {
		last = max(last, min(f.to, at))
	}
	return xslices.Filter(begun, func(f loggedFault) bool { return f.to+aftermath >= last })
}
