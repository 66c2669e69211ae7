package effect

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/sequence"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// Settle waits until all records have their effects, or until none can come any more. If thorough is set, it also waits for
// repetitions.
func (t *Tracker) Settle(thorough bool) (v ruling.Ruling) {
	begun, recovered := t.w.Now(), time.Duration(0)
	p := patience{asked: begun}
	q := querying{begun: begun, every: 2 * time.Second}
	hasCluster := slices.ContainsFunc(t.w.Spec.Services, func(v *spec.Service) bool { return t.w.IsCluster(v.Name) })
	if !t.waitedInVain {
		t.w.Witness.Waited = 0
	}
	diverged := len(t.divergences())
	defer t.w.TellWait("")
	for ; !t.w.Over(); t.w.Sleep(2 * world.Tick) {
		t.reader.Refresh()
		now, missing := t.w.Now(), t.Update()+diverged
		if recovered == 0 && (t.w.Live.Ready() && t.w.Ready() || now > begun+world.StartLimit) {
			recovered = now
			t.w.Witness.Calmed(now)
		}
		v.Add(t.CheckStarts(t.progress > 0 || t.w.Round() > 0 && (hasCluster || t.w.Spec.Promised(spec.Linearizable))))
		if !v.Failed() {
			v.Add(t.CheckRest())
		}
		if !p.extended { // otherwise the wait ends at the deadline, and the records count as lost, not just as late
			v = t.eachFlow(v, t.checkDeadline)
		}
		if v.Failed() {
			return v
		}
		t.w.TellWait(t.awaited(recovered > 0))
		if recovered == 0 || t.traffic.Pending() > 0 {
			continue
		}
		settled := t.w.Witness.Settled(now)
		wait := t.w.Wait(t.progress, max(t.progress, recovered))
		wait.Hasty, wait.Assumed = wait.Hasty || t.Tolerates() && diverged == 0, t.assumedPace()
		if missing > 0 {
			wait.Active = max(wait.Active, t.CallsHangUntil, t.w.Programs.Unsettled())
		}
		if (missing > 0 || q.err != nil) && !wait.Hasty && hasCluster { // no request tells the timeouts of a cluster
			wait.Active = max(wait.Active, recovered+world.RecoveryLimit)
		}
		last, waited := p.decide(t, &wait, missing > 0)
		complete := func() bool { return missing == 0 && !thorough && (settled || now >= recovered+world.SettleLimit) }
		if q.due(t, now, last, waited || complete()) {
			missing, diverged = t.Update(), len(t.divergences())
			missing += diverged
		}
		if q.err == nil && complete() {
			return v
		} else if waited && q.err != nil {
			t.failRows(&v, q.err, hasCluster)
			return v
		} else if waited && t.progress <= now {
			t.waitedInVain = wait.GiveUp(now) || t.waitedInVain
			v.Unconfirmed, v.Notes = p.early, append(v.Notes, t.slowerNotes(now-begun)...)
			return v
		}
	}
	return v
}

// patience decides when Settle gives up.
type patience struct {
	asked       time.Duration // when certain was computed, which is costly
	certain     bool          // no group can read the missing records again
	mayComeLate bool
	extended    bool // the timeouts have passed, so only a deadline or sequence.LastWait keeps the wait going
	early       bool // the wait is shortened, so another run must confirm a failure
}

// decide completes a wait. It returns when something moved last, and whether the wait is over.
func (p *patience) decide(t *Tracker, wait *sequence.Wait, isMissing bool) (last time.Duration, isOver bool) {
	now := t.w.Now()
	if t.w.Waiting.Haste == world.HasteIfCommitted && isMissing && wait.Assumed.Effects == 0 && now >= max(t.progress, p.asked)+Silence {
		p.asked, p.certain = now, t.committedPast()
	}
	p.early = p.certain && p.asked > t.progress && !wait.Hasty
	wait.Hasty = wait.Hasty || p.early
	last, end := wait.End(now, !isMissing)
	timedOut := now >= end && isMissing && !wait.Hasty
	if timedOut && !p.extended {
		p.mayComeLate = t.mayComeLate()
	}
	if timedOut {
		p.early = t.w.Extend(wait, t.Deadline(true), p.mayComeLate)
		_, end = wait.End(now, false)
	} else if isMissing && end-last > rounds.ChatterLimit && now > last+world.SettleLimit {
		t.w.TellWait(t.awaited(true) + fmt.Sprintf("; client timeouts and the processing delay allow %v more (--within sets a limit)", (end-now).Round(time.Minute)))
	}
	p.extended = timedOut && now < end
	return last, now >= end
}

