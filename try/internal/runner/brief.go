package runner

import (
	"slices"
	"time"

	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/service"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

// Records cost most of the processor time of a run. So a brief round, as that of a situation, has the full load only near the
// beginnings of its faults.

// The times of a brief round.
const (
	// nearMove has the full load after a fault that moves partitions: the other members notice it with their next heartbeats.
	nearMove = 5 * time.Second
	// After longOutage without a new fault, the pauses of the trickle grow: each is a third of the time since that fault.
	longOutage = 15 * time.Second
	// rareCommit is longer than the usual intervals of commits.
	rareCommit = 70 * time.Second
	// lastLoad follows the first check. It shows a partition that nobody reads any more, and a producer that has died.
	lastLoad = 1500 * time.Millisecond
)

// playBriefly runs a brief round, until its records have their effects.
func (r *run) playBriefly(round service.Round) {
	if slices.ContainsFunc(r.w.Spec.Loads, func(l *spec.Load) bool { return l.Size() < plenty }) {
		r.round(round) // it spreads the few records
	} else {
		r.briefRound(round)
	}
	// Further records could replace stale state or flush a buffer, so the promises are checked without them first.
	r.settle(false)
	r.judge()
	r.enterPhase(service.Over)
	r.results.ExpectLoad(lastLoad)
	r.checkResult()
	r.traffic.Resume()
	r.traffic.SendFor(lastLoad)
	r.settle(r.w.Spec.MindsRepeats())
}

// plenty is a number of records that is enough for a brief round.
const plenty = 300

func (r *run) briefRound(round service.Round) {
	r.beginRound(round)
	for trickled := r.w.Now(); r.faultsLast(); r.watchOutage() {
		if r.isNearFault() {
			r.traffic.SendFor(trickle)
			continue
		}
		now := r.w.Now()
		isLong := (r.w.Injector.Lasts(now) || r.w.Witness.Pace.Effects > 0) && !slices.ContainsFunc(round, func(f faults.Fault) bool { return f.Action == service.Watch })
		if now < r.lastStrike()+longOutage || !isLong || now >= trickled+(now-r.lastStrike())/3 {
			trickled = now
			r.sendOneOfEach()
		}
		r.w.Sleep(trickle)
	}
	if r.proof.given && slices.ContainsFunc(round, func(f faults.Fault) bool { return f.Action == faults.Stop }) {
		r.effects.AwaitCommits() // an instance that returns would take over a stuck partition, and commit it
	}
	r.w.EndFaults()
}

func (r *run) sendOneOfEach() {
	for k := range r.w.Spec.Loads {
		r.traffic.SendOne(k)
	}
}

// awaitsTimer reports whether a fault has waited so long for its moment that more records would not bring it sooner.
func (r *run) awaitsTimer(in *rounds.Injection) bool {
	waited := r.w.Now() - in.Due
	return in.AwaitsMoment() && (r.w.Witness.Pace.Effects > 0 && waited > longOutage || in.Request.Kind == faults.CommitRequest && waited > rareCommit)
}

func (r *run) isNearFault() bool {
	return r.isNearRollout() || slices.ContainsFunc(r.w.Injector.Injections, func(in *rounds.Injection) bool {
		after := load.NearFault
		switch {
		case in.Action == faults.Stop || in.Action == service.AddReplica:
			after = nearMove
		case service.ChangesClocks(in.Fault): // what matters comes at its end
			after += time.Duration(in.For)
		case catalog.Of(in.Action).Target == catalog.Process:
			after = load.NearFault / 4 // the records only wait
		}
		if in.AwaitsMoment() && len(r.w.Faults()) == len(r.a.Schedule.Shape()) && !r.awaitsTimer(in) {
			return true
		}
		return in.Due-load.NearFault < r.w.Now() && r.w.Now() < in.Due+after
	})
}

// lastStrike returns when the latest fault or step of a rollout has begun, or else the round.
func (r *run) lastStrike() time.Duration {
	_, last := r.w.Programs.Rolling()
	last = max(last, r.w.Began(r.w.Round()))
	for _, f := range r.w.Faults() {
		last = max(last, time.Duration(f.At))
	}
	return last
}
