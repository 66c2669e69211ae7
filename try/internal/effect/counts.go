package effect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/checker"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// counting tracks the outputs of the records of one guarantee, if they have several.
type counting struct {
	fanout   promise.Fanout
	compared promise.Compared
	// awaited has the ids of the records that lack one of their usual outputs while the run waits for it. givenUp has those of earlier waits.
	awaited, givenUp map[string]bool
	// sides follow the same records to the side topics: those that no guarantee names, but that each record reaches without faults.
	sides []*Flow
	of    *Flow // the guarantee's flow, if this one is for a side topic

	version, comparedVersion int // grows with each change of the log
}

// Reference has the outputs of a run without faults, by guarantee and topic.
type Reference map[string]promise.Reference

// References is promise.References for all guarantees.
type References func(reversed bool) Reference

func (t *Tracker) referenceKey(f *Flow) string {
	return fmt.Sprint(slices.Index(t.Flows, cmp.Or(f.of, f)), " ", f.Topic)
}

// withSides returns the flows, each followed by those of its side topics.
func withSides(flows []*Flow) (list []*Flow) {
	for _, f := range flows {
		list = append(append(list, f), f.sides...)
	}
	return list
}

// counted returns the flows whose outputs are counted.
func (t *Tracker) counted() []*Flow { return withSides(xslices.Filter(t.Flows, (*Flow).needsEffects)) }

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
		for _, f := range xslices.Filter(t.Flows, (*Flow).needsEffects) {
			side := newFlow(t.w.Spec, &spec.Promise{Place: f.Place, Kind: promise.AtLeastOnce, From: f.From, By: f.By, Topic: topic, Unless: f.Unless})
			side.of, f.sides = f, append(f.sides, side)
			t.reader.Add(topic)
		}
	}
}

// records returns those that must have all their outputs. A side topic needs none for a record that was, say, dead-lettered.
func (t *Tracker) records(f *Flow) promise.Records {
	main, usual := cmp.Or(f.of, f), func(string) bool { return true }
	if f.of != nil {
		usual = f.of.tookUsualWay()
	}
	return xslices.Filter(main.covered(t.traffic).By(f.by.ID), func(x promise.Record) bool {
		return !main.Exempt[x.ID()] && !main.excused[x.ID()] && !t.HasExpired(x) && usual(x.ID())
	})
}

// tookUsualWay returns a test for whether all outputs of a record went to the same destination as the flow's first output.
func (f *Flow) tookUsualWay() func(id string) bool {
	usual := map[string]bool{}
	for _, x := range f.log.Effects {
		was, seen := usual[x.ID]
		usual[x.ID] = promise.IsBeside(x, f.log.Effects[0]) && (was || !seen)
	}
	return func(id string) bool { return usual[id] && !f.compared.Replaced(id) }
}

// hasFewer reports whether a record has fewer outputs than one of the first records. It may just be of another kind.
func (t *Tracker) hasFewer(f *Flow) bool {
	if f.of == nil && f.fanout.Most <= 1 {
		return false
	}
	records := t.records(f)
	return f.fanout.Fewer(records, f.log.Effects) || f.of != nil && slices.ContainsFunc(records, f.lacksAll)
}

func (f *Flow) lacksAll(x promise.Record) bool { return !f.has[x.ID()] }

// hasSeveral reports whether any record has more than one effect.
func (f *Flow) hasSeveral() bool { return len(f.log.Effects) > len(f.has) }

// LearnOutputs looks at the outputs of the records so far, which no fault may have disturbed.
func (t *Tracker) LearnOutputs() {
	const leastSample = 4 // records that must all reach a side topic
	t.readOutputs()
	t.learned = true
	for _, f := range t.Flows {
		f.sides = xslices.Filter(f.sides, func(side *Flow) bool {
			records := t.records(side)
			return len(records) >= leastSample && !slices.ContainsFunc(records, side.lacksAll)
		})
	}
	for _, f := range t.counted() {
		f.fanout = promise.LearnFanout(t.records(f), f.log.Effects)
	}
}

// Fanouts returns what LearnOutputs has found for each guarantee.
func (t *Tracker) Fanouts() []promise.Fanout {
	return xslices.Map(t.Flows, func(f *Flow) promise.Fanout { return f.fanout })
}

// AdoptFanouts replaces LearnOutputs in a run that has no undisturbed records.
func (t *Tracker) AdoptFanouts(list []promise.Fanout) {
	for i, fanout := range list {
		t.Flows[i].fanout = fanout
	}
}

func (t *Tracker) readOutputs() {
	t.Update()
	if slices.ContainsFunc(t.Flows, func(f *Flow) bool { return f.Rows != nil && f.hasSeveral() }) && t.query() == nil {
		t.Update() // the last query may have come between two rows of a record
	}
}

// Reference waits for the last outputs of a run without faults, and returns those of each record.
func (t *Tracker) Reference() Reference {
	t.Settle(true)
	all := Reference{}
	for _, f := range t.counted() {
		all[t.referenceKey(f)] = t.observeOutputs(f).Check().Reference(t.w.Witness)
	}
	return all
}

// observeOutputs is observeFlow for the records that must have all their outputs.
func (t *Tracker) observeOutputs(f *Flow) *checker.Flow {
	flow := t.observeFlow(f)
	flow.Base.Records, flow.Base.Unguarded = t.records(f), f.of != nil
	return flow
}

