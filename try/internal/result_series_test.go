package internal_test

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/service"
	"trial/sim/service/compare"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
	"trial/try/internal/result"
	"trial/try/internal/world"
)

// invoices returns a result with some records.
func invoices(n int) result.Reading {
	var rows []compare.Row
	for i := range n {
		rows = append(rows, new(compare.Mask).Row("", fmt.Sprintf(`{"order": %d}`, i)))
	}
	return result.Reading{Result: compare.Result{{Kind: compare.Topic, Name: "invoices"}: rows}}
}

func newComparer(t *testing.T, s *spec.Spec, play result.Player) *result.Comparer {
	w := world.New(t.Context(), world.Config{Spec: s})
	w.Witness = &promise.Witness{}
	return &result.Comparer{Reader: result.NewReader(w, &load.Traffic{}, nil, &result.References{}, play),
		Model: compare.Learn(compare.Rules{}, compare.Origins{}, []compare.Result{invoices(5).Result, invoices(5).Result})}
}

func TestASeriesServesOnlyRunsWithItsResult(t *testing.T) {
	s := &spec.Spec{Situations: service.Selection{service.LikelyList}, Loads: []*spec.Load{{Rate: 10, Templates: make([]spec.Template, 1)}}}
	for name, x := range map[string]struct{ lostInRun, lostInSeries, runs int }{
		"a right result":           {0, 0, 2},
		"a wrong result":           {1, 0, 12},
		"the pauses lose a record": {1, 1, 12},
	} {
		runs := 0
		play := func(e result.Errand) (*result.Reference, *world.Outcome) {
			runs++
			ref := &result.Reference{Readings: []result.Reading{invoices(len(e.Sends))}}
			for i := range e.Steps {
				ref.Steps = append(ref.Steps, invoices(len(e.Sends)+i+1-x.lostInSeries))
			}
			return ref, &world.Outcome{}
		}
		c := newComparer(t, s, play)
		for n := result.SeriesSteps + 1; n <= result.SeriesSteps+10; n++ {
			c.Got = invoices(n - x.lostInRun)
			ref := c.ReferCheaply(result.Errand{Sends: load.Continued(s, []load.Send{{}}, n), Rests: []time.Duration{time.Second}})
			if differences := c.Model.Compare(invoices(n).Result, ref.Last().Result); len(differences) > 0 {
				t.Errorf("%s, %d units: %v", name, n, differences)
			}
		}
		if runs != x.runs {
			t.Errorf("%s: %d runs", name, runs)
		}
	}
}

func TestAPairServesBothComparisonsOfARound(t *testing.T) {
	s := &spec.Spec{Loads: []*spec.Load{{Rate: 10, Templates: make([]spec.Template, 1)}}}
	units, runs := load.Continued(s, []load.Send{{}}, 9), 0
	play := func(e result.Errand) (*result.Reference, *world.Outcome) {
		runs++
		return &result.Reference{Readings: []result.Reading{invoices(len(e.Sends))}, Sends: units[:8], Sequel: invoices(8)}, &world.Outcome{}
	}
	c := newComparer(t, s, play)
	c.ExpectLoad(time.Second)
	for _, x := range []struct{ sent, got, runs int }{{5, 5, 1}, {8, 8, 1}, {8, 7, 1}, {9, 8, 2}} {
		c.Got = invoices(x.got)
		ref := c.ReferCheaply(result.Errand{Sends: units[:x.sent]})
		c.ExpectLoad(0)
		if runs != x.runs || len(c.Model.Compare(invoices(x.sent).Result, ref.Last().Result)) > 0 {
			t.Errorf("%+v: %d runs, %v", x, runs, ref.Last())
		}
	}
}
