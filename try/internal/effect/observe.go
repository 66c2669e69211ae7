package effect

import (
	"cmp"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/checker"
	"trial/try/internal/load"
	"trial/try/internal/ruling"
)

// Observe returns what all checkers need to know about the run so far.
func (t *Tracker) Observe() checker.Run {
	r := t.w.Observe(t.traffic.EverySent)
	activity := r.Activity
	r.Activity = func(p *spec.Promise) string { return activity(p) + t.endpoint.advice() }
	r.Allowed, r.NewResult = t.Outage.Allowed, func(string) time.Duration { return t.progress }
	r.Effects = func() []promise.Effect {
		return slices.Concat(xslices.Map(t.Logs(), func(l *promise.Log) []promise.Effect { return l.Effects })...)
	}
	return r
}

// host lets the check sequence continue the run. It shows text as what the run waits for.
func (t *Tracker) host(text string) sequence.Host {
	return sequence.Host{Observe: func() sequence.Run { return t.Observe().Run }, Sleep: func(d time.Duration) bool {
		t.w.TellWait(text)
		defer t.w.TellWait("")
		t.Watch(d)
		return !t.w.Over()
	}}
}

// observeFlow returns the observations for the checkers of a flow.
func (t *Tracker) observeFlow(f *Flow) *checker.Flow {
	r := t.Observe()
	t.exemptCopies(f)
	t.exemptSuspended(r, f)
	seen := r.Flow(f.Promise, f.instance, f.covered(t.traffic).By(f.by.ID), f.log.Effects)
	b := &seen.Base
	seen.Acked, seen.Refusal, seen.Known, seen.Exempt = len(t.traffic.Acked[f.From]), t.traffic.Refusal, f.known, f.Exempt
	b.IDs, b.Fanout, b.Compared = f.ids, f.fanout, f.compared
	b.Aborted = xslices.Filter(t.traffic.Aborted(f.From).By(f.by.ID), func(x promise.Record) bool {
		return xslices.Count(t.traffic.Tried[f.From], func(y promise.Record) bool { return f.by.ID(y) == x.ID() }) == 1
	})
	seen.Resent = xslices.Map(t.traffic.Odd, func(x load.SentRecord) promise.Record { return t.w.Decoded(x.Record()) })
	if f.Kind == promise.InOrderByKey && f.From == spec.Requests { // a failed attempt with the same id may take effect at any time
		failed := map[string]bool{}
		for _, x := range t.traffic.Unacknowledged(f.From) {
			failed[f.by.ID(x)] = true
		}
		b.Records = xslices.Filter(b.Records, func(x promise.Record) bool { return !failed[x.ID()] })
	}
	if len(f.deleted) > 0 {
		b.Records = xslices.Filter(b.Records, func(x promise.Record) bool { return f.has[x.ID()] || !f.deleted[x.ID()] })
	}
	if t.overdue > 0 {
		b.Late = t.Outage.While()
		b.Records = xslices.Filter(b.Records, func(x promise.Record) bool { return x.At <= t.overdue || !f.Missing[x.ID()] })
	}
	if f.Calls != nil {
		b.Calls = func(id string) []promise.Call { return t.endpoint.callsFor(f, id) }
	}
	if f.Rows != nil {
		b.Stores, b.LastSeen = t.w.Services[f.On].Names, f.LastRow
		seen.Agreeing, seen.OfCluster = t.agreeing(f), t.w.IsCluster(f.On)
	}
	return seen
}

// agreeing returns a function that lists the other instances that have a row for an id exactly once.
func (t *Tracker) agreeing(f *Flow) func(id string) []string {
	return func(id string) (names []string) {
		for _, o := range t.Flows {
			if o != f && o.Promise == f.Promise && xslices.Count(o.log.Effects, func(x promise.Effect) bool { return x.ID == id }) == 1 {
				names = append(names, o.instance)
			}
		}
		return names
	}
}

// eachFlow joins the rulings about the flows, up to the first one that ends the run. A failure for which Kafka is to blame counts only
// if no flow has another one.
func (t *Tracker) eachFlow(v ruling.Ruling, rule func(*Flow) ruling.Ruling) ruling.Ruling {
	for _, f := range t.Flows {
		if v.Failed() && !isUnavoidable(v) || t.w.Over() {
			break
		}
		own := rule(f)
		if own.Failed() && !isUnavoidable(own) {
			v.Failure = nil
		}
		v.Add(own)
	}
	return v
}

