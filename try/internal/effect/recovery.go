package effect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/sequence"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// longestHang outlasts the 15 minutes for which Linux retransmits on a dead connection.
const longestHang = 20 * time.Minute

// lapse is something that has worked, and whose latest tries have all failed: a route of an instance, a load command, or an output.
type lapse struct {
	subject string
	tries   []time.Duration
	text    string
	hangs   bool
	// failure is nil if a correct service may behave so, as when it is sold out.
	failure func() *ruling.Failure
}

// AwaitRecovery sends input until everything that has worked works again. Most guarantees would not notice a service that refuses or
// ignores all input, because they cover only what it has accepted. If it can't tell whether the service is to blame, that is a gap.
func (t *Tracker) AwaitRecovery() (v ruling.Ruling) {
	w, began, open := t.w, t.w.Now(), t.lapses()
	var probed time.Duration
	isTried := func(l lapse) bool { return slices.Max(l.tries) >= probed }
	lasts := func(l lapse) bool {
		limit := cmp.Or(w.Waiting.Limit, longestHang)
		if l.failure == nil || w.Waiting.Hasty() {
			limit = world.SettleLimit
		}
		return isTried(l) && probed < began+limit+w.Witness.Pace.Slack()
	}
	for ; !w.Over() && !v.Failed() && slices.ContainsFunc(open, lasts); open = t.lapses() {
		w.Enter("waiting for the services to work again")
		probed = w.Now()
		t.traffic.Resume()
		t.traffic.SendToEachInstance()
		t.Watch(min(max(time.Second, (probed-began)/2), time.Minute))
		v = t.Settle(false)
	}
	for _, l := range xslices.Filter(open, func(l lapse) bool { return len(l.tries) >= sequence.LeastTries }) {
		switch calm := len(w.Faults()) == 0; {
		case w.Over() || v.Failed():
		case l.failure != nil && (isTried(l) || l.hangs && calm): // after faults, a finite input may have ended too early
			v.Failure = l.failure()
		case !calm && xslices.Count(l.tries, func(at time.Duration) bool { return at >= w.Calmed() }) >= sequence.LeastTries:
			v.Gaps = append(v.Gaps, verdict.Shortfall{Code: "recovery-not-seen", Subject: "recovery of " + l.subject,
				Text: "no input showed that the services work again after the faults: " + l.text})
		}
	}
	return v
}

func (t *Tracker) lapses() []lapse {
	all := slices.Concat(xslices.Map(t.w.FailingRoutes(), t.lapseOfRoute), t.lapsesOfOutputs())
	// The test keeps down a program that it doesn't restart. In real time, the user would have to sit through the wait for a verdict.
	if t.w.RealTime || !t.w.Live.Ready() || slices.ContainsFunc(t.w.Machines, (*linux.Machine).Failed) {
		for i := range all {
			all[i].failure = nil
		}
	}
	return all
}

func (t *Tracker) lapseOfRoute(r world.RouteHistory) lapse {
	l, m := lapse{subject: t.w.Spec.Hide(r.Request), tries: r.Failures, hangs: r.Last == world.TimedOut}, t.w.Machine(r.Machine)
	l.text = t.w.Spec.Hide(fmt.Sprintf("%s has not succeeded since %s, in %s. The last result: %s", strings.TrimSuffix(r.Request+" on "+r.Machine, " on "),
		promise.When(r.Failures[0]), phrase.Count(len(r.Failures), "attempt"), r.Why))
	switch {
	case r.Last == world.Rejected:
	case m == nil:
		l.failure = func() *ruling.Failure { return t.RequestsFail("%s", l.text) }
	case !m.Done():
		l.failure = func() *ruling.Failure { return ruling.OfReplica(stopped(m, rounds.ReplicasWork, "%s", l.text)) }
	}
	return l
}

// RequestsFail returns the failure of services that accept no request, if no single instance is to blame.
func (t *Tracker) RequestsFail(format string, args ...any) *ruling.Failure {
	headline := rounds.ReplicasWork + ": " + fmt.Sprintf(format, args...)
	f := promise.Failure{Kind: promise.Stopped, Promise: rounds.ReplicasWork, Subject: spec.Requests, Headline: headline}
	return &ruling.Failure{Failure: f, Suspect: t.w.OnTrial()}
}

// lapsesOfOutputs covers the inputs for which no guarantee requires outputs.
func (t *Tracker) lapsesOfOutputs() (all []lapse) {
	if t.w.Spec.SameResult() != nil {
		return nil
	}
	seen := t.Observe()
	for _, f := range t.Flows {
		requires := func(o *Flow) bool {
			return o.From == f.From && o.needsEffects() && seen.SuspendedUntil(o.Promise) <= seen.Now
		}
		if slices.ContainsFunc(t.Flows, requires) {
			continue
		}
		flow := t.observeFlow(f)
		records, stalled := flow.Lapse()
		if len(records) == 0 {
			continue
		}
		l := lapse{subject: f.Target(), tries: xslices.Map(records, func(x promise.Record) time.Duration { return x.At }),
			text: fmt.Sprintf("none of the last %s has reached %s", phrase.Count(len(records), "record"), f.Target())}
		if flow.Guarantee = stalled; !flow.Compare().Holds {
			l.failure = func() *ruling.Failure {
				v, _ := flow.Judge()
				v.Failure.Promise = rounds.ReplicasWork
				return v.Failure
			}
		}
		all = append(all, l)
	}
	return all
}
