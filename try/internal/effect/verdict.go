package effect

import (
	"cmp"
	"fmt"
	"slices"

	"trial/sim/service/promise"
	"trial/try/internal/spec"
	"trial/try/internal/world"
)

// CheckWorks ends the run if a promise has nothing to compare, or if no record has had an effect.
func (t *Tracker) CheckWorks() {
	if t.traffic.AwaitsSingle() {
		return
	}
	t.traffic.CheckCommands()
	for _, f := range t.flows {
		switch acked := len(t.traffic.Acked[f.From]); {
		case acked == 0 && f.From == spec.Requests && slices.ContainsFunc(t.Spec.Loads, func(l *spec.Load) bool { return l.Steps != nil }):
			t.Broken(t.OnTrial(), "the load has never succeeded. The last result: %s", t.traffic.Refusal)
		case acked == 0 && f.From == spec.Requests:
			t.Broken(t.OnTrial(), "no request got a status of 2xx. The last result: %s", t.traffic.Refusal)
		case acked == 0:
			t.Broken(t.OnTrial(), "topic %s has no acknowledged record, so %v checks nothing. %s", f.From, f, cmp.Or(t.traffic.Refusal, t.Activity(f.Promise)))
		case len(f.covered(t.traffic)) == 0: // later records may meet its condition
		case len(f.log.Effects) == 0:
			t.Broken(t.OnTrial(), "none of %d records from %s has reached %s. %s", acked, f.From, f.Target(), t.Activity(f.Promise))
		case !slices.ContainsFunc(f.log.Effects, func(x promise.Effect) bool { return f.known[x.ID] }):
			b := t.check(f)
			b.Broken()
			failure := b.Explain(t.Witness, nil)
			failure.Promise = "" // it could not be checked
			t.Fail(world.Failure{Failure: *failure, Worked: true})
		}
	}
}

// Judge checks all promises about effects. A service may be in the middle of a repetition, so a promise about their order counts
// as broken only when it still is so after all has come to rest. So does one after concurrent copies, because the effect of the later
// copy decides whether they count.
func (t *Tracker) Judge() {
	if slices.ContainsFunc(t.flows, func(f *flow) bool {
		return (f.Kind == promise.InOrderByKey || len(t.traffic.Copies) > 0) && t.check(f).Broken()
	}) {
		t.Settle(true)
	}
	for _, f := range t.flows {
		t.verdict(f)
	}
}

func (t *Tracker) verdict(f *flow) {
	b := t.check(f)
	if t.Over() || len(b.Records) == 0 {
		return
	}
	if !b.Broken() {
		t.excuse(f, b)
		return
	}
	t.FailWith(f.Promise, b.Explain(t.Witness, t.Faults))
}

// checkDeadlines checks the promises of a time whose deadline has passed.
func (t *Tracker) checkDeadlines() {
	for _, f := range t.flows {
		acked := t.traffic.Acked[f.From]
		if f.Kind != promise.Within || len(f.missing) == 0 || t.Now() < max(t.Calmed, acked[len(acked)-1].At)+f.Within {
			continue
		}
		if f.Rows != nil && t.query() == nil {
			t.Update()
		}
		t.verdict(f)
	}
}

// check compares the records with their effects.
func (t *Tracker) check(f *flow) *promise.Check {
	b := &promise.Check{
		Name: f.Target(), Title: spec.Name(f.Kind), Kind: f.Kind, Records: f.covered(t.traffic).By(f.by.ID), Effects: f.log.Effects, Sent: t.traffic.EverySent,
		Output: f.Topic, IDs: f.ids, Untimed: f.Rows != nil, Unknown: true,
		HowToMatch: fmt.Sprintf("The id of a record is its %s. Select another one with \"by\", and that of an effect with \"as\". A number within a text does not count as an id, because it may be an amount", f.by.Text),
		HowToCount: `select another id with "by"`,
	}
	t.Inform(b)
	if f.Calls != nil {
		b.Calls = func(id string) []promise.Call { return t.endpoint.callsFor(f, id) }
	}
	t.leaveOutExempt(f, b)
	t.Witness.Excuse(b, t.Faults)
	if f.HasOneEnd() { // its log has no repeats
		b.Kind = promise.Once
	}
	if f.Kind == promise.Within {
		b.Late = fmt.Sprintf(" %v after the faults", f.Within)
	} else if t.Waiting.Limit > 0 {
		b.Late = fmt.Sprintf(" after a wait of %v", t.Waiting.Limit)
	}
	if f.Rows != nil {
		b.Stores, b.LastSeen = t.Services[f.On].Names, f.lastRow
	}
	if f.Topic == "" {
		b.Title += " (" + f.Target() + ")"
	}
	return b
}

// excuse ends the wait for records that a share group has archived because of faults.
func (t *Tracker) excuse(f *flow, b *promise.Check) {
	records, note := b.Excused()
	for _, x := range records {
		f.excused[x.ID()] = true
		delete(f.missing, x.ID())
	}
	if note != "" {
		t.excused = fmt.Sprintf("seed %d: %s", t.Seed, note)
	}
}
