package causes

import (
	"slices"
	"strings"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// resultRules explains a wrong result. Mostly it can only show what is unusual about the records and statements that concern it.
type resultRules struct {
	*timeline
	x *ledger.Result
}

// OfResult explains a wrong result that no single lost record accounts for.
func OfResult(x *ledger.Result) *Explanation {
	t, r, work := resultRules{newTimeline(x.Ledger), x}, x.Record, x.Work
	switch {
	case x.Silent != nil:
		t.silent(r)
		t.surroundings(r, work)
		return t.finish(r.Producer())
	case x.Stale != nil:
		t.stale(x.Stale)
	case x.Overlap != nil:
		t.lostUpdate(x.Overlap[0], x.Overlap[1])
	case x.Only != nil:
		t.withExcess(x.Only)
	case x.Redelivery != nil:
		t.introduce("intro-received-twice", r)
		t.sent(r)
		t.twice(r, x.Redelivery, ledger.Effect{At: x.Redelivery.Again.At, Machine: x.Redelivery.Again.Machine})
	case x.NearFault != nil:
		t.nearFault(x.NearFault)
	}
	if r.Topic == "" || x.Stale != nil {
		t.row(r)
		return t.finish(work.Machine)
	}
	t.surroundings(r, work)
	t.advise("", "", "", nil)
	if applied := t.row(r); !x.HasExcess(r) || applied < 2 || !t.Cause.Exists() { // nothing ties the record to the result, or shows two writes for it
		t.Cause = Claim{}
		t.doubt(claim(DoubtRecord, nil))
	}
	return t.finish(work.Machine)
}

func (t resultRules) introduce(wording string, r ledger.Record) {
	t.Intro = append(t.Intro, Claim{Wording: wording, Proof: Proof{"record": noteRecord(r), "word": noteWords(t.x.Word), "excess": noteIf(t.x.HasExcess(r))}})
}

// silent adds what happened to a machine around and after its last record.
func (t resultRules) silent(last ledger.Record) {
	machine, send := last.Producer(), t.sent(last)
	t.Intro = append(t.Intro, Claim{Wording: "intro-last-record", Proof: Proof{"send": send}})
	t.hit(machine, last.At-ledger.Recently, ledger.Forever)
	t.hitOrCrashed(machine, last.At, ledger.Forever)
	line, exit := t.lastWords(machine, last.At)
	t.Cause = claim(NotProducing, Proof{"send": send, "activity": t.activity(machine), "line": line, "thread": exit})
}

// stale adds the ways of two inputs, of which the result has the older one.
func (t resultRules) stale(s *ledger.Stale) {
	t.introduce("intro-stale", s.Older)
	t.Intro[0].Proof["newer"] = noteRecord(s.Newer)
	var newer *Entry
	for i, r := range []ledger.Record{s.Newer, s.Older} {
		t.sent(r)
		for _, d := range t.DeliveriesOf(ledger.Records{r}) {
			t.add(t.Consumption(d.ClientEvent)).named()
			t.hit(d.Machine, d.At, ledger.Forever)
		}
		for _, x := range [][]*wiretap.Statement{s.NewerWrites, s.OlderWrites}[i] {
			if e := t.write(x, t.x.Word); i == 0 {
				newer = e
			} else if slices.Contains(s.Overwrites, x) && e.wrong(x.Machine).Executed && newer.Executed {
				t.Cause = claim(StaleOverwrite, Proof{"newer": newer, "older": e})
			}
		}
	}
}

// lostUpdate adds two updates of a database that began with the same values.
func (t resultRules) lostUpdate(first, second ledger.Update) {
	t.introduce("intro-updates", ledger.Record{})
	var writes []*Entry
	for _, u := range []ledger.Update{first, second} {
		t.statement(u.Read, t.x.Word)
		writes = append(writes, t.write(u.Write, t.x.Word))
	}
	t.hit(first.Write.Machine, t.x.Work.From, t.x.Work.To)
	t.hit(second.Write.Machine, t.x.Work.From, t.x.Work.To)
	t.Cause = claim(LostUpdate, Proof{"first": writes[0], "second": writes[1].wrong(second.Write.Machine)})
	t.doubt(claim(DoubtUpdates, nil))
}

func (t resultRules) nearFault(got *ledger.Delivery) {
	t.introduce("intro-near-fault", got.Record)
	t.Partition = t.PartitionOf(got.Record)
	t.delivered(got, ledger.Record{})
	t.commitAfter(got)
	if sends := t.Outputs(got.Record.ID()); len(sends) > 0 {
		t.sentAll(sends)
	}
	t.hitOrCrashed(got.Machine, got.At, t.x.Work.To)
}

// withExcess adds each delivery of that input.
func (t resultRules) withExcess(all []*ledger.Delivery) {
	first, last := all[0], all[len(all)-1]
	t.introduce("intro-mentions", first.Record)
	t.sent(first.Record)
	t.Partition = t.PartitionOf(first.Record)
	t.earlier(xslices.Map(all, func(d *ledger.Delivery) *ledger.ClientEvent { return d.ClientEvent }))
	t.fetched(last.ClientEvent)
	t.commitAfter(first)
	t.hit(last.Machine, last.At, last.At+ledger.Recently)
}

func (t resultRules) commitAfter(got *ledger.Delivery) {
	if commit := t.Next(got.At, ledger.Passes(got.Record)); commit != nil && commit.Done > 0 {
		t.committed(commit)
	}
}

// row adds the writes to the wrong row since a record that have the amount by which it is off, and the last committed one. It returns
// the number of committed writes with that amount.
func (t resultRules) row(r ledger.Record) (applied int) {
	const most = 4
	x := t.x
	all := xslices.Filter(t.Tap.Stores.Statements, func(s *wiretap.Statement) bool {
		isOfRedis := !strings.Contains(s.Text, " ") // it has no tables
		return x.Table != "" && s.Writes && ledger.Names(s, x.Word) && (isOfRedis || ledger.HasID(strings.ToLower(x.Table), strings.ToLower(s.Text)))
	})
	withAmount := xslices.Filter(all, func(s *wiretap.Statement) bool {
		return x.HasExcess(r) && r.Send() != nil && s.Sent >= r.Send().At && x.HasExcess(ledger.Record{Value: s.Text + " " + strings.Join(s.Args, " ")})
	})
	for _, s := range withAmount[:min(len(withAmount), most)] {
		t.write(s, x.Word)
	}
	if i := xslices.LastIndex(all, (*wiretap.Statement).Took); i >= 0 {
		t.write(all[i], x.Word).saying("last-write", x.Word)
	}
	return xslices.Count(withAmount, (*wiretap.Statement).Took)
}
