package causes

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
	"trial/sim/report/recording"
	"trial/sim/service/ledger"
)

// neverAcquired explains why no member of a share group got a record.
func (t *lossRules) neverAcquired() (Loss, Claim) {
	l := t.x.ShareStart
	if l == nil {
		t.add(ledger.Event{At: t.x.Record.At, Kind: ledger.NotConsumed, Group: t.Group, Shared: true})
		if t.OtherEngine {
			t.doubt(claim(DoubtShareStart, nil))
		}
		return t.held()
	}
	why := claim(ShareStart, Proof{"start": t.shareState(*l).wrong("")})
	if !l.Reset {
		return Skipped, why
	}
	t.advise(startsAtEnd, "", "fix-share-earliest", nil)
	return Skipped, why.as("share-reset")
}

func (t *timeline) shareState(l recording.ShareLoad) *Entry {
	return t.add(ledger.Event{At: l.At, Kind: ledger.ShareState, Machine: l.Node, Group: l.Group}.WithOffset(l.Start))
}

// acquisitions adds the deliveries of a record in a share group, each but the last one in a single line.
func (t *lossRules) acquisitions() {
	for i, d := range t.x.Shares {
		e := ledger.Event{At: d.At, Kind: ledger.Consumed, Machine: d.Machine, Group: t.Group, Count: int(d.Deliveries), Lasted: d.Lock}
		switch {
		case i < len(t.x.Shares)-1:
			if end := shareEnd(d); end.Outcome != "" {
				e.Series = []ledger.Event{end}
			}
			t.add(e).minor().as("earlier-acquisition")
		case d.Arrived:
			t.fetch = t.add(e).as("acquired")
		default:
			e.Outcome, e.Peer = ledger.NoResponse, cmp.Or(d.Node, "the leader")
			t.fetch = t.add(e).as("acquired-unanswered")
		}
	}
}

// shareEnd returns the end of a delivery. Its outcome is "" unless the record was released, or its lock or session ended.
func shareEnd(d ledger.ShareDelivery) ledger.Event {
	outcomes := map[view.ShareCause]string{view.ShareReleased: "released", view.ShareExpired: "expired", view.ShareClosed: "closed"}
	return ledger.Event{At: d.Ended, Kind: ledger.ShareEnd, Machine: d.Machine, Outcome: outcomes[d.End.Cause]}
}

// shareEnd explains a loss by the last delivery in a share group.
func (t *lossRules) shareEnd(last ledger.ShareDelivery) (Loss, Claim) {
	who, proof := last.Machine, Proof{"fetch": t.fetch}
	ack := ledger.Event{At: last.Acknowledged(), Kind: ledger.ShareAck, Machine: who}
	switch cause := last.End.Cause; {
	case cause == view.ShareAccepted:
		ack.Outcome = "accept"
		t.release = t.add(ack)
		if i := slices.IndexFunc(t.Faults, func(f ledger.Fault) bool { return f.Time() >= last.At && f.Own >= 0 && f.Names(who) }); i >= 0 {
			t.hit(who, last.At, t.Faults[i].Time()) // later ones cannot have interrupted the work
		}
		return t.released()
	case cause == view.ShareRejected:
		ack.Outcome = "reject"
		proof["end"] = t.add(ack).wrong(who)
		t.archived(last)
		return GivenUp, claim(ShareRejected, proof)
	case last.Ended == 0:
		if t.hit(who, last.At, ledger.Forever); last.Ack != nil {
			ack.Outcome = fmt.Sprint(last.Ack.Ack)
			t.add(ack).as("share-ack-open")
		}
		t.add(ledger.Event{At: last.At, Kind: ledger.Blocked, Machine: who}).as("share-locked").wrong(who)
		return StillWaiting, Claim{}
	}
	t.add(shareEnd(last))
	if t.hit(who, last.At, last.Ended); !last.IsArchived() {
		t.add(ledger.Event{At: last.Ended, Kind: ledger.NotConsumed, Group: t.Group}).as("not-acquired-again").wrong("")
		return StillWaiting, Claim{}
	}
	proof["end"] = t.add(ledger.Event{At: last.Ended, Kind: ledger.ShareEnd, Machine: who, Outcome: "archived", Count: int(last.Deliveries)}).wrong(who)
	t.archived(last)
	return GivenUp, claim(ShareLimit, proof)
}

// archived adds what became of the dead letter of the record.
func (t *lossRules) archived(last ledger.ShareDelivery) {
	if last.End.State == view.ShareArchiving {
		t.add(ledger.Event{At: last.Ended, Kind: ledger.DeadLetter, Machine: last.Node})
		t.doubt(claim(DoubtLetter, nil))
	} else if !t.OtherEngine { // the frames do not show whether a group has such a topic
		t.advise(noDeadLetters, last.Machine, "fix-dead-letters", Proof{"record": noteRecord(t.x.Record)})
	}
}

// shareRedelivery explains why a share group delivered a record again.
func (t *timeline) shareRedelivery(got, again *ledger.Delivery, proof Proof) Claim {
	all := t.ShareLife().Deliveries(t.Group, got.Record)
	i := slices.IndexFunc(all, func(d ledger.ShareDelivery) bool {
		return d.Machine == got.Machine && d.Deliveries == got.Deliveries && d.Arrived
	})
	if i < 0 {
		return Claim{}
	}
	d := all[i]
	if a := d.Ack; a != nil && a.Ack != history.AckRelease && (a.Code != 0 || a.Outcome != history.OK) {
		e := ledger.Event{At: time.Duration(a.At), Kind: ledger.ShareAck, Machine: d.Machine, Outcome: fmt.Sprint(a.Ack), Error: ledger.NoResponse}
		if a.Code != 0 {
			e.Error = wire.ErrorName(a.Code)
		}
		t.add(e)
	}
	if end := shareEnd(d); end.Outcome != "" && end.At <= again.At {
		proof["end"] = t.add(end)
		return claim(ShareRedelivery, proof)
	}
	for _, l := range t.ShareLoads {
		if l.IsOf(t.Group, got.Record.In()) && got.At < l.At && l.At <= again.At {
			proof["load"] = t.shareState(l).as("share-state-read")
			t.hit(d.Node, got.At-ledger.Recently, l.At)
			return claim(ShareRedelivery, proof).as("lock-lost")
		}
	}
	return Claim{}
}
