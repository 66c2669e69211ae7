package causes

import (
	"fmt"
	"slices"
	"time"

	"trial/checks"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
)

// removal explains how the brokers lost or deleted an input or an output.
func (t *lossRules) removal(x *ledger.Removal) Claim {
	r, send := x.Record, t.sent(x.Record)
	if x.Deletion != nil {
		return claim(Deleted, Proof{"send": send, "deletion": t.add(ledger.OfBroker(*x.Deletion)).wrong("")})
	}
	e := x.Election
	election := t.add(ledger.OfBroker(*e)).saying(either(e.Offset <= r.Offset, "elected-without", "elected-with-another"), fmt.Sprint(r.Offset))
	why := claim(BrokerLoss, Proof{"record": noteRecord(r), "writer": noteMachine(x.Writer), "election": election}).as(either(e.Node == x.Writer, "lost-by-same-leader", ""))
	t.hit(x.Writer, min(r.Send().At, e.At)-ledger.Recently, e.At)
	for _, f := range t.Faults { // these can remove records from the log of the new leader
		if slices.Contains([]faults.Action{faults.Power, faults.Lose, faults.Replace, faults.LoseDisk}, f.Action()) && r.Send().At <= f.Time() && f.Time() <= e.At {
			t.hit(e.Node, f.Time(), f.Time())
		}
	}
	if x.Shrunk != nil {
		t.add(ledger.OfBroker(*x.Shrunk)).minor()
	}
	if x.Got != nil && r.Topic != t.Output {
		t.fetched(x.Got)
		t.hit(x.Got.Machine, x.Got.At, t.FirstEnd(x.Got.Machine, x.Got.At))
		t.ended(x.Got.Machine, x.Got.At)
	}
	for _, step := range x.Steps {
		if step.Kind == recording.Truncated {
			t.add(ledger.OfBroker(step))
		}
	}
	if x.IsUnreplicated() {
		t.advise(weakAcks, r.Producer(), "fix-acks", nil)
		return claim(Acks1, Proof{"send": send.wrong(r.Producer())}).before(why)
	}
	if election.wrong(""); x.Allowed != nil {
		why.Proof["allowed"] = t.allowed(e.At, x.Allowed)
		if copies := x.Allowed.Copies; len(copies) > 0 && !slices.ContainsFunc(copies, func(c checks.Copy) bool { return c.By != checks.PowerFail }) {
			t.Fix = Claim{Wording: "fix-flush"}
		} else if x.Allowed.Advice() != "" {
			t.Fix = Claim{Wording: "fix-allowed-loss", Proof: why.Proof}
		}
	}
	t.adviseReplicas(r)
	return why
}

// adviseReplicas is for a record that the brokers lost in a partition with one replica.
func (t *timeline) adviseReplicas(r ledger.Record) {
	if t.Replicas != nil && len(t.Replicas(r.Topic, int32(r.Partition))) == 1 {
		t.Fix = Claim{Wording: "fix-replicas", Proof: Proof{"record": noteRecord(r)}}
	}
}

// allowed returns the note that Kafka allows a loss, which may be nil, and adds it to the timeline.
func (t *timeline) allowed(at time.Duration, x *checks.Loss) *Entry {
	if x == nil {
		return nil
	}
	e := ledger.Event{At: at, Kind: ledger.AllowedLoss, Outcome: string(x.Case), Allowed: x}
	t.add(e).aside()
	return note(e) // the cause quotes it, so a short report needn't show it
}

// notInLog explains why a consumer read past a record without receiving it.
func (t *lossRules) notInLog() Claim {
	r, over := t.x.Record, t.x.ReadPast
	why := claim(NotInLog, Proof{"send": t.sent(r), "read": t.add(over.As(ledger.NotInLog).WithOffset(r.Offset)).wrong("")})
	isCompacted := slices.ContainsFunc(t.Deletions, func(d recording.BrokerEvent) bool {
		return d.Kind == recording.Compacted && d.At <= over.At && d.In == r.In() && r.Offset < d.Offset
	})
	newer := xslices.Find(t.Sends, func(x *ledger.Record) bool { return ledger.IsBelow(r, *x) && x.Key == r.Key && x.Send().At < over.At })
	if isCompacted && newer != nil {
		why.Wording, why.Proof["newer"] = "compacted", noteRecord(*newer)
	}
	return why
}

// lostTail adds an election that cut off records which the group had read.
func (t *timeline) lostTail(x *ledger.LostTail, wording string) Proof {
	return Proof{"read": t.add(x.ReadUpTo.As(ledger.ReadUpTo)), "election": t.add(ledger.OfBroker(x.Election)).as(wording)}
}

// lostCommit explains how the brokers lost a confirmed commit.
func (t *timeline) lostCommit(x *ledger.LostCommit) Claim {
	const most = 3
	why := claim(LostCommit, Proof{"commit": t.committed(x.Commit)})
	for _, l := range x.Losses[:min(len(x.Losses), most)] { // one of them is the partition of the group
		why.Proof["election"] = t.add(ledger.Event{At: time.Duration(l.At), Kind: ledger.Elected, Machine: fmt.Sprint("n", l.Leader), Topic: checks.GroupTopic,
			Outcome: string(l.Case), Allowed: &l}.WithOffset(l.Offset)).as("elected-for-offsets")
	}
	why.Proof["lookup"] = t.add(x.Lookup.As(ledger.Lookup))
	return why
}

// reusedOutputOffset explains why a reader missed an acknowledged output: it got the offset of an earlier one that the brokers lost.
func (t *lossRules) reusedOutputOffset() Claim {
	for _, out := range xslices.Filter(t.Outputs(t.x.ID), ledger.Acked) {
		old := xslices.Find(t.Sends, func(x *ledger.Record) bool {
			return x.Place() == out.Place() && x.Send().At < out.Send().At && x.Send().Sum != out.Send().Sum
		})
		for _, e := range t.Elections(out.In()) {
			if old != nil && e.Offset <= out.Offset && old.Send().At <= e.At && e.At <= out.Send().Answered {
				t.sent(*old).as("of-another-record")
				t.adviseReplicas(out)
				t.IsWritten = true
				return claim(BrokerLoss, Proof{"election": t.add(ledger.OfBroker(e)).as("offsets-reused")}).as("output-offset-reused")
			}
		}
	}
	return Claim{}
}
