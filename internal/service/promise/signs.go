package promise

import (
	"math/big"
	"slices"

	"trial/checks/history"
	"trial/internal/xslices"
)

// Sign refines a symptom by what the traffic or the result plainly shows. Baselines match signs, and not causes, so that a better
// explanation cannot turn a check red. Changing when a sign applies breaks stored files.
type Sign string

// The signs.
const (
	// A record without its effect:
	Pending      Sign = "pending"      // no consumer has moved past it
	Reset        Sign = "reset"        // a consumer started at the end of the partition, past it
	Unread       Sign = "unread"       // the consumers moved past it in another way, and never received it
	Consumed     Sign = "consumed"     // the service received it, and moved on
	Failed       Sign = "failed"       // the same, after its last attempt had ended with an error
	Unreplicated Sign = "unreplicated" // the brokers lost a write that did not wait for all replicas

	// A record with several effects:
	Redelivered   Sign = "redelivered"
	DeliveredOnce Sign = "delivered-once"

	// A wrong result:
	TooHigh     Sign = "too-high"
	TooLow      Sign = "too-low"
	MissingRows Sign = "missing"
	ExtraRows   Sign = "extra"
)

// Signs has all signs.
var Signs = []Sign{Pending, Reset, Unread, Consumed, Failed, Unreplicated, Redelivered, DeliveredOnce, TooHigh, TooLow, MissingRows, ExtraRows}

// Direction returns the sign of a number that is too high by excess. It returns none if that is nil or 0.
func Direction(excess *big.Rat) []Sign {
	switch {
	case excess == nil || excess.Sign() == 0:
		return nil
	case excess.Sign() > 0:
		return []Sign{TooHigh}
	}
	return []Sign{TooLow}
}

// signs returns those of the record. The story only supplies the hop at which it is missing, and the events of that partition.
func (s *recordStory) signs() []Sign {
	switch b := s.check; {
	case b.missing():
		return []Sign{s.fate()}
	case b.symptom != Repeated:
		return nil
	}
	if got, _ := firstRedelivery(s.reaching(s.check.record, s.check.at[1])); got != nil {
		return []Sign{Redelivered}
	}
	return []Sign{DeliveredOnce}
}

func (s *recordStory) fate() Sign {
	r := s.trail.Record
	switch {
	case s.trail.Setting == WeakAcks:
		return Unreplicated
	case s.shares() && s.trail.Release == nil && s.trail.Kept:
		return Pending
	case r.Topic == "" || r.IsRequest() || s.shares():
		return Consumed
	}
	got := s.last(forever, received(r))
	past := s.next(0, func(e *ClientEvent) bool { return passes(r)(e) || beyond(r)(e) && (got == nil || e.At >= got.At) })
	if past != nil {
		if committed, end := s.lookups(past); end != nil && (got == nil || end.At >= got.At) && (committed == nil || committed.Offset <= r.Offset) {
			return Reset
		}
	}
	hasLater := slices.ContainsFunc(s.events, func(e *ClientEvent) bool { return e.Kind == history.Delivered && e.Offset > r.Offset })
	switch {
	case got == nil && (past != nil || hasLater):
		return Unread
	case got != nil && (past != nil || s.isOvertaken()):
		return Consumed
	}
	return Pending
}

// Observe adds signs to a failure.
func (f *Failure) Observe(signs ...Sign) { f.Observed = xslices.Union(f.Observed, signs) }
