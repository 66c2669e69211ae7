// Package shrink (internal) reduces a plan to a smaller one with the same result.
//
// Not here: how a fault schedule is shrunk (faults), how a plan runs (sim/cluster/run).
package shrink

import (
	"math"
	"slices"
	"strings"

	"trial/client/workload"
	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// DefaultBudget is the default limit on the runs of Plan.
const DefaultBudget = 500

// Options are the options of Plan.
type Options struct {
	Budget    int                            // largest number of runs
	Minimal   bool                           // go on beyond Budget, until no single fault can be removed
	KeepTimes bool                           // faults keep their times and get no triggers
	Progress  func(used int, best plan.Plan) // if not nil, called after every run
	Stop      func() bool                    // if not nil, the search ends when it returns true, with the best plan so far

	// Showing, if not nil, replaces the violated rule: a smaller plan must pass, and Showing must
	// return true for its result.
	Showing func(*run.Result) bool
	// Run, if not nil, runs the plans, except in the search for triggers. It may know a result already, or give up early.
	Run func(plan.Plan) run.Result
}

// Plan looks for the smallest plan that violates the same rule first as p does. It first removes and simplifies faults,
// then removes clients, edge-case data and planned changes, shortens the run, and tries the faults again. At the end it
// looks for triggers. For a loss in mode lossless, each candidate that passes is repeated with a power failure at the
// instant when a record has the fewest copies.
func Plan(p plan.Plan, o Options) (plan.Plan, run.Result, int) {
	s := &shrinker{budget: o.Budget, progress: o.Progress, best: p.Clone(), showing: o.Showing, stop: o.Stop, runner: o.Run}
	s.result = s.run(p)
	s.rule = s.result.First()
	if !s.same(&s.result) {
		return s.best, s.result, 1
	}
	s.used = 1
	s.aims = s.rule == run.LossRule && p.Engine == nil
	if s.result.Described() && len(s.result.Violations) > 0 {
		s.cheapen()
	} else if p.Engine != nil {
		s.shorten(lossWithin)
	}
	if p.Minority.Action != "" {
		s.edit(func(p *plan.Plan) { p.Minority = plan.Minority{} })
	}
	s.faults()
	s.clients()
	s.access()
	s.data()
	s.actions()
	s.changes()
	s.time()
	s.faults()
	if s.aims {
		s.keepAimed(o.Minimal)
	}
	if !o.KeepTimes {
		s.addTriggers()
	}
	if o.Minimal {
		s.singles()
	}
	return s.best, s.result, s.used
}

type shrinker struct {
	best     plan.Plan
	result   run.Result
	rule     string
	used     int
	budget   int
	progress func(int, plan.Plan)
	showing  func(*run.Result) bool
	stop     func() bool
	runner   func(plan.Plan) run.Result
	steady   int  // number of disturbances with which the best plan still fails
	aims     bool // candidates get an aimed power failure, which is in result.Plan but not in best
}

// same reports whether a result has what the search must keep: the rule that was violated first, or
// a pass for which showing returns true.
func (s *shrinker) same(r *run.Result) bool {
	if s.showing != nil {
		return !r.Failed() && s.showing(r)
	}
	if r.Described() && len(s.result.Violations) > 0 { // the engine may have several bugs, also under one rule
		return run.LeadWith(r, s.result.Violations[0])
	}
	return r.Failed() && r.First() == s.rule
}

func (s *shrinker) run(p plan.Plan) run.Result {
	if s.aims { // without some faults or clients, a record has the fewest copies at another time
		return run.WithAim(p, s.runOnce)
	}
	return s.runOnce(p)
}

func (s *shrinker) runOnce(p plan.Plan) run.Result {
	if s.runner != nil {
		return s.runner(p)
	}
	return run.Run(p, run.RunOptions{})
}

// lossWithin allows for the time of a loss, which is that of the record, and so is before the fault.
const lossWithin = 15 * clock.Second

// shorten ends the plan soon after its violation. On another engine there are only a few runs, and long ones are expensive.
func (s *shrinker) shorten(after clock.Duration) {
	if len(s.result.Violations) == 0 {
		return
	}
	if end := (clock.Duration(s.result.Violations[0].At) + after) / clock.Second * clock.Second; end < s.best.For {
		s.edit(func(p *plan.Plan) {
			endFaultsAt(p, end)
			p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool { return f.At >= clock.Instant(end) })
		})
	}
}

// spent reports whether the search must end.
func (s *shrinker) spent() bool { return s.used >= s.budget || s.stop != nil && s.stop() }

// try runs a plan, and keeps it if it has the same result.
func (s *shrinker) try(p plan.Plan) bool {
	if s.spent() || p.Validate() != nil {
		return false
	}
	s.used++
	r := s.run(p)
	ok := s.same(&r)
	if ok {
		s.best, s.result = p, r
	}
	if s.progress != nil {
		s.progress(s.used, s.best)
	}
	return ok
}

