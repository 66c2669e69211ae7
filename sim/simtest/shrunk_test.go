package simtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/testkit/tier"
)

func TestTheReplayLineHasTheShrunkAttempt(t *testing.T) {
	p, err := Config{Topics: orders, Faults: Unbounded, services: true}.withDefaults().plan(5)
	must(t, err)
	milder := p.Faults[9]
	milder.At++
	for _, a := range []attempt{
		{needs: []string{}},
		{skip: []int{1, 3}, sizes: []size{{"count 2", 10}, {"replicas payments", 1}}, inOrder: true, needs: []string{"a.b", "orders:c"}},
	} {
		for _, kept := range []int{0, 2, 9} {
			a.plan = p.Clone()
			a.plan.Faults = slices.Concat(p.Faults[:kept], p.Faults[9:10], p.Faults[len(p.Faults)-kept/2:])
			a.plan.Faults[kept] = milder
			text, b := a.shrunkFrom(p.Faults), attempt{plan: p}
			must(t, b.applyShrunk(text))
			if b.text("") != a.text("") || b.needs == nil || strings.Contains(text, "keep 1-9;") != (kept == 9) {
				t.Errorf("%q gives\n%s\ninstead of\n%s", text, b.text(""), a.text(""))
			}
		}
	}
	for _, wrong := range []string{"keep 1-9999", "keep 0-1", "keep x", "1s explode n1", "replicas 1", "1s kill n9 for 1s"} {
		if b := (attempt{plan: p}); b.applyShrunk(wrong) == nil {
			t.Errorf("%q is accepted", wrong)
		}
	}
}

func TestShrinkingSaysThatItHasReachedALimit(t *testing.T) {
	tier.Need(t, tier.Normal, "it runs a cluster several times")
	for want, cfg := range map[string]Config{"2 runs (Config.ShrinkRuns)": {ShrinkRuns: 2}, "1s of virtual time (Config.ShrinkTime)": {ShrinkTime: time.Second}, "": {}} {
		cfg.Topics, cfg.services = orders, true
		r, a, o := try(t, cfg, needsBoth)
		if _, how := r.shrink(a, &o); !strings.Contains(how.note, want) || (how.note == "") != (want == "") {
			t.Errorf("%+v, want %q", how, want)
		}
	}
}

// Candidates that run ahead on other cores, and are not needed in the end, do not use up the limits.
func TestOnlyTheLastSearchCounts(t *testing.T) {
	p, err := Config{Topics: orders}.withDefaults().plan(1)
	must(t, err)
	s := &shrinker{r: &runner{live: true}, own: 4, known: map[string]tried{}}
	for set := range 16 {
		a := attempt{plan: p}
		for i := range 4 {
			if set>>i&1 == 1 {
				a.skip = append(a.skip, i+1)
			}
		}
		s.known[a.text("")] = tried{fails: !slices.Contains(a.skip, 1), virtual: time.Minute}
	}
	for _, limit := range []cost{{3, time.Hour}, {100, 3 * time.Minute}} {
		s.solve(attempt{plan: p}, limit, s.called)
		if !slices.Equal(s.best.skip, []int{4, 3}) || s.used != (cost{3, 3 * time.Minute}) || s.reached == "" {
			t.Errorf("limit %v: without %v after %v, reached %q", limit, s.best.skip, s.used, s.reached)
		}
	}
}
