package effect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/internal/xslices"
	"trial/sim/green"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/repairs"
	"trial/try/internal/checker"
	"trial/try/internal/spec"
	"trial/try/internal/verdict"
	"trial/try/internal/world"
)

// counting is the state of a flow whose records may have several outputs.
type counting struct {
	fanout          promise.Fanout
	isUnpredictable bool // records have several outputs, which once can't tell from duplicates
	// lacking has the ids of the records that have more outputs in a run without faults, and exceptional those that don't.
	lacking, exceptional map[string]bool
	// sides follow the same records to the topics that no promise names, and to which each record goes without faults.
	sides []*flow
	of    *flow // of a side; else nil

	version int // of the log
	// short was the result of Tracker.short for the state shortOf. Waits ask for it often.
	short   promise.Records
	shortOf [6]int
}

// Complete has, for each flow and side, the ids of the records with all of their outputs.
type Complete map[string]map[string]bool

func (f *flow) key() string { return f.From + " " + f.EffectsKey() }

// counted returns the flows that require outputs, each followed by its sides.
func (t *Tracker) counted() (list []*flow) {
	for _, f := range xslices.Filter(t.flows, (*flow).needsEffects) {
		list = append(append(list, f), f.sides...)
	}
	return list
}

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

// records returns those that must have all their outputs. For a side these are the ones that took the usual way in its flow.
func (t *Tracker) records(f *flow) promise.Records {
	main, usual := cmp.Or(f.of, f), func(string) bool { return true }
	if f.of != nil {
		usual = f.of.tookUsualWay()
	}
	return xslices.Filter(main.covered(t.traffic).By(f.by.ID), func(x promise.Record) bool {
		return !main.exempt[x.ID()] && !main.excused[x.ID()] && !f.exceptional[x.ID()] && !t.HasExpired(x) && usual(x.ID())
	})
}

// tookUsualWay returns a test for the ids whose effects all are where the first effect of the flow is.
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

// isShort reports whether a record lacks an output, and no reference has decided about it.
func (t *Tracker) isShort() bool {
	return slices.ContainsFunc(t.counted(), func(f *flow) bool {
		return slices.ContainsFunc(t.short(f), func(x promise.Record) bool { return !f.lacking[x.ID()] })
	})
}

// LearnOutputs counts the outputs of the records so far, which no fault may have disturbed.
func (t *Tracker) LearnOutputs() (v verdict.Ruling) {
	t.learnFanouts()
	t.learned = true
	for _, f := range t.flows {
		f.sides = xslices.Filter(f.sides, func(side *flow) bool { return len(t.records(side)) >= promise.LeastSample && len(t.short(side)) == 0 })
		if f.fanout.Unchecked != "" {
			v.Notes = append(v.Notes, green.Note{Code: "outputs-not-counted", Text: f.fanout.Unchecked})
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

// Completed waits for further outputs, and returns the records that have them all. It leaves out a flow in which any has fewer.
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
func (t *Tracker) AwaitOutputs(reference func() Complete) (v verdict.Ruling) {
	const onTheirWay = 2 * time.Second
	if t.w.Round() == 0 || t.w.Rolled() && t.w.Spec.HasPrevious() || !t.isShort() { // another release may have other outputs
		return v
	}
	t.w.Await(onTheirWay, func() bool { t.Update(); return !t.isShort() })
	if t.isShort() {
		v = t.Settle(true)
	}
	if v.Failed() || t.w.Over() || !t.isShort() {
		return v
	}
	complete := reference()
	for _, f := range t.counted() {
		for _, x := range t.short(f) {
			if complete[f.key()][x.ID()] {
				f.lacking[x.ID()] = true
				continue
			}
			f.exceptional[x.ID()] = true
			if f.of == nil {
				v.Notes = xslices.AppendNew(v.Notes, green.Notef("outputs-not-counted",
					"even without faults, later records may have fewer outputs in %s than the first ones, so Trial requires only one", f.Target()))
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

// Warnings returns those about the outputs of a run that has passed: avoidable duplicates, and losses in the topics of sides.
func (t *Tracker) Warnings() (list []repairs.Warning) {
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

// observeSide is observeFlow for a side. Unless withLosses is set, it leaves out the records that lack an output there.
func (t *Tracker) observeSide(f *flow, withLosses bool) (checker.Run, checker.Flow) {
	run, flow := t.observeFlow(f)
	flow.Records = xslices.Filter(t.records(f), func(x promise.Record) bool { return f.has[x.ID()] || withLosses && f.lacking[x.ID()] })
	flow.Aborted = nil
	return run, flow
}

func (t *Tracker) sideLoss(f *flow, lost *verdict.Failure) repairs.Warning {
	_, headline, _ := strings.Cut(lost.Headline, ": ")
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
	return repairs.Warning{Kind: repairs.SideLoss, Subject: subject, Headline: t.w.Spec.Hide(headline), At: lost.Record.At, Stack: append(details, advice)}
}
