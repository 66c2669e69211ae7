package ledger

import "slices"

// Reordering is the trace of two effects that are in another order than their inputs. The first one came too early.
type Reordering struct {
	*Ledger
	Inputs  [2]Record
	Effects [2]Effect
	Got     [2]*Delivery // each may be nil
	// Upstream has the same pair at each earlier hop of a pipeline that already had the wrong order, in the order of their outputs.
	// The effects of the last one are the sends that swapped the records.
	Upstream []*Reordering
}

// TraceReordering finds the deliveries behind two effects. For requests it goes back to the service that swapped them.
func (l *Ledger) TraceReordering(inputs [2]Record, effects [2]Effect) *Reordering {
	at := func(inputs [2]Record, effects [2]Effect) *Reordering {
		return &Reordering{Ledger: l, Inputs: inputs, Effects: effects, Got: [2]*Delivery{l.DeliveryFor(inputs[0], effects[0]), l.DeliveryFor(inputs[1], effects[1])}}
	}
	x := at(inputs, effects)
	if !inputs[0].IsRequest() {
		return x
	}
	if effects[1].Index < effects[0].Index {
		slices.Reverse(inputs[:])
		slices.Reverse(effects[:])
	}
	for hop := at(inputs, effects); Precedes(inputs[1], inputs[0]); { // otherwise a third record is missing between them
		early, late := hop.Got[0], hop.Got[1]
		if early == nil || late == nil || early.Record.Topic != late.Record.Topic || IsBelow(late.Record, early.Record) || early.Record.sent.At >= hop.Effects[0].At {
			break
		}
		if x.Upstream == nil {
			x.Upstream = append(x.Upstream, hop)
		}
		hop = at(inputs, [2]Effect{AsEffect(early.Record), AsEffect(late.Record)})
		x.Upstream = append(x.Upstream, hop)
	}
	return x
}

// IsBelow reports whether a has a lower offset in the partition of b.
func IsBelow(a, b Record) bool { return a.In() == b.In() && a.Offset < b.Offset }

// Precedes reports whether a must have its effect before b, which has the same key. For requests this is the partial happens-before
// order: concurrent ones precede each other in neither direction.
func Precedes(a, b Record) bool {
	if !a.IsRequest() {
		return a.Offset < b.Offset
	}
	o := b.sent.Order
	return a.At < o.Began || a.At == o.Began && a.Offset < int64(o.Earlier)
}
