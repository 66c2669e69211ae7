package simtest

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTheReplayLineHasTheShrunkAttempt(t *testing.T) {
	p, err := Config{Topics: orders, Faults: Unbounded}.ofLive().plan(5)
	must(t, err)
	milder := p.Faults[9]
	milder.At++
	for _, a := range []attempt{
		{},
		{skip: []int{1, 3}, sizes: []size{{"count 2", 10}, {"replicas payments", 1}}, inOrder: true, needs: []string{"a.b", "orders:c"}},
	} {
		for _, kept := range []int{0, 2, 9} {
			a.plan = p.Clone()
			a.plan.Faults = slices.Concat(p.Faults[:kept], p.Faults[9:10], p.Faults[len(p.Faults)-kept/2:])
			a.plan.Faults[kept] = milder
			text, b := a.shrunk(), attempt{plan: p}
			must(t, b.applyShrunk(text))
			if b.text("") != a.text("") || !slices.Equal(b.needs, a.needs) {
				t.Errorf("%q gives\n%s\ninstead of\n%s", text, b.text(""), a.text(""))
			}
		}
	}
	for _, wrong := range []string{"keep 2-4", "1s explode n1", "replicas 1", "1s kill n9 for 1s"} {
		if b := (attempt{plan: p}); b.applyShrunk(wrong) == nil {
			t.Errorf("%q is accepted", wrong)
		}
	}
}

func TestShrinkingSaysThatItHasReachedALimit(t *testing.T) {
	for want, cfg := range map[string]Config{"2 runs (Config.ShrinkRuns)": {ShrinkRuns: 2}, "1s of virtual time (Config.ShrinkTime)": {ShrinkTime: time.Second}, "": {}} {
		cfg.Topics = orders
		r, a, o := try(t, cfg, needsBoth)
		if _, how := shrinkRun(t, r, a, o); !strings.Contains(how.note, want) || (how.note == "") != (want == "") {
			t.Errorf("%+v, want %q", how, want)
		}
	}
}

func shrinkRun(t *testing.T, r *runner, a attempt, o outcome) (attempt, shrinking) {
	x, in := r.newExecutor(t), input{attempt: a}
	small, _, how := x.shrink(x.judged(in.planned(), &ran{in: in, outcome: o}), x.repeatWhole)
	return small, how
}

func TestAReplayHasThePace(t *testing.T) {
	var a attempt
	err := a.applyPart(attempt{pace: 2 * time.Minute}.shrunk())
	if err != nil || a.pace != 2*time.Minute || a.applyPart("pace -1s") == nil {
		t.Errorf("%v, %v", a.pace, err)
	}
}