func isUnavoidable(v ruling.Ruling) bool { return v.Failure != nil && v.Failure.Weakness.Unavoidable() }

// CheckWorks returns a failure if a promise has nothing to compare, or if no record has had an effect.
func (t *Tracker) CheckWorks() (v ruling.Ruling) {
	if t.traffic.AwaitsSingle() {
		return v
	}
	for _, c := range t.traffic.Commands() {
		v.Add(checker.CommandWorks(t.Observe(), c))
	}
	return t.eachFlow(v, func(f *Flow) ruling.Ruling { return t.observeFlow(f).Works() })
}

// Judge checks all promises about effects. A service may be in the middle of a repetition, so a promise about their order counts
// as broken only when it still is so after all has come to rest. So does one after concurrent copies, because the effect of the later
// copy decides whether they count.
func (t *Tracker) Judge() (v ruling.Ruling) {
	if slices.ContainsFunc(t.Flows, func(f *Flow) bool {
		return (f.Kind == promise.InOrderByKey || len(t.traffic.Copies) > 0) && !t.observeFlow(f).Compare().Holds
	}) {
		v = t.Settle(true)
	}
	if t.w.Round() == 0 && !t.learned && slices.ContainsFunc(t.Flows, func(f *Flow) bool {
		return f.Kind == promise.Once && (f.hasSeveral() || !t.observeFlow(f).Compare().Holds)
	}) {
		t.Watch(Silence) // a second effect may be another output, and then more may follow
		t.readOutputs()
	}
	v, t.waitedInVain = t.eachFlow(v, t.judge), false
	if isUnavoidable(v) {
		t.ofKafka, v.Failure = cmp.Or(t.ofKafka, v.Failure), nil
	}
	v.Add(t.judgeDivergence())
	v.Add(ruling.Ruling{Failure: t.ofKafka})
	return v
}

// judge checks a flow, and ends the wait for its excused records.
func (t *Tracker) judge(f *Flow) ruling.Ruling {
	flow := t.observeFlow(f)
	if t.w.Tolerates != nil {
		for _, id := range flow.Tolerated(t.w.Tolerates) {
			f.Exempt[id] = true
			delete(f.Missing, id)
		}
	}
	v, c := flow.Judge()
	v.Gaps = append(t.fieldGaps(f), t.tombstoneGaps(f, flow)...)
	if flow.OfCluster && !f.EachInstance && t.rowsDiffer[f.On] {
		v.Notes = append(v.Notes, verdict.Notef("rows-differ", "the instances of %s printed different rows, and Trial checked them together; %s", f.On, checker.HowToCheckEach))
	}
	excused, note := c.Excused()
	for _, x := range excused {
		f.excused[x.ID()] = true
		delete(f.Missing, x.ID())
	}
	t.excused = cmp.Or(note, t.excused)
	return v
}

// deadline returns until when a "within" guarantee allows the effects of a flow to come, or 0 for another guarantee.
func (t *Tracker) deadline(f *Flow) time.Duration {
	acked := t.traffic.Acked[f.From]
	if f.Kind != promise.Within || len(acked) == 0 {
		return 0
	}
	return max(t.w.Calmed(), acked[len(acked)-1].At) + f.Within
}

// Deadline returns the latest deadline of all guarantees, or 0. With onlyMissing, only those that lack an effect count.
func (t *Tracker) Deadline(onlyMissing bool) (latest time.Duration) {
	for _, f := range t.Flows {
		if !onlyMissing || len(f.Missing) > 0 {
			latest = max(latest, t.deadline(f))
		}
	}
	return latest
}

// checkDeadline checks a promise of a time, if its deadline has passed.
func (t *Tracker) checkDeadline(f *Flow) ruling.Ruling {
	if f.Kind != promise.Within || t.w.NoDeadline || len(f.Missing) == 0 || t.w.Now() < t.deadline(f) || t.ofKafka != nil {
		return ruling.Ruling{}
	}
	if f.Rows != nil {
		err := t.query()
		if err == nil {
			t.Update()
		}
	}
	v := t.judge(f)
	if isUnavoidable(v) { // the other guarantees still get their wait and their check
		t.ofKafka, v.Failure = v.Failure, nil
	}
	return v
}
