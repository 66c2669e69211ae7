package trialrun

import (
	"slices"

	"trial/clock"
	"trial/faults"
)

// ShrinkBudget is a number of runs that is enough for most failures.
const ShrinkBudget = 500

// Shrink looks for the smallest plan whose first violated rule is the same as p's. It removes and simplifies faults,
// removes clients, shortens the run, resets knobs to their defaults, and then tries the faults again. It returns the
// smallest plan, that plan's result, and the number of runs used. If it used the whole budget of runs, a smaller plan
// may exist. If p passes or no smaller plan fails, it returns p. progress, if not nil, is called after every run.
func (s *System) Shrink(p Plan, budget int, progress func(used int, best Plan)) (Plan, Result, int) {
	sh := &shrinker{sys: s, budget: budget, progress: progress, best: p.Clone(), used: 1}
	sh.result = s.runUnexplained(p, RunOptions{})
	if !sh.result.Failed() {
		return sh.best, sh.result, sh.used
	}
	sh.rule = sh.result.First()
	sh.faults()
	sh.clients()
	sh.time()
	sh.plain()
	sh.faults()
	sh.result.explain()
	return sh.best, sh.result, sh.used
}

type shrinker struct {
	sys      *System
	best     Plan
	result   Result
	rule     string
	used     int
	budget   int
	progress func(int, Plan)
}

// try runs a plan, and keeps it if it violates the same rule first.
func (s *shrinker) try(p Plan) bool {
	if s.used >= s.budget || s.sys.Validate(&p) != nil {
		return false
	}
	s.used++
	r := s.sys.runUnexplained(p, RunOptions{})
	smaller := r.Failed() && r.First() == s.rule
	if smaller {
		s.best, s.result = p, r
	}
	if s.progress != nil {
		s.progress(s.used, s.best)
	}
	return smaller
}

// edit tries a changed copy of the best plan.
func (s *shrinker) edit(change func(*Plan)) bool {
	p := s.best.Clone()
	change(&p)
	return s.try(p)
}

func (s *shrinker) faults() {
	faults.Shrink(s.best.Faults, max(0, s.budget-s.used), func(f faults.Schedule) bool {
		return s.edit(func(p *Plan) { p.Faults = slices.Clone(f) })
	})
}

// clients removes the last client as long as no fault names it.
func (s *shrinker) clients() {
	for removed := true; removed && s.best.Clients > 0; {
		removed = s.edit(func(p *Plan) { p.Clients-- })
	}
}

// time shortens the fault phase as far as possible.
func (s *shrinker) time() {
	end := clock.Duration(s.best.Faults.End())
	for _, d := range []clock.Duration{end, end + 2*clock.Second, s.best.For / 2} {
		d = (d + clock.Second - 1) / clock.Second * clock.Second
		if 0 < d && d < s.best.For && s.edit(func(p *Plan) { p.For = d }) {
			return
		}
	}
}

// plain sets parameters to their defaults, one by one.
func (s *shrinker) plain() {
	for _, k := range s.sys.Knobs {
		if s.best.Knob(k.Name) != k.Default {
			s.edit(func(p *Plan) { p.SetKnob(k.Name, k.Default) })
		}
	}
	if s.best.Buggify {
		s.edit(func(p *Plan) { p.Buggify = false })
	}
}
