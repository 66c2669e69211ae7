package share

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/clock"
	"trial/engine/kafka/internal/share/state"
	"trial/internal/kafka/xkerr"
)

// The types of acknowledgements. Gap is for an offset without a record.
const (
	Gap int8 = iota
	Accept
	Release
	Reject
	Renew
)

// Ack acknowledges a range of offsets. It has one type, or one for each offset.
type Ack struct {
	First, Last int64
	Types       []int8
}

// ValidAcks reports whether the acknowledgements of a partition are well-formed and in order. Only a request
// with IsRenewAck may renew locks (KIP-1222).
func ValidAcks(acks []Ack, renews bool) bool {
	previous := int64(-1)
	for _, a := range acks {
		if n := int64(len(a.Types)); a.First < previous || a.First > a.Last || n == 0 || n > 1 && a.Last-a.First != n-1 {
			return false
		}
		for _, t := range a.Types {
			if t < Gap || t > Renew || t == Renew && !renews {
				return false
			}
		}
		previous = a.Last
	}
	return true
}

// runs calls f for each range with one type.
func (a Ack) runs(f func(first, last int64, kind int8)) {
	first := a.First
	for i := 1; i < len(a.Types); i++ {
		if at := a.First + int64(i); a.Types[i] != a.Types[i-1] {
			f(first, at-1, a.Types[i-1])
			first = at
		}
	}
	f(first, a.Last, a.Types[len(a.Types)-1])
}

// change is a new state of a range of records.
type change struct {
	state.Batch
	rejected bool // by a consumer; other records are Archiving because of the delivery limit
}

// outcome returns what an acknowledgement makes of acquired records.
func (s *span) outcome(kind int8, settings *Settings) change {
	c := change{s.Batch, kind == Reject}
	switch {
	case kind == Accept:
		c.Status = state.Acknowledged
	case kind == Release && s.Deliveries < settings.DeliveryLimit:
		c.Status = state.Available
	case kind != Gap && settings.DeadLetterTopic != "":
		c.Status = state.Archiving
	default:
		c.Status = state.Archived
	}
	return c
}

// begin starts an acknowledgement. Nobody can acquire the records before window.settle (KAFKA-18084).
func (s *span) begin(kind int8, settings *Settings) change {
	c := s.outcome(kind, settings)
	s.storing, s.becomes = true, c.Status
	return c
}

// checkAcks returns why a member must not make valid acknowledgements. As in Kafka, offsets below the start
// are ignored.
func (w *window) checkAcks(member string, acks []Ack, settings *Settings) state.Result {
	wrongState := func(why string) state.Result { return state.Result{Code: xkerr.InvalidRecordState.Code, Message: why} }
	for i, a := range acks {
		other := w.find(a.First, a.Last, func(s *span) bool { return !s.locked() || s.member != member })
		switch {
		case a.Last < w.start:
		case len(w.spans) == 0:
			return wrongState("Batch record not found. The request batch offsets are not found in the cache.")
		case a.First >= w.end:
			return state.Result{Code: kerr.InvalidRequest.Code, Message: "Batch record not found. The first offset in request is past acquired records."}
		case a.Last >= w.end:
			return state.Result{Code: kerr.InvalidRequest.Code, Message: "Batch record not found. The last offset in request is past acquired records."}
		case other != nil && other.byOffset() && other.locked():
			return wrongState("Member is not the owner of offset")
		case other != nil && other.byOffset():
			return wrongState("The offset cannot be acknowledged. The offset is not acquired.")
		case other != nil && other.locked():
			return wrongState("Member is not the owner of batch record")
		case other != nil, i > 0 && a.First == acks[i-1].Last && a.First >= w.start:
			return wrongState("The batch cannot be acknowledged. The batch is not in the acquired state.")
		case !settings.Renew && slices.Contains(a.Types, Renew):
			return wrongState("Renewing acquisition locks is not enabled for the group.")
		}
	}
	return state.Result{}
}

// acknowledge begins acknowledgements that checkAcks has allowed, and returns the changes to store.
func (w *window) acknowledge(acks []Ack, settings *Settings, now clock.Instant) (changes []change) {
	for _, a := range acks {
		a.runs(func(first, last int64, kind int8) {
			w.update(first, last, func(s *span) {
				if s.singled = s.singled || len(a.Types) > 1; kind == Renew {
					s.expires = now.Add(settings.LockDuration)
				} else {
					changes = append(changes, s.begin(kind, settings))
				}
			})
		})
	}
	return changes
}

// releaseAll begins to release the records of a member, and returns the changes to store.
func (w *window) releaseAll(member string, settings *Settings) (changes []change) {
	for i := range w.spans {
		if s := &w.spans[i]; s.locked() && s.member == member {
			changes = append(changes, s.begin(Release, settings))
		}
	}
	return changes
}

// settle ends acknowledgements. If they were not stored, the members keep their locks. A lock that is overdue
// by now expires as any other, so the delivery limit applies (KAFKA-19476).
func (w *window) settle(changes []change, stored bool) {
	for _, c := range changes {
		w.update(c.First, c.Last, func(s *span) {
			if s.storing = false; stored {
				s.Status = s.becomes
			}
		})
	}
	w.advance()
}

// expire releases the records whose locks have expired, and returns the changes to store. They take effect at once.
func (w *window) expire(now clock.Instant, settings *Settings) (changes []change) {
	for i := range w.spans {
		if s := &w.spans[i]; s.locked() && s.expires <= now {
			c := s.outcome(Release, settings)
			s.Status, changes = c.Status, append(changes, c)
		}
	}
	return changes
}
