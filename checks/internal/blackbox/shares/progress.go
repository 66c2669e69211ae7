package shares

import (
	"cmp"
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/engine/kafka/weakness"
)

// recovered reports whether the partition and the coordinators are whole again after the faults.
func (p *partition) recovered() bool {
	return p.a.Recovered != 0 && p.log != nil && p.lostFrom == math.MaxInt64 && p.complete(checks.ShareLog) && p.complete(checks.GroupLog) && !p.forged
}

// checkLags checks that the lag counts no record whose final state was stored (S8). In an idle group it is then 0. It may be
// lower, because a leader does not store that it has passed aborted or compacted records.
func (p *partition) checkLags() {
	for _, d := range p.described {
		if !p.recovered() || d.At < p.a.Recovered || d.Lag == -1 || d.Start < 0 || d.Start > p.log.End {
			continue
		}
		var final []history.ShareState
		for _, w := range p.writes {
			for _, s := range w.States {
				const archiving = 3
				if s.Last >= d.Start && s.Final() && s.Status != archiving && w.Outcome == history.OK && w.Done < d.At && !p.resetBetween(w.At, d.Done) {
					final = append(final, s)
				}
			}
		}
		slices.SortStableFunc(final, func(a, b history.ShareState) int { return cmp.Compare(a.First, b.First) })
		open, next := p.log.End-d.Start, d.Start
		for _, s := range final {
			open, next = open-max(s.Last+1-max(s.First, next), 0), max(next, s.Last+1)
		}
		if p.lag.Evaluated++; d.Lag < 0 || d.Lag > open {
			p.fail(p.lag, d.Done, d.Broker, -1, []*event{d}, "n%d has described the lag of %s as %d, but at most %d offsets are not final", d.Broker, p.name, d.Lag, open)
		}
	}
}

// stableOffset returns the last stable offset. A transaction whose marker was omitted (case T) stays open after retention
// has deleted its records, so the log alone does not show it.
func (p *partition) stableOffset() int64 {
	for _, u := range p.a.Unmarked {
		if u.Part == p.Part && u.Open && len(u.Ranges) > 0 && u.Ranges[0].From < p.log.Start {
			return min(p.log.Stable, p.log.Start)
		}
	}
	return p.log.Stable
}

// unfinished returns the offsets that members can get, and that are not final at the latest leader.
func (p *partition) unfinished() (offsets []int64) {
	if !p.recovered() || (p.outdated || p.deletedLate()) && p.findings.Excuse(weakness.LateShareStateChange, "S9") {
		return nil
	}
	end := p.log.HW
	if p.everCommitted {
		end = min(end, p.stableOffset())
	}
	if len(p.loads) == 0 {
		for _, r := range p.log.Records {
			if p.log.Start <= r.Offset && r.Offset < end {
				offsets = append(offsets, r.Offset)
			}
		}
		return offsets
	}
	last := len(p.loads) - 1
	load, start := p.loads[last], p.starts()[last]
	confirmed := func(w *event) bool { return w.Outcome == history.OK && w.Done >= load.At }
	for _, w := range p.writes {
		if confirmed(w) {
			start = max(start, w.Start)
		}
	}
	p.each(start, end-1, func(r *record) {
		stored := stateOf(load, r.offset).Final() || slices.ContainsFunc(r.written, func(w written) bool { return w.Final() && confirmed(w.by) })
		if !stored && !p.mayBeGone(r) && !p.mayBeAtLimit(r, load, p.At) {
			offsets = append(offsets, r.offset)
		}
	})
	return offsets
}

// checkProgress checks that all records have become final (S9).
func (p *partition) checkProgress() {
	p.progress.Evaluated++
	left := p.unfinished()
	// Unfinished ignores Missed, because the next heartbeat may still assign the partition.
	if len(left) == 0 || slices.Contains(p.Missed, p.Key) && p.findings.Excuse(weakness.DelayedHeartbeat, "S9") {
		return
	}
	var events []*event
	why := "it was never delivered"
	p.each(left[0], left[0], func(r *record) { events = slices.Concat(r.acquired, r.acks) })
	switch {
	case len(p.assigned) == 0:
		why = "the partition was never assigned to a member"
	case len(p.loads) == 0:
		why = "no leader has read the state of the partition"
	case len(events) > 0:
		why = "it is not delivered again"
	}
	p.fail(p.progress, p.At, 0, left[0], events, "%d records of %s do not become final, although all faults have ended and members poll. The first one is at offset %d: %s",
		len(left), p.name, left[0], checks.Words(why))
}
