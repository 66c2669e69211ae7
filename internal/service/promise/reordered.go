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
		did := "side effect of " + r.place()
		if x.Machine != "" {
			did = x.Machine + " processed " + r.place()
			if now := s.owner(x.At); now != nil && now.Machine != x.Machine && !now.shared && s.owned(x.Machine, x.At) {
				late = x.Machine
				s.lateWork(did, x, got, now)
			}
		}
		s.tellFrom(origin{effectLog, x.n}, x.At, EvProcessed.by(x.Machine).record(r), "%s", did)
		if i == 0 {
			s.latest().blame("", x.Machine)
		}
		if other := b.at[1-i]; x.record != nil {
			stored := s.storedLate(*x.record, x.Machine+"'s output for "+r.place())
			if x.At < other.At && other.At < stored && other.record != nil && other.record.Offset < x.record.Offset && s.why.code != whyRetryOvertaken {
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
	case early.Offset < other.Offset:
		if own := s.firstFailure(early, b.at[0].At); own != "" {
			s.because(whyRetryOvertaken, "%s overtook the retry of %s%s", other.place(), early.place(), own)
		}
	case b.at[1].n < b.at[0].n: // the record between them has had its effect earlier
	case failed != "":
		s.because(whyRetryOvertaken, "%s overtook the retry of %s%s", early.place(), other.place(), failed)
	case b.at[0].Machine != "" && b.at[0].Machine == b.at[1].Machine:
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