func (s *shrinker) faults() { s.faultsWithin(max(0, s.budget-s.used)) }

func (s *shrinker) faultsWithin(runs int) {
	faults.Shrink(s.best.Faults, runs, func(f faults.Schedule) bool { return s.try(s.withFaults(f)) })
}

func (s *shrinker) withFaults(f faults.Schedule) plan.Plan {
	p := s.best.Clone()
	p.Faults = slices.Clone(f)
	return p
}

// dropEach tries the best plan without each element of one of its lists, from the last to the first.
func (s *shrinker) dropEach[S ~[]E, E any](list func(*plan.Plan) *S) {
	for i := len(*list(&s.best)) - 1; i >= 0; i-- {
		s.edit(func(p *plan.Plan) { *list(p) = slices.Delete(*list(p), i, i+1) })
	}
}

// keepAimed makes the aimed power failure a part of the best plan, and shrinks that like any other.
func (s *shrinker) keepAimed(minimal bool) {
	s.clients() // an aim can miss, and the shorter plan has other ones
	if minimal {
		s.singles()
	}
	s.best, s.aims = s.result.Plan.Clone(), false
	s.faults()
	s.time()
}

// singles removes faults one at a time until the failure needs every remaining one. It ignores Options.Budget.
func (s *shrinker) singles() {
	defer func(budget int) { s.budget = budget }(s.budget)
	s.budget = math.MaxInt
	for before := -1; before != len(s.best.Faults); {
		before = len(s.best.Faults)
		s.dropEach(func(p *plan.Plan) *faults.Schedule { return &p.Faults })
	}
}

// clients removes clients that no fault names, one by one, and then the settings that change at their restarts.
func (s *shrinker) clients() {
	s.dropEach(func(p *plan.Plan) *[]plan.Client { return &p.Clients })
	for i := range s.best.Clients {
		s.edit(func(p *plan.Plan) { p.Clients[i].Then = "" })
		for k := len(strings.Fields(s.best.Clients[i].Then)) - 1; k >= 0; k-- {
			s.edit(func(p *plan.Plan) {
				p.Clients[i].Then = strings.Join(slices.Delete(strings.Fields(p.Clients[i].Then), k, k+1), " ")
			})
		}
	}
}

// access removes all users, ACLs and quotas if the failure does not need them. Else it removes them one by one.
func (s *shrinker) access() {
	if !s.best.Audited() {
		return
	}
	s.edit(func(p *plan.Plan) {
		p.Users, p.ACLs, p.Quotas = nil, nil, nil
		for i := range p.Clients {
			p.Clients[i].User = ""
		}
	})
	s.dropEach(func(p *plan.Plan) *[]string { return &p.Quotas })
	for i := len(s.best.Users) - 1; i >= 0; i-- {
		s.edit(func(p *plan.Plan) { plan.RemoveUser(p, p.Users[i].Name) })
	}
	s.dropEach(func(p *plan.Plan) *[]string { return &p.ACLs })
}

// actions removes actions: first large parts, the last ones first, because later actions need earlier ones.
func (s *shrinker) actions() {
	for n := len(s.best.Actions); n > 0; n /= 2 {
		for end := len(s.best.Actions); end > 0; end -= n {
			s.edit(func(p *plan.Plan) { p.Actions = slices.Delete(p.Actions, max(0, end-n), end) })
		}
	}
}

// changes removes the planned changes of the cluster, one by one.
func (s *shrinker) changes() {
	s.dropEach(func(p *plan.Plan) *[]plan.Update { return &p.Updates })
	for i := range s.best.Nodes {
		s.edit(func(p *plan.Plan) { p.Nodes[i].From, p.Nodes[i].Until = 0, 0 })
	}
}

// time shortens the fault phase as far as possible.
func (s *shrinker) time() {
	end := s.best.Faults.End()
	if n := len(s.best.Actions); n > 0 {
		end = max(end, s.best.Actions[n-1].At)
	}
	for _, d := range []clock.Duration{clock.Duration(end), clock.Duration(end) + 2*clock.Second, s.best.For / 2} {
		d = (d + clock.Second - 1) / clock.Second * clock.Second
		if d <= 0 || d >= s.best.For {
			continue
		}
		p := s.best.Clone()
		endFaultsAt(&p, d)
		if s.try(p) {
			return
		}
	}
}

// endFaultsAt shortens the fault phase, and with it the work of operators. Their elections after the faults would violate
// the rules of progress, so the shrunk plan would still fail when its bug is fixed.
func endFaultsAt(p *plan.Plan, end clock.Duration) {
	p.For = end
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Operator {
			c.UntilMs = min(c.UntilMs, int(end.Ms()))
		}
	}
}
