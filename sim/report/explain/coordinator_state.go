package explain

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
)

// expiredOffset explains a committed offset that expired although a member read its partition.
func expiredOffset(t *teller) {
	f := t.trigger.Fact.(view.GroupOffsetsRemoved)
	assigned, since, _ := t.past.On(t.v.Node).Last(func(x view.GroupAssigned) bool { return x.Group == f.Group })
	members := assigned.Members
	if loaded, at, _ := t.past.On(t.v.Node).Last(func(x view.GroupFormed) bool { return x.Group == f.Group }); at > since {
		members = loaded.Members // a new coordinator has the assignment from its log
	}
	for _, tp := range f.Partitions {
		i := slices.IndexFunc(members, func(m view.GroupMember) bool { return slices.Contains(m.Assigned, tp) })
		if i < 0 {
			continue
		}
		part, reader := nameOf(&tp), t.member(members[i].ID)
		offset, age := "committed offset", ""
		commit, at, node := t.past.Last(func(x view.GroupOffsetsCommitted) bool {
			return x.Group == f.Group && slices.ContainsFunc(x.Offsets, func(o view.GroupOffset) bool { return o.TP == tp })
		})
		if at >= 0 {
			o := commit.Offsets[slices.IndexFunc(commit.Offsets, func(o view.GroupOffset) bool { return o.TP == tp })]
			offset, age = fmt.Sprintf("committed offset %d", o.Offset), fmt.Sprintf(" %s after its commit", seconds(t.at.Sub(at)))
			t.tell(9, at, node, "n%d stored %s's committed offset %d of %s. Until %s no newer one was stored", node, f.Group, o.Offset, part, instant(t.at))
		}
		t.did = fmt.Sprintf("n%d deleted %s's %s of %s as expired%s, although %s, a member of %s, was reading %s.", t.v.Node, f.Group, offset, part, age, reader, f.Group, part)
		t.should = fmt.Sprintf("It should have kept the offset, because %s was reading %s.", reader, part)
		return
	}
}

// coordinatorState explains a committed offset that a group coordinator has lost, or has with another expiration
// time than its log.
func coordinatorState(t *teller) {
	f := t.trigger.Fact.(view.GroupCoordinatorState)
	v, n, group := t.v.Value, t.v.Node, t.v.Group
	of := partOf(v.Of)
	named := func(list []view.TP) bool {
		return slices.ContainsFunc(list, func(tp view.TP) bool { return of.is(&tp) })
	}
	commit, committed, _ := t.past.Last(func(x view.GroupOffsetsCommitted) bool {
		return x.Group == group && slices.ContainsFunc(x.Offsets, func(o view.GroupOffset) bool {
			return of.is(&o.TP) && (v.Name != "committed offset" || o.Offset == v.Want)
		})
	})
	_, removed, by := t.past.Last(func(x view.GroupOffsetsRemoved) bool { return x.Group == group && named(x.Partitions) })
	switch {
	case committed < 0:
		return
	case v.Name == "expiration time" && v.Want < 0:
		t.did = fmt.Sprintf("n%d loaded %s's committed offset of %s with the expiration time %d ms after 1970, although its record has none, so the offset counts as expired.", n, group, v.Of, v.Had)
		t.should = fmt.Sprintf("The expiration time should be -1, none: such an offset is kept for offsets.retention.minutes after %s has lost its last member.", group)
	case v.Name != "committed offset" || v.Had >= 0:
		return
	case f.Loaded && removed >= 0 && removed < committed:
		t.tell(9, removed, by, "n%d deleted the earlier committed offset of %s, and wrote a tombstone to %s", by, v.Of, t.part.name)
		t.did = fmt.Sprintf("n%d loaded %s without %s's committed offset %d of %s, although this commit (record %d) is newer than the tombstone.", n, t.part.name, group, v.Want, v.Of, v.Record)
		t.should = fmt.Sprintf("n%d should have applied the records in the order of the log: the tombstone deletes only what was committed before it.", n)
	case !f.Loaded && t.deletedGroup(committed):
		t.did = fmt.Sprintf("n%d had deleted %s's committed offset %d of %s in memory only: there is no tombstone for it in %s, where record %d still has it.", n, group, v.Want, v.Of, t.part.name, v.Record)
		t.should = fmt.Sprintf("n%d should have written a tombstone for every offset of %s. Without it the next coordinator loads the deleted offsets again.", n, group)
	default:
		return
	}
	t.only = true
	offset := int64(0)
	for i := range commit.Offsets {
		if of.is(&commit.Offsets[i].TP) {
			offset = commit.Offsets[i].Offset
		}
	}
	t.tell(9, committed, t.r.Member(commit.Member), "%s committed offset %d of %s for %s", t.member(commit.Member), offset, v.Of, group)
	if f.Loaded {
		t.election(8)
		t.leaderFault(7, t.leaderBefore(f.Epoch), committed, t.at)
	}
}

// deletedGroup adds the successful request that deleted the group of the violation after an instant.
func (t *teller) deletedGroup(after clock.Instant) bool {
	for _, q := range slices.Backward(t.r.Requests(after, t.at, kmsg.DeleteGroups)) {
		if q.Group == t.v.Group && q.To == t.v.Node && q.Code == 0 && q.Result != "" {
			t.tell(10, q.At, q.From, "%s asked n%d to delete %s, which answered: %s", t.client(q.From), q.To, q.Group, q.Result)
			return true
		}
	}
	return false
}

// expiredEarly explains a producer state that was removed although the producer had been active.
func expiredEarly(t *teller) {
	f := t.trigger.Fact.(view.ProducersExpired)
	for _, id := range f.IDs {
		last, at, _ := t.replica().Last(func(a view.Appended) bool { return a.Producer.ID == id })
		if at < 0 || t.at.Sub(at) >= clock.Ms(f.AfterMs) {
			continue
		}
		t.only = true
		who, what := t.producer(id, last.Producer.Epoch), "last batch"
		if last.Control {
			what = "last transaction marker"
			batch, written, _ := t.replica().Last(func(a view.Appended) bool { return a.Producer.ID == id && !a.Control })
			if written >= 0 {
				t.tell(8, written, t.v.Node, "n%d appended %s's last batch in %s, with producer epoch %d", t.v.Node, who, t.part.name, batch.Producer.Epoch)
			}
			begun := ""
			if batch.Producer.Epoch < last.Producer.Epoch {
				begun = fmt.Sprintf(". The marker began producer epoch %d, which has no batch yet", last.Producer.Epoch)
			}
			t.tell(10, at, t.v.Node, "n%d appended the end marker of %s's transaction at offset %d%s", t.v.Node, who, last.Base, begun)
		} else {
			t.tell(10, at, t.v.Node, "n%d appended %s's last batch in %s, at offset %d", t.v.Node, who, t.part.name, last.Base)
		}
		t.did = fmt.Sprintf("n%d removed the producer state of %s in %s as expired, only %v after its %s (producer.id.expiration.ms is %d).", t.v.Node, who, t.part.name, seconds(t.at.Sub(at)), what, f.AfterMs)
		t.should = fmt.Sprintf("The %s counts as activity of the producer: its state should be kept for producer.id.expiration.ms after it.", what[len("last "):])
		return
	}
}
