package rounds

import (
	"slices"
	"strings"
	"time"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// Work is the time from the acknowledgement of a record to its first effect.
type Work struct{ From, To time.Duration }

// WorkOn returns the work on each record. That on a record without a known effect takes no time.
func WorkOn(records promise.Records, effects []promise.Effect) []Work {
	done := map[string]time.Duration{}
	for _, x := range slices.Backward(effects) {
		done[x.ID] = x.At
	}
	return xslices.Map(records, func(r promise.Record) Work { return Work{r.At, max(r.At, done[r.ID()])} })
}

// Reason returns why a fault has not happened as it is written, or "". If the run is not complete, one that still waits has none.
func (in *Injection) Reason(complete bool) string {
	if complete && !in.decided() {
		return "its trigger did not fire before the round ended"
	}
	if complete && len(in.Why) == 0 && !in.Happened() {
		return in.whyUnmet
	}
	return strings.Join(in.Why, "; ")
}

// Missed returns why the last round of a complete run does not count as a situation, or "". All its faults must have happened as
// they are written, and one of them while a record was unfinished.
func (j *Injector) Missed(work []Work) string {
	why := j.Deviation()
	if why == "" && !slices.ContainsFunc(j.ofLastRound(), func(in *Injection) bool { return len(in.Hits) > 0 && in.meets(work) }) {
		return "no record was in flight at that point"
	}
	return why
}

func (j *Injector) ofLastRound() []*Injection {
	return xslices.Filter(j.Injections, func(in *Injection) bool { return in.Place.Round == j.round })
}

// Deviation returns why a fault of the last round has not happened as it is written, or "".
func (j *Injector) Deviation() string {
	own := j.ofLastRound()
	for _, in := range own {
		if why := in.Reason(true); why != "" && !(service.DelaysLine(in.Fault) && slices.ContainsFunc(own, (*Injection).hasDelayedLine)) {
			return why
		} else if in.idle {
			return "the services sent no such request in that time"
		}
	}
	return ""
}

func (j *Injector) hasRefused(in *Injection) bool {
	return slices.ContainsFunc(in.Hits, func(f promise.Fault) bool { return f.HasRefused(j.Stage) })
}

// hasDelayedLine is enough for a round with several such faults, because some lines run only for the first record.
func (in *Injection) hasDelayedLine() bool {
	return service.DelaysLine(in.Fault) && in.Reason(true) == ""
}

// meets reports whether a fault that has happened has met an unfinished record.
func (in *Injection) meets(work []Work) bool {
	from := time.Duration(in.Hits[0].At)
	to := from
	switch m := in.Request; {
	case service.IsShape(in.Fault), in.Action == service.SingleRecords, in.Action == service.Watch: // they only serve the other faults
		return false
	case service.IsEvent(in.Fault), m.When != "" && !m.Kind.IsStep():
		return true
	case m.When == "":
		to = max(from+time.Duration(in.For), time.Duration(in.Hits[0].Ended))
	case m.Kind == faults.SendRequest, m.Kind == faults.CallRequest, m.Kind == faults.SyncRequest,
		m.Kind == faults.CommitRequest && m.When == faults.Before, m.Kind == faults.FetchRequest && m.When == faults.After:
		return true // the step itself is a part of the work
	}
	return slices.ContainsFunc(work, func(w Work) bool { return w.From <= to && from <= w.To })
}

// KillMeets reports whether a fault that has hit a machine counts for service.Kills. A member of a group fetches all the time, so a
// kill at a fetch does not show that its commits or its effects were met.
func KillMeets(tap *wiretap.Tap, machine string, f faults.Fault) bool {
	return service.KillsAtStep(f) && (f.Request.Kind != faults.FetchRequest || len(tap.UseOf(machine).Groups) == 0)
}
