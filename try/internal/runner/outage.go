package runner

import (
	"slices"
	"time"

	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
)

// proof is how far the services have shown that they work under a tolerable fault.
type proof struct {
	sent  time.Duration // the end of the load that must have its effects; 0 before it
	given bool
	ended bool // the round, with its fault
}

func (r *run) newOutage() rounds.Outage {
	o := rounds.Outage{Injector: &r.w.Injector, Witness: r.w.Witness,
		Services: func() []service.Service {
			m := service.Map{Services: slices.Clone(r.w.Outcome().Seen.Services)}
			m.Join(r.drawMap())
			return m.Services
		},
		Started: func(machine string) time.Duration { return r.w.Machine(machine).StartedAt() },
	}
	for _, p := range r.w.Spec.Promises {
		o.Allowed = max(o.Allowed, p.Within)
	}
	return o
}

// watchOutage judges the services while a tolerable fault lasts. A round calls it about once a second.
func (r *run) watchOutage() {
	o := &r.effects.Outage
	lasts := !r.w.Over() && o.Lasts(r.w.Now())
	if !lasts {
		r.proof = proof{}
		return
	}
	waiting := r.effects.Waiting()
	if since := r.traffic.FailingSince; since > 0 && o.OfBroker() && r.promisesRequests() {
		waiting = append(waiting, promise.Record{At: since})
	}
	overdue := o.Overdue(r.w.Now(), waiting)
	switch {
	case overdue:
		r.acceptInOutage(r.effects.JudgeOverdue())
		r.acceptInOutage(r.checkRequests())
	case !o.Ripe(r.w.Now()) || r.proof.given:
	case r.proof.sent == 0: // the trickle may miss a partition
		r.traffic.SendLoad(r.w.Now()+lastLoad, func(l *spec.Load) int { return l.Size() / r.trial.perSeed / 5 })
		r.proof.sent = r.w.Now() + lastLoad + trickle
	case r.w.Now() >= r.proof.sent && !slices.ContainsFunc(waiting, func(x promise.Record) bool { return x.At <= r.proof.sent }):
		r.proof.given = true
		r.checkResultInOutage()
	}
	if r.a.Length == search.BriefRounds && !r.w.Over() && (r.proof.given || o.Hopeless()) {
		r.proof.ended = o.End(r.w.Now())
	}
}

func (r *run) acceptInOutage(v ruling.Ruling) {
	if v.Failure != nil && r.effects.Outage.Lasts(r.w.Now()) {
		r.effects.Outage.Tell(&v.Failure.Failure, r.w.Now())
	}
	r.w.Accept(v)
}

// promisesRequests reports whether some promise holds in this round.
func (r *run) promisesRequests() bool {
	seen := r.effects.Observe()
	return slices.ContainsFunc(r.w.Spec.Promises, func(p *spec.Promise) bool { return seen.SuspendedUntil(p) <= seen.Now })
}

// checkRequests fails a service that owes no effect only because it accepts nothing.
func (r *run) checkRequests() ruling.Ruling {
	o, since := &r.effects.Outage, r.traffic.FailingSince
	if since == 0 || !o.OfBroker() || r.w.Now() < since+o.Limit() {
		return ruling.Ruling{}
	}
	return ruling.Ruling{Failure: r.effects.RequestsFail("each request since %s has failed%s. The last result: %s", promise.When(since), promise.OutageWords(o.While()), r.traffic.Refusal)}
}

// checkResultInOutage checks the promises about the whole result. Only a failure counts, because the round checks them again at its end.
func (r *run) checkResultInOutage() {
	o := &r.effects.Outage
	if !r.w.Spec.Promised(spec.ResultKinds...) || r.w.Injector.Waits() {
		return
	}
	answered := r.w.Await(o.Limit(), func() bool {
		r.effects.Update()
		return r.traffic.Pending() == 0
	})
	if !answered {
		return
	}
	if r.a.Length == search.BriefRounds {
		r.results.ExpectLoad(lastLoad)
	}
	for _, check := range []func() ruling.Ruling{r.results.CheckStatements, r.results.CheckSameResult} {
		failure := check().Failure
		excused := failure != nil && o.Excuse()
		if excused {
			return
		}
		r.acceptInOutage(ruling.Ruling{Failure: failure})
	}
}
