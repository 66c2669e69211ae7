package checker

import (
	"trial/sim/service/promise"
	"trial/try/internal/formula"
	"trial/try/internal/spec"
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
	return p.Errorf("%s. The item is%s", s.Hide(err.Error()), promise.Content(s.Hide(x.Key), s.Hide(x.Value)))
}

// itemOf returns a record as expressions see it.
func itemOf(x promise.Record) formula.Item { return formula.NewItem(x.Key, x.Value, x.Header) }
