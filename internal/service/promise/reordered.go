package promise

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"trial/checks/history"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// misplaced explains why two effects are in another order than their records.
func (s *recordStory) misplaced(b *Check) {
	to := max(b.at[0].At, b.at[1].At)
	late := ""
	if x, y := b.at[0].record, b.at[1].record; x != nil && y != nil {
		s.splitKey(*x, *y)
	}
	if b.record.IsRequest() {
		s.bothRequests(b, to)
		if s.swappedUpstream(b) {
			return
		}
	}
	s.overtaken(b)
	for i, r := range []Record{b.record, *b.before} {
		x, id := b.at[i], r.ID()
		s.about(r)
		got := cause(s.reaching(r, x), x, nil)
		s.blameEffect(r, x, got, "the side effect of "+r.place())
		if got != nil {
			if i > 0 && x.At > b.at[0].At { // an exception may have delayed this record
				s.trail = Trail{Record: got.record, ID: id, Machine: got.Machine, From: got.At, To: x.At, Acts: s.trail.Acts}
			}
			if s.about(got.record); got.record.place() != r.place() {
				s.sent(got.record)
				s.latest().Text += ", a copy of " + r.place()
			}
			r = got.record
			s.tellDelivery(got.ClientEvent, r.place(), s.asMember(got.Machine))
			s.revoked(got.Machine, got.At, x.At)
			s.thrownOut(got.Machine, got.At, to)
		}
		if attempts := xslices.Filter(s.outputs(id), func(a Record) bool { return a.sent.at <= x.At }); slices.ContainsFunc(attempts, func(a Record) bool { return !a.acked() }) {
			s.attempts(attempts)
		}
		if i > 0 {
			s.statements(id) // surroundings tells those of the first record
			s.calls(*b.before)
		}
		if b.Untimed && x.record == nil {
			continue
		}
		if now := s.owner(x.At); x.Machine != "" && now != nil && now.Machine != x.Machine && !now.shared && s.owned(x.Machine, x.At) {
			late = x.Machine
			s.lateWork(x.Machine+" processed "+r.place(), x, got, now)
		}
		s.processed(r, x)
		if i == 0 {
			s.latest().blame("", x.Machine)
		}
		if other := b.at[1-i]; x.record != nil {
			stored := s.storedLate(*x.record, x.Machine+"'s output for "+r.place())
			if x.At < other.At && other.At < stored && other.record != nil && other.record.isBelow(*x.record) && s.why.code != whyRetryOvertaken {
				s.because(whyStoredLate, "%s sent its output for %s at %s, but the broker stored it only at %s, after a newer output", x.Machine, r.place(), When(x.At), When(stored))
			}
		}
	}
	if s.shares() {
		s.because(whyShareOrder, "a share group delivers records in any order, even those with the same key")
		s.should = advise(orderInShareGroup, "", "use a consumer group")
		return
	}
	s.owners(min(b.at[0].At, b.at[1].At)-time.Minute, to, late)
}

// isBelow reports whether r has a lower offset in the partition of another record.
func (r Record) isBelow(other Record) bool {
	return r.partition() == other.partition() && r.Offset < other.Offset
}

// processed tells an effect. Requests have no offsets by which a reader could find their outputs, so it names those.
func (s *recordStory) processed(r Record, x Effect) {
	did := "side effect of " + r.place()
	if x.Machine != "" {
		did = x.Machine + " processed " + r.place()
	}
	if x.record != nil && s.check.record.IsRequest() {
		did += ", and sent " + x.record.place()
	}
	s.tellFrom(origin{effectLog, x.n}, x.At, EvProcessed.by(x.Machine).record(r), "%s", did)
}

// splitKey says so if two outputs for one key are in different partitions.
func (s *recordStory) splitKey(x, y Record) {
	if x.partition() != y.partition() {
		s.fact(factUnordered, "%s and %s are in different partitions, so a consumer may read them in either order", x.place(), y.place())
	}
}

// bothRequests tells the two requests of a wrong order, and the faults of their servers until a time.
func (s *recordStory) bothRequests(b *Check, to time.Duration) {
	for _, r := range []Record{b.record, *b.before} {
		s.sent(r)
		if server := r.sent.broker; server != "" {
			s.hitOrCrashed(server, r.sent.at, to)
		}
	}
}

