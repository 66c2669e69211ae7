package driver

import (
	"slices"

	"trial/engine"
	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/aiming"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// aimer chooses the repeats of one test. It gets the runs in their order, so the number of jobs doesn't change its choices.
type aimer struct {
	list      []*knownAim
	index     map[[2]aiming.Key]*knownAim // by the key of an aim and, at a new step, the class of the fault before it
	tries     map[aiming.Key]int          // by Aim.Class
	calmSteps map[uint64]bool             // those of a run without faults
	random    *engine.Stream

	seed       Input // the latest one
	seedEvents int64
	needsCalm  bool  // the next repeat has no faults
	credit     int64 // the events that repeats may still take
	runs       int
	latest     aiming.Key // the class of the latest repeat
}

type knownAim struct {
	aiming.Aim
	base  *testrun.Attempt // the run with the fewest faults that has reached it; nil if that can't be repeated
	tries int              // with that base
}

// share returns the budget for repeats that a seed adds, in percent of its own events. It averages 75 over the default seeds, and
// then falls, because few faults are untried by then.
func share(index int) int64 { return 2 + 10_000/int64(index+6)/int64(index+6) }

// At most paidEvents of a seed count towards the budget for repeats, so large tests stay quick. After firstSeeds seeds, or the last
// one of a shorter test, the untried faults with Aim.IsBasic run even without budget, up to mostBasic repeats in all.
const paidEvents, firstSeeds, mostBasic = manyEvents / 3, 20, 24

// add takes the aims of a run that has passed. It replaces a base that has been tried, which varies the seed and the earlier faults.
func (e *aimer) add(base testrun.Attempt, cause aiming.Key, found []aiming.Aim) {
	calm := base
	calm.Plan.Faults, calm.RepeatsFaults = nil, false
	for _, a := range found {
		from := &base
		if a.Gap == (aiming.Gap{}) {
			from = &calm
		}
		if len(from.Plan.Faults) == 0 {
			e.calmSteps[a.From], e.calmSteps[a.To] = true, true
		}
		key := [2]aiming.Key{a.Key}
		if e.isAtNewStep(a) { // such code depends on what the fault has left behind
			key[1] = cause
		}
		k := e.index[key]
		if k == nil {
			k = &knownAim{}
			e.index[key], e.list = k, append(e.list, k)
		}
		if k.base == nil || len(from.Plan.Faults) < len(k.base.Plan.Faults)+min(k.tries, 1) {
			*k = knownAim{Aim: a, base: from}
		}
	}
}

func (e *aimer) isAtNewStep(a aiming.Aim) bool {
	return a.Class.From != 0 && !e.calmSteps[a.Class.From] || a.Class.To != 0 && !e.calmSteps[a.Class.To]
}

// addSeed records a seed's run, and adds share percent of its events to the budget for repeats.
func (e *aimer) addSeed(in Input, o *testrun.Outcome, share int64) {
	if !in.hasRepeats {
		return
	} else if e.index == nil {
		e.index, e.tries, e.calmSteps = map[[2]aiming.Key]*knownAim{}, map[aiming.Key]int{}, map[uint64]bool{}
		e.random = engine.NewStream(in.Plan.Seed, "simtest/aims")
	}
	hasDraws := in.hasDraws || len(o.Drawn.Words) > 0
	for _, k := range e.list {
		if hasDraws { // rapid has drawn other values for the earlier runs
			k.base = nil
		}
	}
	e.seed, e.seedEvents, e.credit = in, o.Result.Events, e.credit+min(o.Result.Events, paidEvents)*share/100
	e.needsCalm = o.Services > 0 && (e.needsCalm || hasDraws || e.runs == 0 || in.index%100 == 0)
	e.add(in.Attempt, aiming.Key{}, o.Aims)
}

// cost is least for the aim to try next: one of a class that hasn't been tried, at a step that only faults bring about. An aim of a
// known class follows after other faults, or at another visit.
func (e *aimer) cost(k *knownAim) int {
	cost, earlier := 3*(k.Rank*(1+e.tries[k.Class])+k.tries), len(k.base.Plan.Faults)
	switch {
	case earlier > testrun.FewFaults: // such a run takes longer, and so does shrinking it
		return cost + 5
	case e.isAtNewStep(k.Aim) && k.What == string(faults.Kill):
		return 3*(k.Rank+k.tries) + 3*(earlier-1) - 1 + e.tries[k.Class]/3
	case earlier > 0 && !k.After.IsOwn:
		cost += 2
	}
	return cost + earlier
}

func (e *aimer) isDue(k *knownAim) bool {
	return e.seed.isLast && e.runs < mostBasic && k.IsBasic && len(k.base.Plan.Faults) == 0 && e.tries[k.Class] == 0
}

// next returns a repeat, if the seeds have paid for one.
func (e *aimer) next() (in Input, ok bool) {
	var best []*knownAim
	for _, k := range e.list {
		switch {
		case k.base == nil, e.credit <= 0 && !e.isDue(k):
		case best == nil || e.cost(k) < e.cost(best[0]):
			best = append(best[:0], k)
		case e.cost(k) == e.cost(best[0]):
			best = append(best, k)
		}
	}
	in = Input{name: e.seed.name, Attempt: e.seed.Attempt}
	switch {
	case e.needsCalm && (e.runs == 0 || e.credit >= 3*e.seedEvents): // some must remain for faults
		e.needsCalm, in.Plan.Faults, in.RepeatsFaults = false, nil, false
	case e.needsCalm, best == nil:
		return in, false
	default:
		k := best[e.random.Pick(len(best))]
		k.tries++
		e.tries[k.Class]++
		e.latest = k.Class
		in.Attempt = *k.base
		in.Plan.Faults = slices.Concat(in.Plan.Faults, k.Draw(e.random)).Sorted()
	}
	in.Aims, in.RecordsSteps = false, true
	return in, true
}

// addRepeat takes the result of next.
func (e *aimer) addRepeat(in Input, o *testrun.Outcome) {
	e.runs, e.credit = e.runs+1, e.credit-max(o.Result.Events, e.seedEvents/10) // a skipped run has no result
	if o.Key() == "" && in.RecordsSteps {
		e.add(in.Attempt, e.latest, o.Aims)
	}
}

// mayAim reports whether the random faults of a plan may be replaced by aimed ones.
func (r *Runner) mayAim(a testrun.Attempt) bool {
	return !r.Config.Live && r.Config.Faults != testconfig.NoFaults && r.Config.Scenarios == nil && !r.Config.RealBrokers() && r.Config.KeepsDrawnFaults(a.Plan)
}

// AimAfter implements search.Plan.Then. It makes the repeats that a seed has paid for, and returns the first one that fails.
func (x *Executor) AimAfter(passed *search.Outcome) (failed search.Attempt, ok bool) {
	seed := RanOf(passed)
	x.aimer.addSeed(seed.In, &seed.Outcome, share(seed.In.index))
	for seed.In.hasRepeats && !x.isSingle && x.Ctx.Err() == nil {
		in, more := x.aimer.next()
		if !more {
			break
		}
		a := x.inputFor(in.Planned()).Attempt
		a.Screened, a.Hasty = !x.Config.TestsBrokers(), x.mayScreen()
		a.SkipsFinalChecks = a.Screened && !slices.ContainsFunc(a.Plan.Faults, func(f faults.Fault) bool { return !service.HitsService(f) })
		o := x.Repeat(a, "")
		if x.aimer.addRepeat(in, &o); o.Key() != "" {
			in.RecordsSteps = false
			return in.Planned(), true
		}
		if len(a.Plan.Faults)+len(o.Exits)+len(o.Warnings)+len(o.Met.Accepted) == 0 && !o.Skipped {
			x.passedWithoutFaults = true
		}
	}
	return failed, false
}
