package shares

import (
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
)

// checkSkipped checks that leaders store only those records as final that members have finished (S1).
func (p *partition) checkSkipped() {
	if p.log == nil {
		return
	}
	type leader struct{ broker, leaderEpoch, stateEpoch int32 }
	starts, checked := p.starts(), map[leader]int64{}
	for _, w := range p.writes {
		var load *event
		l := leader{w.Client, w.LeaderEpoch, w.StateEpoch}
		for i, x := range p.loads { // a late write may be from any of these loads
			if (leader{x.Client, x.LeaderEpoch, x.StateEpoch}) == l && x.Done <= w.At {
				load, checked[l] = x, max(checked[l], starts[i])
			}
		}
		if load == nil {
			continue
		}
		require := func(what string) func(*record) {
			return func(r *record) {
				if r.inLog == nil || r.offset >= p.lostFrom {
					return
				}
				if p.skipped.Evaluated++; !p.mayBeFinal(r, load, w.At, nil) {
					p.fail(p.skipped, w.At, w.Client, r.offset, slices.Concat(r.acquired, []*event{load, w}),
						"n%d has %s %s@%d, which no member has accepted or rejected, and which has not reached the delivery limit", w.Client, checks.Words(what), p.name, r.offset)
				}
			}
		}
		p.each(checked[l], w.Start-1, require("moved the start offset past"))
		checked[l] = max(checked[l], w.Start)
		for _, s := range w.States {
			if s.Final() {
				p.each(s.First, s.Last, require("stored a final state for"))
			}
		}
	}
}

// starts returns for each load an offset at or above its start. Until the first write, each load chooses the start again by
// share.auto.offset.reset, and only its first requests show the result.
func (p *partition) starts() []int64 {
	starts := make([]int64, len(p.loads))
	for i, l := range p.loads {
		if starts[i] = l.Start; l.Start >= 0 {
			continue
		}
		shown := clock.Never
		if k := slices.IndexFunc(p.writes, func(w *event) bool { return w.Client == l.Client && w.LeaderEpoch == l.LeaderEpoch && w.At >= l.Done }); k >= 0 {
			starts[i], shown = p.writes[k].Start, p.writes[k].At
		}
		if k := slices.IndexFunc(p.acquired, func(e *event) bool { return slices.Contains(e.loads, l) }); k >= 0 {
			starts[i], shown = max(starts[i], p.acquired[k].First), min(shown, p.acquired[k].Done)
		}
		if p.certain(l.Client, l.At, shown).Earliest {
			starts[i] = 0
		} else if shown == clock.Never {
			starts[i] = math.MaxInt64
		}
	}
	return starts
}

// mayBeFinal reports whether a leader has a reason to consider a record final at some time, other than one acknowledgement.
func (p *partition) mayBeFinal(r *record, load *event, at clock.Instant, except *event) bool {
	return slices.ContainsFunc(r.acks, func(e *event) bool {
		return e != except && e.At <= at && e.Ack != history.AckRelease && e.Ack != history.AckRenew
	}) ||
		p.mayBeGone(r) || p.mayBeAtLimit(r, load, at)
}

// mayBeGone reports whether a leader may pass a record without an acknowledgement, because it is deleted or aborted.
func (p *partition) mayBeGone(r *record) bool {
	return p.log == nil || r.inLog == nil || r.offset < p.log.Start || r.offset >= p.lostFrom || (r.inLog.Aborted || p.undecided(r)) && p.everCommitted ||
		r.inLog.Obsolete && p.compacted()
}

// undecided reports whether the transaction of a record may have had another marker, which an allowed loss has removed.
func (p *partition) undecided(r *record) bool {
	return r.inLog.Marker > 0 && r.inLog.Marker >= p.lostFrom
}

func (p *partition) compacted() bool { return p.log.Compacted || p.a.Topic(p.Topic).Compacted }

// mayBeAtLimit reports whether a record may have had its last delivery. A lost delivery shows in the write of its release, unless
// its lock has expired and that write has failed.
func (p *partition) mayBeAtLimit(r *record, load *event, at clock.Instant) bool {
	if r.excusedAt != 0 && r.excusedAt <= at {
		return true
	}
	seen, since := r.deliveries(at, math.MaxInt16)
	if seen >= int(p.leastLimit) {
		return true
	}
	if seen+p.lostFetches(load.Client, "", max(since, load.Done), at.Add(early-p.leastLock)) < int(p.leastLimit) {
		return false
	}
	r.excusedAt = at
	return true
}

// deliveries returns the highest delivery count below a bound that frames have shown by some time, and the earliest time at
// which that delivery may have begun.
func (r *record) deliveries(at clock.Instant, below int16) (n int, since clock.Instant) {
	for _, e := range r.acquired {
		if e.At <= at && int(e.Deliveries) > n && e.Deliveries < below {
			n, since = int(e.Deliveries), e.At
		}
	}
	for _, w := range r.written {
		if w.by.At <= at && w.Deliveries < below {
			n = max(n, int(w.Deliveries))
		}
	}
	return n, since
}

// lostFetches counts the fetches at a broker that may have acquired records unseen between two instants. An empty member
// stands for all.
func (g *group) lostFetches(broker int32, member string, from, to clock.Instant) (n int) {
	for _, e := range g.lost {
		if e.Broker == broker && (member == "" || e.Member == member) && e.At <= to && e.Done.Add(unanswered) >= from {
			n++
		}
	}
	return n
}
