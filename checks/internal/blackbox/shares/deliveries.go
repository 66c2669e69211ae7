package shares

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
)

// early is how much too early a lock may expire: the timers of Kafka count milliseconds.
const early = 5 * clock.Millisecond

// checkResponses compares each acquired range with its request and with the log (S1, S6, S7).
func (p *partition) checkResponses() {
	for i, e := range p.acquired {
		fail := func(offset int64, format string, args ...any) {
			p.fail(p.uncommitted, e.Done, e.Broker, offset, []*event{e}, format, args...)
		}
		if n := e.Before + int32(len(e.Records)); e.Limit > 0 {
			if p.limit.Evaluated++; n > e.Limit {
				p.fail(p.limit, e.Done, e.Broker, e.First, []*event{e}, "n%d has acquired at least %d records for a fetch in record-limit mode with MaxRecords %d", e.Broker, n, e.Limit)
			}
		}
		if before := p.acquired[max(i-1, 0)]; i > 0 && before.At == e.At && before.Done == e.Done && before.Member == e.Member && before.Last >= e.First {
			fail(e.First, "a response of n%d has the offset %d of %s after the offset %d", e.Broker, e.First, p.name, before.Last)
		}
		if p.log == nil || e.Corrupt {
			continue
		}
		committed, got := p.certain(e.Broker, e.At, e.Done).Committed, e.Records
		p.each(e.First, min(e.Last, p.lostFrom-1), func(r *record) {
			p.uncommitted.Evaluated++
			if len(got) == 0 || got[0].Offset != r.offset {
				if !p.mayBeGone(r) {
					p.fail(p.skipped, e.Done, e.Broker, r.offset, []*event{e}, "n%d has acquired %s@%d for a response without this record, so the member takes it for a gap", e.Broker, p.name, r.offset)
				}
				return
			}
			switch {
			case r.inLog == nil && r.offset < p.log.End && (r.offset < p.log.Start || p.compacted()):
			case r.inLog != nil && r.offset < p.log.Start && r.inLog.ShareRecord != got[0]:
				// A follower can't detect that it diverges below the log start offset, so its files may keep other records there.
			case r.inLog == nil || r.inLog.ShareRecord != got[0]:
				fail(r.offset, "n%d has delivered a record at %s@%d that is not in the final log, so it was not committed", e.Broker, p.name, r.offset)
			case committed && r.inLog.Aborted && !p.undecided(r):
				fail(r.offset, "n%d has delivered %s@%d of an aborted transaction, although share.isolation.level is read_committed", e.Broker, p.name, r.offset)
			}
			got = got[1:]
		})
	}
}

// checkDeliveries checks the deliveries and the acknowledgements of one record (S2, S3, S4).
func (p *partition) checkDeliveries(r *record) {
	for i, e := range r.acquired {
		p.checkCount(r, e)
		p.checkLoaded(r, e)
		for _, before := range r.acquired[:i] {
			if sameLoad(before, e) {
				p.checkPair(r, before, e)
			}
		}
	}
	for _, ack := range r.acks {
		if ack.Outcome != history.OK || len(ack.loads) == 0 {
			continue
		}
		p.checkHolder(r, ack)
		p.checkExpired(r, ack)
		if ack.Ack != history.AckAccept && ack.Ack != history.AckReject {
			continue
		}
		p.again.Evaluated++
		if i := slices.IndexFunc(r.acquired, func(e *event) bool { return ack.Done < e.At && p.knows(e, ack, r) }); i >= 0 {
			e := r.acquired[i]
			p.fail(p.again, e.Done, e.Broker, r.offset, []*event{ack, e}, "n%d has delivered %s@%d again, after n%d had confirmed its %v", e.Broker, p.name, r.offset, ack.Broker, checks.Words(ack.Ack.String()))
		}
	}
}

func (p *partition) checkCount(r *record, e *event) {
	p.counts.Evaluated++
	if len(p.settings) > 0 && e.Deliveries > p.mostLimit {
		p.fail(p.counts, e.Done, e.Broker, r.offset, r.acquired, "n%d has delivered %s@%d with the count %d; share.delivery.count.limit is %d", e.Broker, p.name, r.offset, e.Deliveries, p.mostLimit)
		return
	}
	if e.Deliveries == 1 || len(e.loads) == 0 {
		return
	}
	if seen, _ := r.deliveries(e.Done, e.Deliveries); e.Deliveries < 1 || int(e.Deliveries) > seen+1+p.lostFetches(e.Broker, "", e.loads[0].Done, e.Done) {
		p.fail(p.counts, e.Done, e.Broker, r.offset, r.acquired, "n%d has delivered %s@%d with the count %d, after %d deliveries", e.Broker, p.name, r.offset, e.Deliveries, seen)
	}
}

