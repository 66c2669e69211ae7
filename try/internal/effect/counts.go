package effect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/spec"
	"trial/internal/verdict"
	"trial/internal/xslices"
	"trial/try/internal/checker"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// counting tracks how many outputs the records of one guarantee have.
type counting struct {
	fanout          promise.Fanout
	isUnpredictable bool // records have several outputs, which once can't tell from duplicates
	// lacking has the ids of the records that have more outputs in a run without faults, and exceptional those that don't.
	lacking, exceptional map[string]bool
	// sides follow the same records to the side topics: those that no guarantee names, but that each record reaches without faults.
	sides []*flow
	of    *flow // the guarantee's flow, if this one is for a side topic

	version int // grows with each change of the log or the fanout
	// short caches Tracker.short, which waits call often. shortOf must change with everything that Tracker.records reads.
	short   promise.Records
	shortOf [6]int
}

// Complete lists the ids of the records that have all their outputs, by guarantee and topic.
type Complete map[string]map[string]bool

func (f *flow) key() string { return f.From + " " + f.EffectsKey() }

// withSides returns the flows, each followed by those of its side topics.
func withSides(flows []*flow) (list []*flow) {
	for _, f := range flows {
		list = append(append(list, f), f.sides...)
	}
	return list
}

// counted returns the flows whose outputs are counted.
func (t *Tracker) counted() []*flow { return withSides(xslices.Filter(t.flows, (*flow).needsEffects)) }

// FollowSides begins to read the other topics that the services write. It leaves out those that a service reads, because their
// records are on their way to an output.
func (t *Tracker) FollowSides() {
	var written, taken []string
	for _, m := range t.w.Machines {
		u := t.w.Witness.Tap.UseOf(m.Name())
		taken = xslices.Union(taken, u.Reads)
		if !m.Service.Dependency {
			written = xslices.Union(written, u.Writes)
		}
	}
	for _, p := range t.w.Spec.Promises {
		taken = append(append(taken, p.From, p.Topic, p.DeadLetter), xslices.Map(p.Ends, func(e spec.Ending) string { return e.Topic })...)
	}
	for _, topic := range written {
		if slices.Contains(taken, topic) || t.w.Spec.IsOfFramework(topic) || service.IsChangelog(topic) {
			continue
		}
		for _, f := range xslices.Filter(t.flows, (*flow).needsEffects) {
			side := newFlow(t.w.Spec, &spec.Promise{Place: f.Place, Kind: promise.AtLeastOnce, From: f.From, By: f.By, Topic: topic, Unless: f.Unless})
			side.of, f.sides = f, append(f.sides, side)
			t.reader.Add(topic)
		}
	}
}

// records returns those that must have all their outputs. A side topic needs none for a record that was, say, dead-lettered.
func (t *Tracker) records(f *flow) promise.Records {
	main, usual := cmp.Or(f.of, f), func(string) bool { return true }
	if f.of != nil {
		usual = f.of.tookUsualWay()
	}
	return xslices.Filter(main.covered(t.traffic).By(f.by.ID), func(x promise.Record) bool {
		return !main.exempt[x.ID()] && !main.excused[x.ID()] && !f.exceptional[x.ID()] && !t.HasExpired(x) && usual(x.ID())
	})
}

// tookUsualWay returns a test for whether all outputs of a record went to the same destination as the flow's first output.
func (f *flow) tookUsualWay() func(id string) bool {
	usual := map[string]bool{}
	for _, x := range f.log.Effects {
		was, seen := usual[x.ID]
		usual[x.ID] = x.IsBeside(f.log.Effects[0]) && (was || !seen)
	}
	return func(id string) bool { return usual[id] }
}

