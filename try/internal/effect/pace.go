package effect

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/verdict"
)

// noteFirst keeps the first effect of each record before the faults. The log has only the rows of the latest query.
func (f *Flow) noteFirst() {
	for _, x := range f.log.Effects[f.noted:] {
		if !f.hasFirst[x.ID] {
			f.first, f.hasFirst[x.ID] = append(f.first, x), true
		}
	}
	f.noted = len(f.log.Effects)
}

// LongestWait returns promise.EffectWait for the records since a time, before the faults.
func (t *Tracker) LongestWait(since time.Duration) (longest time.Duration) {
	for _, f := range t.Flows {
		records := xslices.Filter(f.covered(t.traffic).By(f.by.ID), func(x promise.Record) bool { return x.At >= since })
		longest = max(longest, promise.EffectWait(records, f.first))
	}
	return longest
}

// MayBatch reports whether a record has waited so long that the services may collect records. Their timer or their count may have
// ended just after the load, which has taken a given time. Rows are read only after it, so commits stand for them.
func (t *Tracker) MayBatch(load time.Duration) bool {
	const promptly = 300 * time.Millisecond
	if !slices.ContainsFunc(t.Flows, func(f *Flow) bool { return f.Rows != nil }) {
		return t.LongestWait(0) > promptly
	}
	commits, _ := t.w.Witness.CommitWait(t.traffic.Inputs())
	return commits > promptly || t.LongestWait(0) > load+promptly
}

// assumedPace returns the pace that a wait allows before the faults, when the true one is not known. It is 0 if the services are
// not just slow, and in real time, where the user would wait half an hour for a service that does not work.
func (t *Tracker) assumedPace() (p promise.Pace) {
	mayCome := func(f *Flow) bool {
		hasWrongIDs := len(f.unmatched) >= len(f.Missing) && len(f.unmatched) == len(f.log.Effects)
		return len(f.Missing) > 0 && !hasWrongIDs && (f.needsEffects() || t.Measures || len(f.log.Effects) == 0)
	}
	if t.w.Round() > 0 || t.w.RealTime || t.w.Waiting.ShortFirstWait || !slices.ContainsFunc(t.Flows, mayCome) {
		return p
	}
	return promise.Pace{Effects: max(promise.LongestPace, t.Outage.Allowed/2)}
}

// mayComeLate reports whether the missing effects deserve sequence.LastWait.
func (t *Tracker) mayComeLate() bool {
	return !t.waitedInVain && slices.ContainsFunc(t.Flows, func(f *Flow) bool {
		first := xslices.Find(f.covered(t.traffic), func(x *promise.Record) bool { return f.Missing[f.by.ID(*x)] })
		return first != nil && f.needsEffects() && !t.w.HasKnownStall(*first)
	})
}

// slowerNotes is called when effects are still missing before any fault. It returns a note if the services may only be slow.
func (t *Tracker) slowerNotes(waited time.Duration) []verdict.Note {
	if t.assumedPace().Effects == 0 || t.progress > 0 && t.committedPast() {
		return nil
	}
	const format = "Trial waited %v for outputs in the fault-free run. If the services flush less often, or only write full batches, " +
		"set a flush interval of at most %d minutes for the test"
	return []verdict.Note{verdict.Notef("maybe-slow", format, waited.Round(time.Minute), promise.LongestPace/time.Minute)}
}