// checkLoaded compares a delivery with the state that its leader has read.
func (p *partition) checkLoaded(r *record, e *event) {
	final, counted := len(e.loads) > 0, len(e.loads) > 0
	for _, l := range e.loads {
		s := stateOf(l, r.offset)
		final, counted = final && (r.offset < l.Start || s.Final()), counted && s.Deliveries >= e.Deliveries
	}
	if events := append(slices.Clip(e.loads), e); final {
		p.fail(p.again, e.Done, e.Broker, r.offset, events, "n%d has delivered %s@%d, which is final in the state that it has read", e.Broker, p.name, r.offset)
	} else if counted {
		p.fail(p.counts, e.Done, e.Broker, r.offset, events, "n%d has delivered %s@%d with the count %d, which is not above the stored count", e.Broker, p.name, r.offset, e.Deliveries)
	}
}

// checkPair checks two deliveries from one load, in the order of their responses. Kafka may have acquired them in the other order.
func (p *partition) checkPair(r *record, a, b *event) {
	if a.Deliveries > b.Deliveries && a.Done >= b.At {
		a, b = b, a
	}
	closed := slices.ContainsFunc(p.ended, func(e *event) bool {
		return e.Member == a.Member && e.Broker == a.Broker && e.At <= b.Done && e.Done.Add(p.Delay) >= a.At
	})
	p.holders.Evaluated++
	if until := p.lockedUntil(r, a, b.At); !closed && b.Done.Add(early) < until && !released(r, a, b.Done) {
		p.fail(p.holders, b.Done, b.Broker, r.offset, []*event{a, b}, "n%d has delivered %s@%d to %v, although %v has its lock until at least %v",
			b.Broker, p.name, r.offset, checks.Member(b.Member), checks.Member(a.Member), until)
	}
	if b.Deliveries < a.Deliveries || b.Deliveries == a.Deliveries && !closed { // some releases of Kafka take a count back at a close
		p.fail(p.counts, b.Done, b.Broker, r.offset, []*event{a, b}, "n%d has delivered %s@%d with the count %d, after the count %d", b.Broker, p.name, r.offset, b.Deliveries, a.Deliveries)
	}
}

// lockedUntil returns the earliest end of the lock of a delivery, with the renewals that were confirmed before some time.
func (p *partition) lockedUntil(r *record, e *event, at clock.Instant) clock.Instant {
	until := e.At.Add(min(e.Lock, p.certain(e.Broker, e.At, e.Done).Lock))
	for _, ack := range r.acks {
		if ack.Ack == history.AckRenew && ack.Outcome == history.OK && ack.Member == e.Member && ack.At >= e.Done && ack.Done < at && sameLoad(ack, e) {
			until = ack.At.Add(p.certain(e.Broker, ack.At, ack.Done).Lock)
		} else if ack.Ack == history.AckRenew && ack.Member == e.Member && ack.Done >= e.At { // the duration may be shorter by now
			until = min(until, ack.At.Add(p.leastLock))
		}
	}
	return until
}

// released reports whether the holder may have released a delivered record by some time.
func released(r *record, e *event, at clock.Instant) bool {
	return slices.ContainsFunc(r.acks, func(ack *event) bool {
		return ack.Ack == history.AckRelease && ack.Member == e.Member && ack.Broker == e.Broker && ack.At <= at && ack.Done >= e.At
	})
}

// checkHolder checks that a confirmed acknowledgement is not from a member that has lost the record to another one. Kafka
// confirms any acknowledgement below the start offset.
func (p *partition) checkHolder(r *record, ack *event) {
	p.holders.Evaluated++
	for _, other := range r.acquired {
		if other.Member == ack.Member || other.Done >= ack.At || !sameLoad(other, ack) {
			continue
		}
		regained := slices.ContainsFunc(r.acquired, func(e *event) bool {
			return e.Member == ack.Member && e.Broker == ack.Broker && e.At <= ack.Done && e.Done >= other.At && e.Deliveries >= other.Deliveries
		})
		if !regained && p.lostFetches(ack.Broker, ack.Member, other.At, ack.Done) == 0 && !p.mayBeFinal(r, ack.load(), ack.Done, ack) {
			p.fail(p.holders, ack.Done, ack.Broker, r.offset, []*event{other, ack}, "n%d has confirmed the %v of %s@%d by %v, although it has delivered the record to %v",
				ack.Broker, checks.Words(ack.Ack.String()), p.name, r.offset, checks.Member(ack.Member), checks.Member(other.Member))
			return
		}
	}
}

