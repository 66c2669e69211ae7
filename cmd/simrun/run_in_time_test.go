package main

import (
	"testing"
	"time"

	"trial/cmd/simrun/internal/hunt"
	"trial/sim/cluster/run"
	"trial/sim/service/failure"
	"trial/sim/verdict"
)

func TestTheDefaultOfAFailedEngineEndsInTime(t *testing.T) {
	for quick, want := range map[int]int{0: 1, 1: 2, 2: 4, hunt.DescribedSeeds: hunt.DescribedSeeds} {
		r, seeds := runCommand{seeds: hunt.DescribedSeeds, jobs: 4, cancels: true, facts: verdict.Facts{Failed: true}}, 0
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
	for last, usual := range map[run.Verdict]verdict.Verdict{run.Pass: verdict.Pass, run.Failed: verdict.Fail, run.Stuck: verdict.Fail} {
		for takes, want := range map[time.Duration]verdict.Verdict{time.Second: usual, 4 * time.Minute: usual, time.Hour: verdict.None} {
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
			if verdict.Decide(r.facts) != want {
				t.Errorf("runs of %v, the last one with %s: %+v", takes, last, r.facts)
			}
		}
	}
}