// short returns the records that lack an output, and are not simply missing.
func (t *Tracker) short(f *flow) promise.Records {
	if f.of == nil && !f.fanout.Several() {
		return nil
	}
	main := cmp.Or(f.of, f)
	state := [...]int{f.version, main.version, main.acked, len(main.exempt) + len(main.excused), len(f.exceptional), len(t.expiry.records)}
	if state == f.shortOf {
		return f.short
	}
	records := t.records(f)
	f.short, f.shortOf = f.fanout.Short(records, f.log.Effects), state
	if f.of != nil {
		f.short = append(f.short, xslices.Filter(records, func(x promise.Record) bool { return !f.has[x.ID()] })...)
	}
	return f.short
}

// isShort reports whether a record lacks an output that no reference run has confirmed yet.
func (t *Tracker) isShort() bool {
	return slices.ContainsFunc(t.counted(), func(f *flow) bool {
		return slices.ContainsFunc(t.short(f), func(x promise.Record) bool { return !f.lacking[x.ID()] })
	})
}

// LearnOutputs counts the outputs of the records so far, which no fault may have disturbed.
func (t *Tracker) LearnOutputs() (v ruling.Ruling) {
	t.learnFanouts()
	t.learned = true
	for _, f := range t.flows {
		f.sides = xslices.Filter(f.sides, func(side *flow) bool { return len(t.records(side)) >= promise.LeastSample && len(t.short(side)) == 0 })
		if f.fanout.Unchecked != "" {
			v.Notes = append(v.Notes, verdict.Note{Code: "outputs-not-counted", Text: f.fanout.Unchecked})
		}
	}
	return v
}

func (t *Tracker) learnFanouts() {
	t.Update()
	if slices.ContainsFunc(t.flows, func(f *flow) bool { return f.Rows != nil && len(f.log.Effects) > len(f.has) }) && t.query() == nil {
		t.Update() // the last query may have come between two rows of a record
	}
	for _, f := range t.counted() {
		f.fanout = promise.LearnFanout(f.Target(), t.records(f), f.log.Effects)
		f.version++
		f.isUnpredictable = f.Kind == promise.Once && f.fanout.IsLoose()
		if f.isUnpredictable || f.Kind == promise.Once && t.w.Witness.DeliveredTwice(t.records(f)) {
			f.fanout = promise.Fanout{} // a duplicate could pass for a further output
		}
	}
}

// Completed waits for further outputs, and returns the records that have them all. It omits a topic in which any record has fewer.
func (t *Tracker) Completed() Complete {
	if t.isShort() {
		t.Settle(true)
	}
	all := Complete{}
	for _, f := range t.counted() {
		ids := map[string]bool{}
		for _, x := range t.records(f) {
			ids[x.ID()] = f.has[x.ID()]
		}
		if len(t.short(f)) == 0 { // otherwise the number may depend on state, such as a cache, which faults rightly change
			all[f.key()] = ids
		}
	}
	return all
}

// AwaitOutputs waits for the records that have only some of their outputs. Later records may rightly have fewer than the first ones,
// so they count only if no record has fewer in reference, a run with the same records and no faults.
func (t *Tracker) AwaitOutputs(reference func() Complete) (v ruling.Ruling) {
	const onTheirWay = 2 * time.Second
	if t.w.Round() == 0 || !t.isShort() {
		return v
	}
	t.w.Await(onTheirWay, func() bool { t.Update(); return !t.isShort() })
	if t.isShort() {
		v = t.Settle(true)
	}
	if v.Failed() || t.w.Over() || !t.isShort() {
		return v
	}
	complete, doubt := t.compareWith(reference)
	for _, f := range t.counted() {
		for _, x := range t.short(f) {
			if complete[f.key()][x.ID()] {
				f.lacking[x.ID()] = true
				continue
			}
			f.exceptional[x.ID()] = true
			if f.of == nil {
				v.Notes = xslices.AppendNew(v.Notes, verdict.Notef("outputs-not-counted",
					"some records have fewer outputs in %s than the first ones. Trial accepts that, because %s", f.Target(), doubt))
			}
		}
	}
	if t.Update() > 0 {
		v.Add(t.Settle(false))
	}
	t.w.Await(world.SettleLimit+t.w.Witness.Pace.Slack(), func() bool {
		t.Update()
		return v.Failed() || !slices.ContainsFunc(t.counted(), func(f *flow) bool { return f.of != nil && len(t.short(f)) > 0 })
	})
	return v
}

