package main

import (
	"testing"
	"time"

	"trial/cmd/simrun/internal/hunt"
	"trial/sim/cluster/run"
	"trial/sim/green"
	"trial/sim/report/failure"
)

func TestTheDefaultOfAFailedEngineEndsInTime(t *testing.T) {
	for quick, want := range map[int]int{0: 1, 1: 2, 2: 4, hunt.DescribedSeeds: hunt.DescribedSeeds} {
		r, seeds := runCommand{seeds: hunt.DescribedSeeds, jobs: 4, cancels: true, facts: green.Facts{Failed: true}}, 0
		r.eachInTime(t.Context(), func(i int, limit time.Duration) timed {
			if i < quick {
				return timed{wall: 10 * time.Second}
			}
			return timed{wall: limit}
		}, func(timed) { seeds++ })
		if all := r.used + max(failure.ShrinkTimeAfter(r.used), 0); seeds != want || all > failure.VerdictTime {
			t.Errorf("with %d quick seeds, %d take %v", quick, seeds, all)
		}
	}
}

func TestASlowComputerGivesTheSameVerdictOrNone(t *testing.T) {
	for last, verdict := range map[run.Verdict]green.Verdict{run.Pass: green.Pass, run.Failed: green.Fail, run.Stuck: green.Fail} {
		for takes, want := range map[time.Duration]green.Verdict{time.Second: verdict, 4 * time.Minute: verdict, time.Hour: green.None} {
			r := runCommand{seeds: hunt.DescribedSeeds, jobs: 4, cancels: true}
			r.eachInTime(t.Context(), func(i int, limit time.Duration) timed {
				res := run.Result{Verdict: run.Pass}
				if takes > limit {
					res = run.Result{Verdict: run.Stuck, Cancelled: true}
				} else if i == r.seeds-1 {
					res.Verdict = last
				}
				return timed{Result: res, wall: min(takes, limit)}
			}, func(x timed) { r.facts.Join(x.facts()) })
			if green.Decide(r.facts) != want {
				t.Errorf("runs of %v, the last one with %s: %+v", takes, last, r.facts)
			}
		}
	}
}
