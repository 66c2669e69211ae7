package main

import (
	"context"
	"time"

	"trial/internal/machine/parallel"
	"trial/sim/cluster/run"
	"trial/sim/service/failure"
	"trial/sim/verdict"
)

// describedTime is for the seeds of a described engine that can no longer pass, summed over all jobs.
const describedTime = 150 * time.Second

// eachInTime runs the default of a described engine. A standstill can make one run many times as long as the others, so each has a
// limit. The first one runs alone, because it may need all the time.
//
// A pass has all seeds, on any computer. The time takes seeds away only when they could show nothing but further failures.
func (r *runCommand) eachInTime(ctx context.Context, one func(i int, limit time.Duration) timed, report func(timed)) bool {
	mayPass := func() bool { return verdict.Decide(r.facts).IsGreen() }
	for done, next := 0, 1; next > done; {
		var limit time.Duration
		if r.cancels && mayPass() {
			limit = failure.VerdictTime
		} else if r.cancels {
			limit = (failure.VerdictTime - r.used) / time.Duration(next-done)
		}
		whole := parallel.InOrder(ctx, next-done, r.jobs, func(i int) timed { return one(done+i, limit) }, func(t timed) {
			r.used += t.wall
			if run.Undecided(&t.Result) { // it may stand still, so it is no pass
				t.Note += ". Its replay has no such limit, and --rounds 1 gives shorter runs"
			}
			report(t)
		})
		if !whole {
			return false
		}
		done, next = next, min(r.seeds, next+min(r.jobs, next))
		if !mayPass() {
			mean := max(r.used/time.Duration(done), time.Millisecond)
			next = min(next, int(describedTime/mean))
		}
	}
	return true
}
