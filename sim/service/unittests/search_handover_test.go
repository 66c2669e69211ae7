package unittests_test

import (
	"slices"
	"testing"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/search"
)

// restricted is a script whose user has changed the setting.
type restricted struct {
	*script
	change func(*service.Setting)
}

func (x restricted) Declare(calm *search.Outcome) (*service.Setting, *service.Map) {
	setting, seen := x.script.Declare(calm)
	x.change(setting)
	return setting, seen
}

func TestOnlyADamagingHandoverThatTheUserAllowsGetsAScenario(t *testing.T) {
	named, asIs := search.Plan{Selection: []string{afterCommit}}, func(*service.Setting) {}
	suspendsStops := func(f faults.Fault) bool { return f.Action == faults.Stop }
	for name, c := range map[string]struct {
		search.Plan
		change func(*service.Setting)
		damage string
		want   bool
	}{
		"damage":             {named, asIs, "lost", true},
		"no damage":          {named, asIs, "", false},
		"only crashes":       {named, func(s *service.Setting) { s.Kinds = []string{service.Crashes} }, "lost", false},
		"unless deployments": {named, func(s *service.Setting) { s.Suspends = suspendsStops }, "lost", false},
		"no scenario":        {search.Plan{Seeds: search.Seeds{Count: 1, Least: 1}}, asIs, "lost", false},
	} {
		x := &script{habit: only(works), after: func(o *search.Outcome) {
			if o.HandsOver {
				o.Handover = search.Handover{Stops: new(service.Service).Handover(0, []string{"app-2"}), Damage: c.damage}
			}
		}}
		x.as = restricted{x, c.change}
		x.search(t.Context(), c.Plan)
		if len(x.order) < 2 || slices.ContainsFunc(x.order, service.NamesHandover) != c.want {
			t.Errorf("%s: the runs are %q", name, x.order)
		}
	}
}
