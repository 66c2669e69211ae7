package faultphase

import (
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/simtest/internal/testconfig"
)

// Clients are the faults of "service K" in a plan of Run. Their times count from the start of the first service, and they
// wait for their moments until Calm, or the end of Config.FaultsFor. So they hit the work of a service, however short or late that is.
type Clients struct {
	Stage   *run.Stage
	Config  *testconfig.Config
	List    faults.Schedule
	Begun   bool
	Calmed  bool             // Calm has been called
	Stopped bool             // it has ended the faults
	waits   []clock.Duration // that schedule has added
	Origin  clock.Instant    // the start of the first service

	// Also for Live.
	scheduled clock.Instant // the start of the latest fault phase that has them
	Until     clock.Instant // when those that have occurred end
}

// UnstableRest is how long a group needs to recover from one fault of a service.
const UnstableRest = time.Minute

// untilCalm is longer than any run.
const untilCalm = 1000 * clock.Hour

// Begin is called when a service starts, or another client that these faults may hit.
func (x *Clients) Begin() {
	if x.Begun {
		return
	}
	now := x.Stage.Now()
	x.Begun, x.Origin, x.scheduled, x.Until = true, now, now, now
	x.schedule(x.List)
}

func (x *Clients) schedule(list faults.Schedule) {
	for _, f := range list {
		at, wait := x.Origin.Add(clock.Duration(f.At)), untilCalm
		if _, isDrawn := testconfig.NumberOf(f.Left[0]); isDrawn && x.Config.FixedPhase {
			wait = x.Config.FaultPhase() - clock.Duration(at)
		}
		if wait <= 0 {
			continue
		} else if f.Request.When != "" && f.Request.Within == 0 {
			f.Request.Within = wait
			x.waits = xslices.AppendNew(x.waits, wait)
		}
		x.Stage.At(at, func() { run.StrikeClient(x.Stage, f) })
	}
}

// Occurred notes a fault of the run, and returns it as the plan has it.
func (x *Clients) Occurred(f faults.Fault) faults.Fault {
	if service.HitsService(f) {
		x.Until = max(x.Until, f.At.Add(f.For))
	}
	if slices.Contains(x.waits, f.Request.Within) {
		f.Request.Within = 0
	}
	return f
}
