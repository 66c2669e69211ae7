package simtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/simtest/internal/driver"
	"trial/sim/simtest/internal/testrun"
)

func TestTheReplayLineHasTheShrunkAttempt(t *testing.T) {
	p, err := Config{Topics: orders, Faults: Unbounded}.ofLive().PlanOf(5)
	must(t, err)
	milder := p.Faults[9]
	milder.At++
	for _, a := range []testrun.Attempt{
		{},
		{Skip: []int{1, 3}, Sizes: []testrun.Size{{What: "count 2", N: 10}, {What: "replicas payments", N: 1}}, InOrder: true, Needs: []string{"a.b", "orders:c"}},
	} {
		for _, kept := range []int{0, 2, 9} {
			a.Plan = p.Clone()
			a.Plan.Faults = slices.Concat(p.Faults[:kept], p.Faults[9:10], p.Faults[len(p.Faults)-kept/2:])
			a.Plan.Faults[kept] = milder
			text, b := a.Shrunk(), testrun.Attempt{Plan: p}
			must(t, b.ApplyShrunk(text))
			if b.Text("") != a.Text("") || !slices.Equal(b.Needs, a.Needs) {
				t.Errorf("%q gives\n%s\ninstead of\n%s", text, b.Text(""), a.Text(""))
			}
		}
	}
	for _, wrong := range []string{"keep 2-4", "1s explode n1", "replicas 1", "1s kill n9 for 1s"} {
		if b := (testrun.Attempt{Plan: p}); b.ApplyShrunk(wrong) == nil {
			t.Errorf("%q is accepted", wrong)
		}
	}
}

func TestShrinkingSaysThatItHasReachedALimit(t *testing.T) {
	for want, cfg := range map[string]Config{"2 runs (Config.ShrinkRuns)": {ShrinkRuns: 2}, "1s of virtual time (Config.ShrinkTime)": {ShrinkTime: time.Second}, "": {}} {
		cfg.Topics = orders
		r, a, o := try(t, cfg, needsBoth)
		if _, how := shrinkRun(t, r, a, o); !strings.Contains(how.Note, want) || (how.Note == "") != (want == "") {
			t.Errorf("%+v, want %q", how, want)
		}
	}
}

func shrinkRun(t *testing.T, r *driver.Runner, a testrun.Attempt, o testrun.Outcome) (testrun.Attempt, driver.Shrinking) {
	x, in := r.NewExecutor(t), driver.Input{Attempt: a}
	small, _, how := x.Shrink(x.Judged(in.Planned(), &driver.Ran{In: in, Outcome: o}), x.RepeatWhole)
	return small, how
}

func TestAReplayHasThePace(t *testing.T) {
	var a testrun.Attempt
	err := a.ApplyPart(testrun.Attempt{Pace: 2 * time.Minute}.Shrunk())
	if err != nil || a.Pace != 2*time.Minute || a.ApplyPart("pace -1s") == nil {
		t.Errorf("%v, %v", a.Pace, err)
	}
}
