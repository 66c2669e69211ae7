package run

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// schedule sets the faults that the run will inject.
func (r *run) schedule(list faults.Schedule) {
	var b faults.Budget
	if r.Plan.Mode != plan.Unbounded || r.Plan.Engine.Promise() == plan.InMemory { // no rule could judge such a broker after a restart
		b = r.Budget()
	}
	postponed := r.postponed
	r.inj = faults.Apply(r.Target(), list, b, func(f faults.Fault, nodes []string, skipped string, ended bool) {
		if postponed == r.postponed { // else awaitSetup has dropped this list
			r.onFault(f, nodes, skipped, ended)
			r.noteSkipped(f, nodes, skipped)
		}
	})
}

// onFault writes the start and the end of a fault into the trace.
func (r *run) onFault(f faults.Fault, nodes []string, skipped string, ended bool) {
	r.own.note(r.Plan, &f, skipped)
	if r.parking.allowed && skipped == "" && !ended && r.hitsBrokers(&f) {
		r.awakeUntil(r.Now().Add(f.Longest() + f.By))
	}
	r.o.Spans.struck(Struck{r.Now(), f, nodes, skipped, ended})
	if r.o.OnFault != nil {
		r.o.OnFault(Struck{r.Now(), f, nodes, skipped, ended})
	}
	if r.o.onFault != nil {
		r.o.onFault(f, nodes, skipped, ended)
	}
	switch {
	case skipped != "":
		r.Note("fault skipped: %s%v on %v: %s", triggerOf(f), f, nodes, skipped)
		if f.Anchored() || r.Other != nil {
			r.missed = append(r.missed, miss{what: triggerOf(f) + f.String(), why: skipped, fault: &f})
		}
	case ended:
		r.Note("fault ends: %v on %v", f, nodes)
	default:
		r.Triggers.OnFault(f, nodes)
		r.activity.onInjected(&f)
		r.precursors.onFault(r.Now(), &f)
		r.faultKinds = xslices.AppendNew(r.faultKinds, faultKind(&f))
		r.inspection.flips = r.inspection.flips || catalog.Of(f.Action).Harm.Has(catalog.Garbles)
		at := ""
		if f.File.Hit != "" {
			at = ": " + f.File.Hit
		}
		r.Note("fault: %s%v on %v%s", triggerOf(f), f, nodes, at)
	}
}

// triggerOf returns the trigger of a fault for a line of the trace.
func triggerOf(f faults.Fault) string {
	if !f.Anchored() {
		return ""
	}
	f.At = 0 // the line already starts with the time
	return f.When() + " "
}

// setupLimit is how long faults wait for the topics. It allows for a lease that expires, and for retries after that.
const setupLimit = 3 * clock.Minute

// awaitSetup postpones all faults if a described engine does not have the topics of the plan when the first one is due. A plan
// with a fault before plan.FaultsFrom is about the start itself, so it keeps its times. The result is false if the run is over.
func (r *run) awaitSetup() bool {
	if !described(r.Plan.Engine) || len(r.Plan.Faults) == 0 {
		return true
	}
	first := slices.Min(xslices.Map(r.Plan.Faults, func(f faults.Fault) clock.Instant { return f.At }))
	if first < clock.Instant(plan.FaultsFrom) || first > r.faultsEnd() {
		return true
	}
	goesOn := r.until(r.Now().Add((first.Sub(r.Now()) - 1) / slice * slice)) // whole slices leave the run as it is
	if !goesOn || r.Setup.Finished() {
		return goesOn
	}
	r.inj.Quiet()
	for limit := r.Now().Add(setupLimit); goesOn && !r.Setup.Finished(); {
		if r.Now() >= limit {
			r.Fail(*r.Setup.Overdue())
			return false
		}
		r.postponed = (r.Now().Sub(first)/clock.Second+1)*clock.Second + plan.FaultsFrom // the clients need some time, too
		goesOn = r.until(r.Now().Add(slice))
	}
	r.schedule(xslices.Map(r.Plan.Faults, func(f faults.Fault) faults.Fault {
		f.At = f.At.Add(r.postponed)
		return f
	}))
	return goesOn
}

// faultsEnd returns the end of the fault phase.
func (r *run) faultsEnd() clock.Instant { return clock.Instant(r.Plan.For + r.postponed) }

// setupNotes says why the times of the faults differ from the plan.
func (r *run) setupNotes() []string {
	if r.postponed == 0 || !r.Setup.Finished() {
		return nil
	}
	return []string{fmt.Sprintf("the topics were created late, so all faults of a run came %v later than its plan says", r.postponed)}
}
