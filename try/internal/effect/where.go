package effect

import (
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/checker"
	"trial/try/internal/load"
)

// selection holds the input records that one guarantee checks.
type selection struct {
	matched promise.Records // the acknowledged records that meet Where, without the tombstones that have no id
	tested  int
	skipped bool            // it has left out such a tombstone
	inEnds  promise.Records // the records in the topics of the Ends that have a condition
}

// meets is checker.Meets. An error of the expression ends the run, unless a varied record may be its reason.
func (t *Tracker) meets(p *spec.Promise, condition *spec.ItemFormula, x promise.Record) bool {
	holds, err := checker.Meets(t.w.Spec, p, condition, x)
	if err != nil && !t.w.Over() && !t.traffic.HasVaried() {
		t.w.Abort(err)
	}
	return holds
}

// selectRecords tests the new records of a flow.
func (t *Tracker) selectRecords(f *Flow) {
	acked := t.traffic.Acked[f.From]
	for _, x := range acked[f.tested:] {
		switch {
		case f.Where != nil && !t.meets(f.Promise, f.Where, x):
		case x.IsTombstone() && f.by.ID(x) == "": // they would all count as one record
			f.skipped = true
		default:
			f.matched = append(f.matched, x)
		}
	}
	f.tested = len(acked)
}

// covered returns the records for which the promise must hold.
func (f *Flow) covered(t *load.Traffic) promise.Records {
	if f.Where == nil && !f.skipped {
		return t.Acked[f.From]
	}
	return f.matched
}

// readEnd adds a record to the effects of a flow if it matches one of the promise's Ends.
func (t *Tracker) readEnd(f *Flow, x promise.Record) {
	if slices.ContainsFunc(f.Ends, func(e spec.Ending) bool { return e.Topic == x.Topic && e.Where != nil }) {
		f.inEnds = append(f.inEnds, x)
	}
	if i := slices.IndexFunc(f.Ends, func(e spec.Ending) bool { return e.Topic == x.Topic && t.meets(f.Promise, e.Where, x) }); i >= 0 {
		f.seen = append(f.seen, sighting{Record: x, inTopic: true, end: i + 1})
	}
}

// fieldGaps returns checker.FieldGaps for all conditions of a flow.
func (t *Tracker) fieldGaps(f *Flow) []verdict.Shortfall {
	gaps := checker.FieldGaps(f.From, t.traffic.Acked[f.From], f.Where)
	for _, e := range f.Ends {
		gaps = append(gaps, checker.FieldGaps(e.Topic, xslices.Filter(f.inEnds, func(x promise.Record) bool { return x.Topic == e.Topic }), e.Where)...)
	}
	return gaps
}

// tombstoneGaps reports the tombstones that a flow could not check. A service may pass on the one that a scenario injected.
func (t *Tracker) tombstoneGaps(f *Flow, seen *checker.Flow) []verdict.Shortfall {
	if len(t.traffic.Odd) > 0 || !f.skipped && len(seen.Check().AmbiguousIDs()) == 0 {
		return nil
	}
	return []verdict.Shortfall{{Code: "tombstones-without-id", Subject: "tombstones of " + f.From,
		Text: fmt.Sprintf(`the tombstones in %s have no unique id, so %q can't check them; select a header that is unique to each record with "by", `+
			`or take the id from the value and exclude them with where: value != ""`, f.From, f.Promise)}}
}
