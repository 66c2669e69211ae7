package rounds

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// Ended is an outage that is judged afterwards, by the times of the effects. A Go test states its promises only after the faults.
type Ended struct {
	outage   Outage
	at       time.Duration
	excuse   service.Standstill // for a standstill
	machines []string           // of the services that ran then
}

// At returns the last time at which the fault was seen.
func (e Ended) At() time.Duration { return e.at }

// Keep returns a list with the present state of the outage, in place of an earlier one. It precedes End.
func (o *Outage) Keep(list []Ended, now time.Duration) []Ended {
	excused := *o
	excused.Excuse()
	e := Ended{outage: *o, at: now, excuse: excused.Standstill}
	for _, s := range o.Services() {
		e.machines = append(e.machines, s.Machines...)
	}
	return append(slices.DeleteFunc(list, func(old Ended) bool { return old.outage.alone == o.alone }), e)
}

// Review takes a check whose records all have their effects. It returns a failure if they have waited for the end of the fault.
// allowed is Outage.Allowed.
func (e Ended) Review(b *promise.Check, allowed time.Duration) (service.Standstill, *promise.Failure) {
	o := &e.outage
	o.Allowed = allowed
	if o.hopeless {
		return o.Standstill, nil
	}
	effects := b.Timed()
	hasTime := func(x promise.Effect) bool { return x.At < e.at || slices.Contains(e.machines, x.Machine) }
	if !slices.ContainsFunc(effects, hasTime) { // the test may copy them from a store at its end
		o.fault.Explain("the test recorded all outputs after the fault, so their times are unknown")
		return service.Standstill{}, nil
	}
	work := WorkOn(b.Records, effects)
	longest, open, since := Standstills(work, o.alone, e.at)
	if o.served > 0 {
		stood, _, _ := Standstills(work, o.served, min(e.at, cmp.Or(since, e.at)))
		o.warnOfLateRecovery(stood)
	}
	switch {
	case open < 0:
	case o.served == 0 || e.at-max(since, o.served) < o.Limit():
		o.fault.Explain("records were still waiting when the fault ended, but not for long enough for a verdict")
		if o.stood = e.at - max(since, o.served); o.served > 0 && o.stood >= o.expected() {
			o.warnOfShortFault()
		}
	case e.excuse.Warning != "":
		return e.excuse, nil
	default:
		f := &promise.Failure{Kind: promise.Stopped, Promise: b.Title, Subject: "stands still" + o.While()}
		f.Headline = fmt.Sprintf("%s: processing stalls%s (no record is lost): %v was acknowledged at %s, but processed only at %s, after that fault ended",
			b.Title, promise.OutageWords(o.While()), b.Records[open], promise.When(work[open].From), promise.When(work[open].To))
		o.Tell(f, e.at)
		return service.Standstill{}, f
	}
	o.Longest = clock.Duration(longest)
	return o.Standstill, nil
}

// Standstills takes work in the order of its beginnings. It returns the longest time within a span for which the same work was the
// oldest unfinished one. open is the index of that work at the end, or -1, and since is when it became the oldest.
func Standstills(work []Work, from, to time.Duration) (longest time.Duration, open int, since time.Duration) {
	since = from
	for i, w := range work {
		if w.From >= to {
			break
		}
		since = max(since, w.From)
		longest = max(longest, min(w.To, to)-since)
		if w.To >= to {
			return longest, i, since
		}
		since = max(since, w.To)
	}
	return longest, -1, 0
}
