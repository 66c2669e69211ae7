package checker

import (
	"fmt"
	"slices"

	"trial/sim/service/formula"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
)

// Meets reports whether a record meets a condition of a promise, which may be nil.
func Meets(s *spec.Spec, p *spec.Promise, condition *spec.ItemFormula, x promise.Record) (bool, error) {
	if condition == nil {
		return true, nil
	}
	holds, err := condition.Holds(itemOf(x))
	return holds, wrongFormula(s, p, x, err)
}

// wrongFormula adds the promise and the record to the error of an expression, which may be nil.
func wrongFormula(s *spec.Spec, p *spec.Promise, x promise.Record, err error) error {
	if err == nil {
		return nil
	}
	return p.Errorf("%s. The item is%s", s.Hide(err.Error()), ledger.Content(s.Hide(x.Key), s.Hide(x.Value)))
}

// itemOf returns a record as expressions see it.
func itemOf(x promise.Record) formula.Item { return formula.NewItem(x.Key, x.Value, x.Header) }

// FieldGaps returns a gap for each field that some expressions, which may be nil, expect in the records of a source. It is closed if a
// record has the field, so a trial reports only those that no record of any run had.
func FieldGaps(source string, records promise.Records, expressions ...*spec.ItemFormula) (gaps []verdict.Shortfall) {
	for _, e := range expressions {
		for _, field := range e.Fields() {
			gaps = append(gaps, fieldGap(source, records, field, e.Text)...)
		}
	}
	return gaps
}

// fieldGap returns nothing without records.
func fieldGap(source string, records promise.Records, field formula.Field, expression string) []verdict.Shortfall {
	if len(records) == 0 {
		return nil
	}
	return []verdict.Shortfall{{Code: "unknown-field", Subject: fmt.Sprintf("field %v of %s", field, source),
		Closed: slices.ContainsFunc(records, func(x promise.Record) bool { return field.In(itemOf(x)) }),
		Text: fmt.Sprintf("no record in %s had the field %v, so that part of %q checks nothing. Fix its spelling, or compare it with nil if it is optional",
			source, field, expression)}}
}
