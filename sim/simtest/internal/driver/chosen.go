package driver

import (
	"time"

	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testrun"
)

// rapid and the fuzzer only choose seeds, and add faults to them. Their runs are searched, shrunk and saved like those of Run.

// momentWait is long enough for a real client to join its group, and to commit by itself.
const momentWait = 20 * clock.Second

// chosen returns the input of a seed with some more faults. A stored choice first runs with only those, because the seed's faults
// change with each release, and may hide the failure for which it was stored.
func (x *Executor) chosen(seed uint64, choose func(service.Choices) faults.Schedule, isStored bool) (list []Input) {
	var added faults.Schedule
	build := func(setFaults func(*plan.Plan)) Input {
		p, err := x.Config.PlanWith(seed, setFaults)
		return Input{Attempt: x.attemptOf(p), name: plan.SeedString(seed), err: err}
	}
	whole := build(func(p *plan.Plan) {
		added = choose(x.Config.Choices(p))
		for i := range added {
			if f := &added[i]; x.Config.Live && f.Request.When != "" { // in Live times count from the start of the cluster, and a wait has a limit
				f.At, f.Request.Within = max(f.At, clock.Instant(testrun.FormingFor+time.Second)), momentWait
			}
		}
		if x.Config.DrawServiceFaults(p); x.Config.Plan == nil { // see KeepsDrawnFaults
			p.Faults = append(p.Faults, added...)
		}
	})
	if isStored {
		list = append(list, build(func(p *plan.Plan) { p.Faults = added.Sorted() }))
	}
	x.choices++
	whole = x.asSeed(whole, x.choices-1)
	whole.isLast = x.choices >= firstSeeds
	return append(list, whole)
}

// tryKept begins the search with the regression cases, or with the run of a replay line.
func (x *Executor) tryKept() {
	x.t.Helper()
	s := x.Search
	x.planReplayOrKept()
	x.drive(func() { s.Run(x.Ctx) })
	s.Calm, s.Kept, s.MayKill = nil, nil, x.repeatsInProcesses() && x.Config.MayKill()
}

// tryChosen continues the search with some inputs.
func (x *Executor) tryChosen(list []Input) {
	x.t.Helper()
	x.Search.Seeds = search.Seeds{Count: len(list), Draw: func(i int) search.Attempt { return list[i].Planned() }}
	x.drive(func() { x.Search.Run(x.Ctx) })
}