// compareWith runs the reference if it can decide. doubt says why a record that isn't complete there may rightly have fewer outputs.
func (t *Tracker) compareWith(reference func() Complete) (complete Complete, doubt string) {
	switch {
	case t.w.Rolled() && t.w.Spec.HasPrevious():
		return nil, "the other release may write different outputs"
	case t.w.RealTime: // two runs would need the same ports
		return nil, "it can't repeat the same input without faults in real time"
	}
	complete = reference()
	if complete == nil {
		return nil, "a run with the same input and no faults failed, so there is nothing to compare with"
	}
	return complete, "the number also varies without faults"
}

// updateLacking keeps the records that lack an output among the missing ones. It reports whether one has got all.
func (t *Tracker) updateLacking(f *flow) (progress bool) {
	if len(f.lacking) == 0 {
		return false
	}
	was := f.lacking
	f.lacking = map[string]bool{}
	for _, x := range t.short(f) {
		if was[x.ID()] {
			f.lacking[x.ID()], f.missing[x.ID()] = true, true
		}
	}
	for id := range was { // unordered: the result is the same
		if !f.lacking[id] && f.has[id] {
			progress = true
			delete(f.missing, id)
		}
	}
	return progress
}

// Warnings reports the avoidable duplicates of a passing run, and its losses in side topics.
func (t *Tracker) Warnings() (list []exits.Warning) {
	for _, f := range t.counted() {
		if f.of == nil && len(f.log.Effects) > len(f.has) {
			run, flow := t.observeFlow(f)
			list = append(list, checker.Duplicates(run, flow, t.w.Disturbances())...)
		}
		if f.of == nil || !slices.ContainsFunc(t.short(f), func(x promise.Record) bool { return f.lacking[x.ID()] }) {
			continue
		}
		if v, _ := checker.Effects(t.observeSide(f, true)); v.Failure != nil {
			list = append(list, t.sideLoss(f, v.Failure))
		}
	}
	return list
}

// observeSide is observeFlow for a side topic. Unless withLosses is set, it omits the records that lack an output there.
func (t *Tracker) observeSide(f *flow, withLosses bool) (checker.Run, checker.Flow) {
	run, flow := t.observeFlow(f)
	flow.Records = xslices.Filter(t.records(f), func(x promise.Record) bool { return f.has[x.ID()] || withLosses && f.lacking[x.ID()] })
	flow.Aborted = nil
	return run, flow
}

func (t *Tracker) sideLoss(f *flow, lost *ruling.Failure) exits.Warning {
	headline := strings.TrimPrefix(lost.Headline, spec.Name(f.Kind)+": ") // the user has stated no such guarantee
	_, details := promise.Lines(t.w.Spec.Hide(lost.Details()))
	advice := fmt.Sprintf("No guarantee names %s, but every record reaches it without faults. Add at-least-once for it to make this a failure.", f.Topic)
	// A baseline matches a warning by its subject alone, so that has the facts which tell the losses in one topic apart.
	subject := f.Topic
	for _, sign := range lost.Observed {
		subject += ", " + string(sign)
	}
	if slices.ContainsFunc(t.w.Faults(), func(x promise.Fault) bool {
		return x.Action() == faults.Kill || x.Action() == faults.Power || x.Action() == service.SuddenKill
	}) {
		subject += ", after a crash"
	}
	return exits.Warning{Kind: exits.SideLoss, Subject: subject, Headline: t.w.Spec.Hide(headline), At: lost.Record.At, Stack: append(details, advice)}
}
