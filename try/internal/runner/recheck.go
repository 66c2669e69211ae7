package runner

import (
	"context"
	"slices"
	"strings"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/try/internal/report"
)

// A plain run has none of Trial's aids. The plain runs of a failure may take so much real time, and so many times as long as the run
// that has failed. A loop without progress would keep them busy for hours.
const plainRunsTake, plainRunsFactor = 15 * time.Second, 3

// plainSeeds is the most of these runs. A seed has another run without the aids, in which a race may end otherwise.
const plainSeeds = 3

// rechecked repeats a failed run without Trial's aids. Its failure gets a caveat unless the same mistake occurs there.
func (t *trial) rechecked(ctx context.Context, failed *search.Outcome) outcome {
	o := *runOf(failed)
	without := t.removableAids(&o)
	if o.Failure == nil || o.Failure.Known != nil || o.Verdict() == report.Stuck || without == 0 || ctx.Err() != nil {
		return o
	}
	t.progress(0, "a run has failed; Trial checks whether it has caused that itself")
	limited, cancel := context.WithTimeout(ctx, plainRunsTake+plainRunsFactor*o.took)
	defer cancel()
	ended, mistake := 0, t.plan.EntryOf(failed)
	for i := range uint64(plainSeeds) {
		a := attempt{Attempt: failed.Probe(rechecking, o.Schedule)}
		a.Seed, a.without, a.Limit = o.Seed+i, without, search.LimitedWait
		a.Seeks = mistake.Resembles // without its place, it may look like an accepted mistake
		if i > 0 {                  // another seed has other leaders and coordinators
			a.roles = o.Roles
		}
		plain := runOf(search.Aimed(a.Attempt, func(aimed search.Attempt) *search.Outcome {
			a.Attempt = aimed
			return t.judged(t.execute(limited, a))
		}))
		isLoop := o.Failure.Kind == promise.Crashing // with the back-off of a pod, the limited wait for its records ends first
		if ctx.Err() != nil || plain.Failure != nil && (plain.Failure.Promise == o.Failure.Promise || isLoop) {
			return o
		} else if plain.Interrupted || plain.Err != nil {
			break
		}
		ended++
	}
	if ended == 0 {
		o.Notes = append(o.Notes, "a run with "+without.flags()+" has not ended, so it is not known whether the failure repeats there")
		return o
	}
	o.Failure = new(*o.Failure) // the search may still have the run
	o.Failure.AddCaveat("it has not repeated with " + without.flags() + ", so it may be a rare race or an effect of Trial")
	return o
}

// removableAids returns the aids that a run has had, and that its faults do not need.
func (t *trial) removableAids(o *outcome) (a aids) {
	if t.o.RealTime {
		return 0
	}
	if !t.o.NoShortcuts {
		a |= shortcuts
	}
	followsLine := o.attempt.Window != nil && o.attempt.Window.Line != ""
	if len(o.Code) > 0 && !followsLine && !slices.ContainsFunc(slices.Concat(o.Schedule...), service.AwaitsLine) {
		a |= agents
	}
	return a
}

// flags returns those that turn the aids off.
func (a aids) flags() string {
	var flags []string
	if a&shortcuts != 0 {
		flags = append(flags, "--no-shortcuts")
	}
	if a&agents != 0 {
		flags = append(flags, "--code off")
	}
	return strings.Join(flags, " ")
}
