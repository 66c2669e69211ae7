package explain

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
)

// allowedLoss tells the story of a record whose loss the configuration allows. Of several losses it chooses the
// one with the strongest acks.
func allowedLoss(r *recording.Recording) (Story, bool) {
	t, losses := narrator(r, "", ""), slices.Clone(r.Result.Losses)
	slices.SortStableFunc(losses, func(a, b run.LossLine) int {
		return strength(t.index.Record(b.First)) - strength(t.index.Record(a.First))
	})
	for _, x := range losses {
		s, err := t.record(t.notDeleted(x.First))
		if err != nil {
			continue
		}
		if s.Tone = Allowed; len(s.Steps) > 0 {
			t.move(s.Steps[len(s.Steps)-1].At)
			s.Steps = t.withPlan(s.Steps)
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
		if len(c.left) > 0 && len(c.ISR) > 0 && !c.elected {
			t.tell(9, c.at, c.Leader, "The ISR of %s shrank to %s", name, brokers(c.ISR))
			t.fault(8, c.left[0], 0, c.at, "")
			break
		}
	}
}

// strength orders records by their acks: unknown records, 0, 1 and all.
func strength(x *recording.Record) int {
	if x == nil {
		return 0
	}
	return map[int8]int{0: 1, 1: 2, -1: 3}[x.Acks]
}

// notDeleted returns a lost record with the same acks that retention and DeleteRecords did not delete before, or
// the record itself if there is none.
func (t *teller) notDeleted(id history.RecordID) history.RecordID {
	first := t.follow(id)
	if first == nil {
		return id
	}
	if first.replicated(); !first.deleted {
		return id
	}
	events := map[string][]recording.BrokerEvent{} // by partition, because retention may have deleted thousands of records
	for _, x := range t.index.Records {
		if x.Acks != first.Acks || !x.IsMissing() {
			continue
		}
		l := t.follow(x.ID)
		if events[l.part.name] == nil {
			events[l.part.name] = l.brokerEvents()
		}
		if l.lost() && (l.leader == 0 || l.fateIn(events[l.part.name]).Deletion == nil) {
			return x.ID
		}
	}
	return id
}
