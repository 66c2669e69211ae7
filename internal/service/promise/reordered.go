package promise

import (
	"slices"
	"time"

	"trial/checks/history"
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
		s.blameEffect(r, x, got, "the effect of "+r.place())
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
		}
		if b.Untimed && x.record == nil {
			continue
		}
		did := "effect of " + r.place()
		if x.Machine != "" {
			did = x.Machine + " processed " + r.place()
			if now := s.owner(x.At); now != nil && now.Machine != x.Machine && !now.shared && s.owned(x.Machine, x.At) {
				late = x.Machine
				s.because(whyLateWork, "%s, although it had lost the partition to %s", did, now.Machine)
				s.should = advise(worksAfterLoss, x.Machine, "stop processing a partition's records when it is revoked or lost")
			}
		}
		s.tellFrom(origin{effectLog, x.n}, x.At, EvProcessed.by(x.Machine).record(r), "%s", did)
		if i == 0 {
			s.latest().blame("", x.Machine)
		}
	}
	if s.shares() {
		s.because(whyShareOrder, "a share group delivers records in any order, even those with the same key")
		s.should = advise(orderInShareGroup, "", "use a consumer group")
		return
	}
	s.owners(min(b.at[0].At, b.at[1].At)-time.Minute, to, late)
}

// overtaken gives the reason why one record has had its effect before an earlier one, if the attempts show it.
func (s *recordStory) overtaken(b *Check) {
	early, other := b.record, *b.before
	switch failed := s.firstFailure(other, b.at[1].At); {
	case early.Offset < other.Offset:
		if own := s.firstFailure(early, b.at[0].At); own != "" {
			s.because(whyRetryOvertaken, "%s overtook the retry of %s%s", other.place(), early.place(), own)
		}
	case b.at[1].n < b.at[0].n: // the record between them has had its effect earlier
	case failed != "":
		s.because(whyRetryOvertaken, "%s overtook the retry of %s%s", early.place(), other.place(), failed)
	case b.at[0].Machine != "" && b.at[0].Machine == b.at[1].Machine:
		s.because(whyOutOfOrder, "%s processed %s before %s, although no attempt had failed", b.at[0].Machine, early.place(), other.place())
	}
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
			s.detail(e.At, EvAssigned.of(e), "group %s assigned %s-%d to %s", s.group, e.in.Topic, e.in.Number, e.Machine)
			if late == "" || late == e.Machine {
				s.hit(e.Machine, from, to)
			}
		}
	}
}