// compare compares the outputs of a flow with the references, and returns the ids of the records that newly lack one.
func (t *Tracker) compare(f *Flow) (lacking []string) {
	f.compared, f.comparedVersion = promise.Compared{}, f.version
	if f.of == nil && f.fanout.Most <= 1 && !f.hasSeveral() && !slices.ContainsFunc(f.sides, t.hasFewer) {
		return nil
	}
	var references promise.References
	if t.w.Round() > 0 {
		references = func(reversed bool) promise.Reference {
			if t.whyNoReference() != "" {
				return nil
			}
			return t.references(reversed)[t.referenceKey(f)]
		}
	}
	flow := t.observeOutputs(f)
	flow.Base.Suspect = slices.ContainsFunc(f.sides, t.hasFewer) // another outcome here explains a missing output there
	f.compared = flow.CompareOutputs(references)
	return xslices.Filter(xslices.Map(flow.Base.Records, promise.Record.ID), func(id string) bool { return f.compared.Lacks(id) && !f.givenUp[id] })
}

// whyNoReference returns "" if a run without faults shows the outputs that this run should have.
func (t *Tracker) whyNoReference() string {
	switch {
	case t.w.Rolled() && t.w.Spec.HasPrevious():
		return "the other release may write different outputs"
	case t.w.RealTime: // two runs would need the same ports
		return "it can't repeat the same input without faults in real time"
	}
	return ""
}

// AwaitOutputs compares suspect records with the same records in a run without faults, and waits for those that lack an output.
func (t *Tracker) AwaitOutputs(references References) (v ruling.Ruling) {
	const onTheirWay = 2 * time.Second
	t.references = references
	if t.w.Round() > 0 && slices.ContainsFunc(t.counted(), t.hasFewer) {
		t.w.Await(onTheirWay, func() bool { t.Update(); return !slices.ContainsFunc(t.counted(), t.hasFewer) })
	}
	if !t.w.Over() && xslices.Count(t.counted(), func(f *Flow) bool { return len(t.compare(f)) > 0 }) > 0 {
		v = t.Settle(true)
		if !v.Failed() && !t.w.Over() {
			v.Add(t.awaitLacking())
		}
	}
	for _, f := range xslices.Filter(t.counted(), func(f *Flow) bool { return f.of == nil && f.compared.HasFindings() }) {
		v.Notes = append(v.Notes, t.observeOutputs(f).Compare().Notes(cmp.Or(t.whyNoReference(), "a run with the same input and no faults failed"))...)
	}
	return v
}

// awaitLacking waits for the outputs that records lack as long as it would for a missing record.
func (t *Tracker) awaitLacking() (v ruling.Ruling) {
	for _, f := range t.counted() {
		for _, id := range t.compare(f) {
			f.awaited[id] = true
		}
	}
	if t.Update() > 0 {
		v = t.Settle(false)
	}
	t.w.Await(world.SettleLimit+t.w.Witness.Pace.Slack(), func() bool {
		t.Update()
		return v.Failed() || !slices.ContainsFunc(t.counted(), func(f *Flow) bool { return f.of != nil && len(f.awaited) > 0 })
	})
	for _, f := range t.counted() {
		for id := range f.awaited { // unordered: the results are sets
			f.givenUp[id] = true
			delete(f.Missing, id)
		}
		clear(f.awaited)
		t.compare(f) // a process may have ended meanwhile
	}
	return v
}

// updateAwaited keeps the records that lack an output among the missing ones. It reports whether one has got all.
func (t *Tracker) updateAwaited(f *Flow) (progress bool) {
	if len(f.awaited) > 0 && f.version != f.comparedVersion {
		t.compare(f)
	}
	for id := range f.awaited { // unordered: the result is the same
		if f.Missing[id] = true; !f.compared.Lacks(id) && f.has[id] {
			progress = true
			delete(f.awaited, id)
			delete(f.Missing, id)
		}
	}
	return progress
}

// Warnings reports the avoidable duplicates of a passing run, its missing and stray outputs, its losses in side topics, and
// damaged commits.
func (t *Tracker) Warnings() []exits.Warning {
	list := slices.Concat(t.stuck, t.Observe().StaleCommits())
	var disturbed time.Duration
	if t.w.Round() > 0 && len(t.traffic.Odd) == 0 && !t.traffic.HasVaried() {
		disturbed = t.w.Began(1)
	}
	for _, f := range t.Flows {
		list = append(list, t.observeFlow(f).Compare().Warnings(f.howToSelect(), xslices.Map(t.straysOf(f), sighting.stray), disturbed)...)
		for _, side := range xslices.Filter(f.sides, func(side *Flow) bool { return side.compared.HasFindings() }) {
			if v, _ := t.observeSide(side, true).Judge(); v.Failure != nil {
				list = append(list, t.sideLoss(side, v.Failure))
			}
		}
	}
	return list
}

// howToSelect is the advice for an output that some records lack.
func (f *Flow) howToSelect() string {
	if f.Topic == "" {
		return "If it is optional, narrow the guarantee to the other outputs, or accept this warning. To require it, give it a guarantee of its own."
	}
	return fmt.Sprintf(`Select outputs by content in trial.yaml, as in at-least-once: {ends: [{topic: %s, where: value.type == "invoiced"}]}. `+
		"To make this output optional, select only the others. To require it, add a guarantee that selects it.", f.Topic)
}

// observeSide is observeFlow for a side topic. Unless withLosses is set, it omits the records that lack an output there.
func (t *Tracker) observeSide(f *Flow, withLosses bool) *checker.Flow {
	flow := t.observeFlow(f)
	flow.Base.Records = xslices.Filter(t.records(f), func(x promise.Record) bool {
		if f.compared.Lacks(x.ID()) {
			return withLosses
		}
		return f.has[x.ID()]
	})
	flow.Base.Aborted = nil
	return flow
}

func (t *Tracker) sideLoss(f *Flow, lost *ruling.Failure) exits.Warning {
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
