package result

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/service"
	"trial/sim/service/compare"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
	"trial/try/internal/world"
)

// invoices returns a result with some records.
func invoices(n int) reading {
	var rows []compare.Row
	for i := range n {
		rows = append(rows, new(compare.Mask).Row("", fmt.Sprintf(`{"order": %d}`, i)))
	}
	return reading{Result: compare.Result{{Kind: compare.Topic, Name: "invoices"}: rows}}
}

func newComparer(t *testing.T, s *spec.Spec, play Player) *comparer {
	w := world.New(t.Context(), world.Config{Spec: s})
	w.Witness = &promise.Witness{}
	return &comparer{Reader: &Reader{w: w, traffic: &load.Traffic{}, refs: &References{}, play: play},
		model: compare.Learn(compare.Rules{}, compare.Origins{}, []compare.Result{invoices(5).Result, invoices(5).Result})}
}

func TestASeriesServesOnlyRunsWithItsResult(t *testing.T) {
	s := &spec.Spec{Situations: service.Selection{service.LikelyList}, Loads: []*spec.Load{{Rate: 10, Templates: make([]spec.Template, 1)}}}
	for name, x := range map[string]struct{ lostInRun, lostInSeries, runs int }{
		"a right result":           {0, 0, 2},
		"a wrong result":           {1, 0, 12},
		"the pauses lose a record": {1, 1, 12},
	} {
		runs := 0
		play := func(e Errand) (*Reference, *world.Outcome) {
			runs++
			ref := &Reference{readings: []reading{invoices(len(e.sends))}}
			for i := range e.steps {
				ref.steps = append(ref.steps, invoices(len(e.sends)+i+1-x.lostInSeries))
			}
			return ref, &world.Outcome{}
		}
		c := newComparer(t, s, play)
		for n := seriesSteps + 1; n <= seriesSteps+10; n++ {
			c.got = invoices(n - x.lostInRun)
			ref := c.referCheaply(Errand{sends: load.Continued(s, []load.Send{{}}, n), rests: []time.Duration{time.Second}})
			if differences := c.model.Compare(invoices(n).Result, ref.last().Result); len(differences) > 0 {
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
	play := func(e Errand) (*Reference, *world.Outcome) {
		runs++
		return &Reference{readings: []reading{invoices(len(e.sends))}, sends: units[:8], sequel: invoices(8)}, &world.Outcome{}
	}
	c := newComparer(t, s, play)
	c.ExpectLoad(time.Second)
	for _, x := range []struct{ sent, got, runs int }{{5, 5, 1}, {8, 8, 1}, {8, 7, 1}, {9, 8, 2}} {
		c.got = invoices(x.got)
		ref := c.referCheaply(Errand{sends: units[:x.sent]})
		c.ExpectLoad(0)
		if runs != x.runs || len(c.model.Compare(invoices(x.sent).Result, ref.last().Result)) > 0 {
			t.Errorf("%+v: %d runs, %v", x, runs, ref.last())
		}
	}
}
