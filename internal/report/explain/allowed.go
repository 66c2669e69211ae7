package explain

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/internal/report/recording"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// allowedLoss tells the story of a record whose loss the configuration allows. Of several losses it chooses the
// one with the strongest acks.
func allowedLoss(r *recording.Recording) (Story, bool) {
	losses := slices.Clone(r.Result.Losses)
	slices.SortStableFunc(losses, func(a, b run.LossLine) int { return promised(r, a.First) - promised(r, b.First) })
	for _, x := range losses {
		s, err := Record(r, notDeleted(r, x.First))
		if err != nil {
			continue
		}
		if s.Tone = Allowed; len(s.Steps) > 0 {
			s.Steps = newTeller(r, checks.Violation{At: s.Steps[len(s.Steps)-1].At, Offset: -1}).withPlan(s.Steps)
		}
		if r.Result.Lost > 1 {
			s.Headline += fmt.Sprintf(" It is one of %d.", r.Result.Lost)
		}
		return s, true
	}
	if len(r.Result.Losses) == 0 {
		return Story{}, false
	}
	return Story{Tone: Allowed, Headline: sentence(r.Result.Losses[0].Sentence), Offset: -1}, true
}

// lostInternally tells how an internal topic lost records. No client has sent them, so it follows the replicas.
func lostInternally(t *teller) {
	lost := t.r.Result.InternalLoss()
	if lost == nil || t.r.Result.Lost > 0 {
		return
	}
	name := plan.PartitionName(lost.Topic, lost.Partition)
	x := xslices.Find(t.r.Result.AllowedLosses, func(x *checks.Loss) bool { return x.Name == name && x.Case == lost.Case })
	t.part, t.v.Partition, t.did = partOf(name), name, sentence(t.v.Reason+": "+x.Cause)
	t.move(x.At)
	for _, c := range x.Copies {
		if c.By == checks.PowerFail || c.By == checks.Wipe {
			(&life{teller: t}).unsynced(10, c.Node, x.At)
		}
	}
	for _, c := range slices.Backward(t.isrChanges()) {
		if len(c.left) > 0 && len(c.isr) > 0 && !c.elected {
			t.tell(9, c.at, c.leader, "The ISR of %s shrank to %s", name, brokers(c.isr))
			t.fault(8, c.left[0], 0, c.at, "")
			break
		}
	}
}

// promised orders records by their acks: all, 1, 0, and unknown records last.
func promised(r *recording.Recording, id history.RecordID) int {
	for i := range r.History {
		if e := &r.History[i]; e.Kind == history.SendInvoked && e.Record == id {
			return map[int8]int{-1: 0, 1: 1, 0: 2}[e.Acks]
		}
	}
	return 3
}

// notDeleted returns a lost record with the same acks that retention and DeleteRecords did not delete before, or
// the record itself if there is none.
func notDeleted(r *recording.Recording, id history.RecordID) history.RecordID {
	acks := promised(r, id)
	l := follow(r, id)
	if l.replicated(); !l.deleted || l.sent == nil {
		return id
	}
	there, acked := map[history.RecordID]bool{}, map[int64]bool{}
	for i := range r.History {
		switch e := &r.History[i]; {
		case e.Kind == history.Dumped:
			there[e.Record] = true
		case e.Kind == history.SendDone && e.Outcome == history.OK:
			acked[e.Op] = true
		}
	}
	for i := range r.History {
		e := &r.History[i]
		if e.Kind != history.SendInvoked || there[e.Record] || !acked[e.Op] || promised(r, e.Record) != acks {
			continue
		}
		l := follow(r, e.Record)
		if l.replicated(); l.lost() {
			return e.Record
		}
	}
	return id
}
