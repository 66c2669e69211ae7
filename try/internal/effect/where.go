package effect

import (
	"cmp"
	"slices"

	"trial/internal/xslices"
	"trial/sim/service/promise"
	"trial/try/internal/formula"
	"trial/try/internal/load"
	"trial/try/internal/spec"
)

// selection is the state of a flow with Where or Ends.
type selection struct {
	matched promise.Records // the acknowledged records that meet Where
	tested  int
	reached map[reachedEnd]bool
}

type reachedEnd struct {
	id      string
	end     int
	mention bool
}

// WrongFormula ends the run if an expression has failed for a record, unless a varied one may be the reason.
func (t *Tracker) WrongFormula(p *spec.Promise, x promise.Record, err error) {
	if hide := t.Spec.Hide; err != nil && !t.Over() && !t.traffic.HasVaried() {
		t.Err = p.Errorf("%s. The item is%s", hide(err.Error()), promise.Content(hide(x.Key), hide(x.Value)))
	}
}

// Meets reports whether a record meets a condition of a promise, which may be nil.
func (t *Tracker) Meets(p *spec.Promise, condition *spec.ItemFormula, x promise.Record) bool {
	if condition == nil {
		return true
	}
	holds, err := condition.Holds(ItemOf(x))
	t.WrongFormula(p, x, err)
	return holds
}

// selectRecords tests the new records of a flow.
func (t *Tracker) selectRecords(f *flow) {
	if f.Where == nil {
		return
	}
	acked := t.traffic.Acked[f.From]
	f.matched = append(f.matched, xslices.Filter(acked[f.tested:], func(x promise.Record) bool { return t.Meets(f.Promise, f.Where, x) })...)
	f.tested = len(acked)
	t.Uses.Note(f.Promise, len(f.matched) > 0)
}

// covered returns the records for which the promise must hold.
func (f *flow) covered(t *load.Traffic) promise.Records {
	if f.Where == nil {
		return t.Acked[f.From]
	}
	return f.matched
}

// readEnd adds a record to the effects of a flow if it matches one of the promise's Ends.
func (t *Tracker) readEnd(f *flow, x promise.Record) {
	if i := slices.IndexFunc(f.Ends, func(e spec.Ending) bool { return e.Topic == x.Topic && t.Meets(f.Promise, e.Where, x) }); i >= 0 {
		f.seen = append(f.seen, sighting{Record: x, inTopic: true, end: i + 1})
	}
}

// reach notes that a record has come to an end. It reports whether that is an allowed repeat.
func (f *flow) reach(x promise.Effect, end int) (repeated bool) {
	if !f.HasOneEnd() {
		return false
	} else if f.reached == nil {
		f.reached = map[reachedEnd]bool{}
	}
	key := reachedEnd{x.ID, end, x.Mention}
	repeated, f.reached[key] = f.reached[key], true
	return repeated
}

// Uses says, by promise, whether it has had anything to check.
type Uses map[*spec.Promise]bool

// Note adds whether a check of a promise has had anything to check.
func (u *Uses) Note(p *spec.Promise, used bool) {
	if *u == nil {
		*u = Uses{}
	}
	(*u)[p] = cmp.Or((*u)[p], used)
}

// ItemOf returns a record as expressions see it.
func ItemOf(x promise.Record) formula.Item { return formula.NewItem(x.Key, x.Value, x.Header) }