// swappedUpstream explains a wrong order in a pipeline whose last service only followed the order of its input topic. It blames
// the first service that wrote the records in the wrong order or to different partitions. It returns false if that is the last one.
func (s *recordStory) swappedUpstream(b *Check) bool {
	rs, xs := [2]Record{b.record, *b.before}, [2]Effect(b.at)
	if xs[1].n < xs[0].n {
		rs, xs = [2]Record{rs[1], rs[0]}, [2]Effect{xs[1], xs[0]}
	}
	isUpstream := false
	for rs[1].precedes(rs[0]) { // otherwise a third record is missing between them
		early, late := cause(s.reaching(rs[0], xs[0]), xs[0], nil), cause(s.reaching(rs[1], xs[1]), xs[1], nil)
		if early == nil || late == nil || early.record.Topic != late.record.Topic || late.record.isBelow(early.record) || early.record.sent.at >= xs[0].At {
			break
		}
		for i, got := range []*delivery{early, late} {
			if !b.Untimed || xs[i].record != nil {
				s.processed(got.record, xs[i])
			}
			xs[i] = Effect{At: got.record.sent.at, Machine: got.record.sent.producer, n: xs[i].n, record: &got.record}
		}
		isUpstream = true
	}
	if !isUpstream {
		return false
	}
	for i, x := range xs {
		s.blameEffect(rs[i], x, nil, "the record for "+rs[i].place())
		s.sent(*x.record)
		if s.latest().Text += ", for " + rs[i].place(); i == 0 {
			s.latest().blame("", x.Machine)
		}
	}
	if early, late := *xs[0].record, *xs[1].record; early.isBelow(late) {
		s.because(whySwappedUpstream, "the order was already wrong in topic %s: %s is for %s, and %s for %s", early.Topic, early.place(), rs[0].place(), late.place(), rs[1].place())
	} else {
		s.splitKey(early, late)
	}
	return true
}

// lateWork blames the effect x, which a machine caused after the assignment now had moved the partition away. got may be nil.
func (s *recordStory) lateWork(did string, x Effect, got *delivery, now *ClientEvent) {
	s.assigned(now)
	s.because(whyLateWork, "%s, although it had lost the partition to %s", did, now.Machine)
	if got != nil {
		s.why.text = strings.TrimPrefix(s.eviction(got.ClientEvent, x.At)+". "+s.why.text, ". ")
	}
	// An instance can freeze between its check of the assignment and its write. So one late effect shows no missing check.
	advice := "put the input's offset in each output as a version, and let readers ignore older versions"
	if x.record != nil && x.record.sent.txn == nil {
		advice = "write the output and the offsets in one transaction, which fences a former owner; or " + advice
	}
	isLate := func(y Effect) bool {
		return y.Machine == x.Machine && y.ID != x.ID && y.At >= now.At && s.owner(y.At).Machine != x.Machine &&
			slices.ContainsFunc(s.records, func(r Record) bool { return r.Topic == now.in.Topic && r.Partition == now.in.Number && r.ID() == y.ID })
	}
	if slices.ContainsFunc(s.effects, isLate) {
		advice = "stop processing a partition's records when it is revoked or lost. A write that is under way can still come late, so also " + advice
	}
	s.should = advise(worksAfterLoss, x.Machine, "%s", advice)
}

// assigned tells an assignment of the partition.
func (s *recordStory) assigned(e *ClientEvent) {
	s.detail(e.At, EvAssigned.of(e), "group %s assigned partition %s-%d to %s", s.group, e.in.Topic, e.in.Number, e.Machine)
}

// overtaken gives the reason why one record has had its effect before an earlier one, if the attempts show it.
func (s *recordStory) overtaken(b *Check) {
	early, other := b.record, *b.before
	switch failed := cmp.Or(s.firstFailure(other, b.at[1].At), s.rolledBack(other, b.at[1].At)); {
	case early.precedes(other):
		if own := s.firstFailure(early, b.at[0].At); own != "" {
			s.because(whyRetryOvertaken, "%s overtook the retry of %s%s", other.place(), early.place(), own)
		}
	case b.at[1].n < b.at[0].n: // the record between them has had its effect earlier
	case failed != "":
		s.because(whyRetryOvertaken, "%s overtook the retry of %s%s", early.place(), other.place(), failed)
	case b.at[0].Machine != "" && b.at[0].Machine == b.at[1].Machine && b.at[0].At <= b.at[1].At:
		s.because(whyOutOfOrder, "%s processed %s before %s", b.at[0].Machine, early.place(), other.place())
	}
}

// rolledBack is firstFailure for a database that the tap does not see. It also tells that attempt.
func (s *recordStory) rolledBack(r Record, before time.Duration) string {
	i := slices.IndexFunc(s.check.RolledBack, func(x *wiretap.Statement) bool { return x.Sent < before && slices.Contains(x.Args, r.ID()) })
	if i < 0 {
		return ""
	}
	x := s.check.RolledBack[i]
	s.tell(x.Sent, EvDBRollback.by(x.Machine), "%s's database transaction for %s was not committed, because its connection broke", x.Machine, r.place())
	return ", after its database transaction failed"
}

// owned reports whether a machine has had the partition at or before a time.
func (s *recordStory) owned(machine string, at time.Duration) bool {
	return s.last(at, func(e *ClientEvent) bool { return e.Kind == history.Assigned && e.Machine == machine }) != nil
}

// owner returns the last assignment of the partition before a time, or nil.
func (s *recordStory) owner(at time.Duration) *ClientEvent {
	return s.last(at, func(e *ClientEvent) bool { return e.Kind == history.Assigned })
}

// owners tells which machines got the partition between two times, and the faults that hit them. If a machine worked on
// after it had lost the partition, only its own faults matter.
func (s *recordStory) owners(from, to time.Duration, late string) {
	var before string
	for _, e := range s.events {
		if e.Kind != history.Assigned || e.At > to || e.Machine == before {
			continue
		}
		if before = e.Machine; e.At >= from {
			s.assigned(e)
			if late == "" || late == e.Machine {
				s.hit(e.Machine, from, to)
			}
		}
	}
}