// late is how much too late the lock of an undisturbed broker may expire.
const late = 500 * clock.Millisecond

// checkExpired checks that a confirmed acknowledgement does not come long after the end of its lock.
func (p *partition) checkExpired(r *record, ack *event) {
	var e *event
	for _, x := range r.acquired {
		if x.Member == ack.Member && x.At <= ack.Done && (x.At < ack.At || x.Done < ack.Done) { // not the fetch of the same request
			e = x
		}
	}
	if e == nil || !sameLoad(e, ack) || ack.At <= e.Done.Add(e.Lock+late+p.Delay) {
		return
	}
	renewed := slices.ContainsFunc(r.acks, func(x *event) bool { return x != ack && x.Member == ack.Member && x.Done >= e.At && x.At <= ack.Done })
	if !renewed && !p.delayed(ack.Broker, e.At, ack.At) && p.lostFetches(ack.Broker, ack.Member, e.At, ack.Done) == 0 && !p.mayBeFinal(r, ack.load(), ack.Done, ack) {
		p.fail(p.holders, ack.Done, ack.Broker, r.offset, []*event{e, ack}, "n%d has confirmed the %v of %s@%d by %v, whose lock had to expire at %v",
			ack.Broker, checks.Words(ack.Ack.String()), p.name, r.offset, checks.Member(ack.Member), e.Done.Add(e.Lock))
	}
}

// delayed reports whether a fault may have delayed a timer of a broker that was set and due between two instants.
func (c *checker) delayed(broker int32, from, to clock.Instant) bool {
	active := 0
	for i := range c.a.Faults {
		switch f := &c.a.Faults[i]; {
		case f.Node != broker && f.Node != 0 || f.At > to:
		case f.Kind == checks.Pause || f.Kind == checks.Slow:
			active++
		case (f.Kind == checks.Resume || f.Kind == checks.Recovered) && f.At < from:
			active = max(active-1, 0)
		}
	}
	return active > 0
}

// knows reports whether the leader that made a delivery must have known of an earlier acknowledgement. A deposed leader need not.
func (p *partition) knows(e, ack *event, r *record) bool {
	if len(e.loads) == 0 {
		return false
	}
	if sameLoad(e, ack) {
		return true
	}
	if !p.complete(checks.ShareLog) || p.resetBetween(ack.loads[0].At, e.loads[len(e.loads)-1].Done) || !p.mustBeStored(r, ack) {
		return false
	}
	for _, l := range e.loads {
		// A read that raises no epoch writes nothing, so a deposed coordinator can answer it.
		fresh := l.At > ack.Done && !slices.ContainsFunc(r.written, func(w written) bool { return w.by.Broker != l.Broker })
		if slices.ContainsFunc(ack.loads, func(old *event) bool {
			return l.LeaderEpoch < old.LeaderEpoch || l.LeaderEpoch == old.LeaderEpoch && !fresh
		}) {
			return false
		}
	}
	return true
}

// mustBeStored reports whether a confirmed accept or reject must be in the stored state.
func (p *partition) mustBeStored(r *record, ack *event) bool {
	final, available := int16(-1), int16(-1)
	for _, w := range r.written {
		if !w.Final() {
			available = max(available, w.Deliveries)
		} else if w.by.Outcome == history.OK && w.by.Done <= ack.Done {
			final = max(final, w.Deliveries)
		}
	}
	if final >= 0 {
		return final >= available // in Kafka the higher count wins, also if it comes from a late write of an earlier load
	}
	// Without a write, the record was below a start offset that the leader had only in memory.
	held := slices.ContainsFunc(r.acquired, func(e *event) bool { return e.Member == ack.Member && sameLoad(e, ack) })
	return held && !p.mayBeGone(r) && !p.mayBeAtLimit(r, ack.load(), ack.Done)
}
