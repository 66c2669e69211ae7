package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/try/internal/report"
	"trial/try/internal/ruling"
)

// A plain run has none of Trial's aids. The plain runs of a failure may take so much real time, and so many times as long as the run
// that has failed. A loop without progress would keep them busy for hours.
const plainRunsTake, plainRunsFactor = 15 * time.Second, 3

// plainSeeds is the most of these runs. A seed has another run without the aids, in which a race may end otherwise.
const plainSeeds = 3

// rechecked repeats a failed run without Trial's aids. A race may end otherwise in any other run, so a pass there is no evidence by
// itself. The failure gets a caveat only if each seed fails with the aids, and passes the same faults without them.
func (t *trial) rechecked(ctx context.Context, failed *search.Outcome) outcome {
	o := *runOf(failed)
	without := t.removableAids(&o)
	if o.Failure == nil || o.Failure.Known != nil || o.Verdict() == report.Stuck || without == 0 || ctx.Err() != nil {
		return o
	}
	t.progress(0, "a run failed; checking that the simulation did not cause it")
	limited, cancel := context.WithTimeout(ctx, plainRunsTake+plainRunsFactor*o.took)
	defer cancel()
	missed := false
	for i := range uint64(plainSeeds) {
		plain := t.repeated(limited, failed, o.Seed+i, without)
		if ctx.Err() != nil || failsAlike(&o, plain) {
			return o
		} else if plain.Interrupted || plain.Err != nil {
			o.Unrepeated = "a run with " + without.flags() + " did not finish, so it is unknown whether the failure reproduces that way"
			return o
		}
		missed = missed || plain.Failure != nil || len(plain.Skipped) > len(o.Skipped) || missedWindow(&o, plain)
	}
	for i := uint64(1); i < plainSeeds && !missed; i++ {
		control := t.repeated(ctx, failed, o.Seed+i, 0)
		missed = !failsAlike(&o, control)
	}
	if missed {
		o.Unrepeated = "the failure depends on the timing of its seed; runs with " + without.flags() + " have different timing and did not reproduce it"
		return o
	}
	o.Failure = new(*o.Failure) // the search may still have the run
	o.Failure.AddCaveat(fmt.Sprintf("it did not reproduce with %s in %d seeds that fail otherwise, so Trial itself may have caused it", without.flags(), plainSeeds))
	return o
}

// missedWindow reports whether a run has passed only because no kill met the crash window that a failure needs: its kill was aimed at
// such a window, or it still had one.
func missedWindow(failed, passed *outcome) bool {
	isOpen := func(w service.Window) bool { return w.Repeats == (failed.Failure.Kind == promise.Repeated) }
	return failed.Schedule.Sudden() != nil || failed.Failure.Trail().Ended > 0 && slices.ContainsFunc(passed.found.Windows.Longest, isOpen)
}

// repeated runs the faults of a failure with a seed, and without some aids. It aims them at the same steps and roles.
func (t *trial) repeated(ctx context.Context, failed *search.Outcome, seed uint64, without aids) *outcome {
	o := runOf(failed)
	a := attempt{Attempt: failed.Probe(rechecking, o.Schedule), roles: o.Roles}
	a.Seed, a.without, a.Limit = seed, without, search.LimitedWait
	a.Seeks = t.plan.EntryOf(failed).Resembles // without its place, it may look like an accepted mistake
	if o.Schedule.Sudden() == nil {            // both runs for a window must have the same faults
		a.owners = o.Owners
	}
	return runOf(search.Aimed(a.Attempt, func(aimed search.Attempt) *search.Outcome {
		a.Attempt = aimed
		return t.judged(t.execute(ctx, a))
	}))
}

// failsAlike reports whether a second run shows a failure again. A replica that stops or crashes may first be noticed by its records.
func failsAlike(first, second *outcome) bool {
	stops := func(f *ruling.Failure) bool { return f.Harm() == promise.Standstill || f.Kind == promise.Crashing }
	a, b := first.Failure, second.Failure
	return b != nil && (a.Promise == b.Promise || a.Kind == promise.Crashing || stops(a) && stops(b))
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