// failRows fails a ruling because the command for the rows still fails at the end of the wait.
func (t *Tracker) failRows(v *ruling.Ruling, err error, hasCluster bool) {
	f := ruling.NotWorking(ruling.RowsFailed, nil, "the command for the rows has failed: %v", err)
	if hasCluster {
		f = ruling.NotWorking(ruling.RowsFailed, []string{t.queried}, "the command for the rows has failed on %s: %v", t.queried, err)
		f.Replica = t.queried
		v.Add(t.WatchCrashes()) // an instance that can't start says more
	}
	v.Add(ruling.Ruling{Failure: f})
}

// committedPast reports whether each missing record is below the offsets of all groups that read it. Only a program that still has
// the record can then give it an effect.
func (t *Tracker) committedPast() bool {
	return !slices.ContainsFunc(t.Flows, func(f *Flow) bool { return slices.ContainsFunc(t.unfinished(f), t.w.Witness.Uncommitted) })
}

// unfinished returns the records of a flow that lack an effect.
func (t *Tracker) unfinished(f *Flow) promise.Records {
	return xslices.Filter(f.covered(t.traffic), func(x promise.Record) bool { return f.Missing[f.by.ID(x)] })
}

// awaited says what settle waits for.
func (t *Tracker) awaited(recovered bool) string {
	var missing, targets []string
	for _, f := range t.Flows {
		if n := len(f.Missing); n > 0 && !slices.Contains(targets, f.Target()) {
			missing, targets = append(missing, phrase.Count(n, "effect")+" in "+f.Target()), append(targets, f.Target())
		}
	}
	switch open := t.traffic.Pending(); {
	case !recovered && !t.w.Ready():
		return "" // publish names the machine
	case !recovered:
		return "waiting for the brokers to recover"
	case open > 0:
		return "waiting for " + phrase.Count(open, "response") + " to the workload"
	case len(missing) > 0:
		return "waiting for " + phrase.List(missing, "and")
	}
	return "waiting for the consumer groups to stabilize"
}

// Tolerates reports whether all missing effects are allowed.
func (t *Tracker) Tolerates() bool {
	return !slices.ContainsFunc(t.Flows, func(f *Flow) bool {
		return len(f.Missing) > 0 && f.needsEffects()
	})
}

// querying decides when the commands for rows run. Each costs the start of a program, so the pauses between them grow.
type querying struct {
	begun, at, every time.Duration
	err              error
}

// due runs the commands if it is time for that, or if a decision needs their result. It reports whether they have run.
func (q *querying) due(t *Tracker, now, lastMove time.Duration, needed bool) bool {
	if !slices.ContainsFunc(t.Flows, func(f *Flow) bool { return f.Rows != nil }) {
		return false
	}
	if idle := now >= lastMove+time.Second && lastMove > q.at; now < q.at+q.every && !idle && (!needed || q.err != nil) {
		return false
	}
	q.at, q.every, q.err = now, min(2*q.every, time.Minute), t.query()
	if t.Measures {
		q.every = min(max((now-q.begun)/10, time.Second), rowsEvery)
	}
	return true
}

// Watch lets time pass, and follows the outputs.
func (t *Tracker) Watch(d time.Duration) {
	t.w.Await(d, func() bool {
		t.Update()
		return false
	})
}

// Services that have been silent for longer than the interval of automatic commits have no backlog.
const Silence, longestBacklog = 6 * time.Second, 10 * time.Minute

// AwaitSilence waits until the services have no backlog.
func (t *Tracker) AwaitSilence() {
	t.w.Await(longestBacklog, func() bool {
		t.Update()
		return t.w.Now() >= t.LastOutput()+Silence
	})
}
