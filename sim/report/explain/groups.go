package explain

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/report/recording"
)

// offsetsAccepted explains an offset commit that the coordinator should have refused.
func offsetsAccepted(t *teller) {
	f := t.trigger.Fact.(view.GroupOffsetsCommitted)
	if len(f.Offsets) == 0 || f.Member == "" {
		return
	}
	t.memberID = f.Member
	o, who := &f.Offsets[0], t.member(f.Member)
	kind := chosen(f.Transactional, "offset commit in a transaction (TxnOffsetCommit)", "offset commit")
	what := fmt.Sprintf("n%d accepted %s's %s, offset %d of %s", t.v.Node, who, kind, o.Offset, nameOf(&o.TP))
	removed, at, _ := t.past.Last(func(x view.GroupMemberRemoved) bool { return x.Group == f.Group && x.ID == f.Member })
	formed, _, _ := t.past.Last(func(x view.GroupFormed) bool { return x.Group == f.Group })
	code := "ILLEGAL_GENERATION"
	switch {
	case at >= 0 && removed.Why == "replaced":
		code = "FENCED_INSTANCE_ID"
		t.did = fmt.Sprintf("%s, although another process had replaced this member %v before.", what, seconds(t.at.Sub(at)))
	case at >= 0:
		code = "UNKNOWN_MEMBER_ID"
		t.did = fmt.Sprintf("%s, although it had removed %s from %s %v before.", what, who, f.Group, seconds(t.at.Sub(at)))
	case formed.Generation != f.Generation:
		if formed.Assigns {
			code = "STALE_MEMBER_EPOCH"
		}
		t.did = fmt.Sprintf("%s, for generation %d, although %s was in generation %d.", what, f.Generation, f.Group, formed.Generation)
		t.nextGenerations(f.Generation)
	default:
		return
	}
	t.should = fmt.Sprintf("It should have refused the commit with %s.", code)
	t.promise = "Only current members of a group commit offsets."
}

// nextGenerations adds the generation of an outdated request, and why the group has a newer one.
func (t *teller) nextGenerations(asked int32) {
	old, at, node := t.past.Last(func(x view.GroupFormed) bool { return x.Group == t.v.Group && x.Generation == asked })
	if at < 0 {
		return
	}
	t.only = true
	t.tell(8, at, node, "Generation %d of %s began with %s", asked, t.v.Group, t.members(old.Members))
	now, formed, node := t.past.Last(func(x view.GroupFormed) bool { return x.Group == t.v.Group })
	for _, m := range now.Members {
		if slices.ContainsFunc(old.Members, func(o view.GroupMember) bool { return o.ID == m.ID }) {
			continue
		}
		again, who := "", t.r.Member(m.ID)
		if slices.ContainsFunc(old.Members, func(o view.GroupMember) bool { return who != 0 && t.r.Member(o.ID) == who }) {
			again = " again, with a new member id"
			t.fault(7, who, at, formed, "")
		}
		if _, joined, _ := t.past.Last(func(x view.GroupRebalanceStarted) bool { return x.Group == t.v.Group }); joined > at {
			t.tell(7, joined, who, "%s joined %s%s. That began a rebalance", t.member(m.ID), t.v.Group, again)
		}
		break
	}
	for _, m := range old.Members {
		if removed, since, by := t.past.Last(func(x view.GroupMemberRemoved) bool { return x.Group == t.v.Group && x.ID == m.ID }); since > at && !t.rejoined(m.ID, since) {
			t.fault(6, t.r.Member(m.ID), at, since, "")
			t.tell(7, since, by, "n%d removed %s from %s: %s", by, t.member(m.ID), t.v.Group, removal(&removed))
		}
	}
	t.tell(10, formed, node, "Generation %d of %s began with %s", now.Generation, t.v.Group, t.members(now.Members))
}

// rejoined reports whether the client of a member id is in the latest generation with another member id. A generation from before
// the removal of that id has its predecessor.
func (t *teller) rejoined(id string, removed clock.Instant) bool {
	now, at, _ := t.upto.Last(func(x view.GroupFormed) bool { return x.Group == t.v.Group })
	who := t.r.Member(id)
	return at >= removed && who != 0 && slices.ContainsFunc(now.Members, func(m view.GroupMember) bool { return m.ID != id && t.r.Member(m.ID) == who })
}

// confirmed explains a response that was sent before its records were committed.
func confirmed(t *teller) {
	f := t.trigger.Fact.(view.GroupWriteConfirmed)
	log := plan.PartitionName(checks.GroupTopic, f.Partition)
	hw, _, _ := t.past.Of(log).On(t.v.Node).Last[view.HWMoved]()
	t.did = fmt.Sprintf("n%d, coordinator of %s, confirmed %s that only it had: their records end at offset %d of %s, and the high watermark was %d.", t.v.Node, f.Group, f.What, f.End, log, hw.To)
	t.should = fmt.Sprintf("It should have answered only when the high watermark had reached %d.", f.End)
	t.promise = "A coordinator confirms only what is committed to its log."
	if o, at, node := t.past.Last(func(o view.GroupOffsetsCommitted) bool { return o.Group == f.Group && len(o.Offsets) > 0 }); at >= 0 && f.What == "offsets" {
		kind := chosen(o.Transactional, "committed, in a transaction,", "committed")
		t.tell(9, at, t.r.Member(o.Member), "%s %s offset %d of %s; n%d appended it to its log", t.member(o.Member), kind, o.Offsets[0].Offset, nameOf(&o.Offsets[0].TP), node)
	}
}

// outdatedOffset explains an OffsetFetch response with another offset than the last committed one.
func outdatedOffset(t *teller) {
	for _, o := range t.trigger.Fact.(view.GroupOffsetsFetched).Offsets {
		last := int64(-1)
		t.commit(&o, func(x int64) bool { last = x; return true })
		if last >= 0 && last != o.Offset {
			t.commit(&o, func(x int64) bool { return x == o.Offset })
		}
	}
}

// commit adds the last commit of an offset that ok selects.
func (t *teller) commit(o *view.FetchedOffset, ok func(int64) bool) {
	var offset int64
	f, at, _ := t.past.Last(func(f view.GroupOffsetsCommitted) bool {
		return f.Group == t.v.Group && slices.ContainsFunc(f.Offsets, func(x view.GroupOffset) bool {
			offset = x.Offset
			return x.Topic == o.Topic && x.Partition == o.Partition && ok(offset)
		})
	})
	if at >= 0 {
		t.tell(12, at, t.r.Member(f.Member), "%s committed offset %d of %s-%d%s", t.member(f.Member), offset, o.Topic, o.Partition, inTransaction(&f))
	}
}

// twoMembers explains a generation that has a static member twice.
func twoMembers(t *teller) {
	formed, at, node := t.past.Last(func(x view.GroupFormed) bool { return x.Group == t.v.Group })
	if at < 0 {
		return
	}
	byInstance := map[string]string{}
	for _, m := range formed.Members {
		_, twice := byInstance[m.Instance]
		byInstance[m.Instance] = m.ID
		if !twice || m.Instance == "" {
			continue
		}
		who := t.member(m.ID)
		t.did = fmt.Sprintf("%s was in group %s twice: generation %d had two members with the group.instance.id %s.", who, t.v.Group, formed.Generation, m.Instance)
		t.should = fmt.Sprintf("The coordinator n%d should have replaced the older member of %s and fenced it.", node, who)
		t.promise = "A group.instance.id belongs to one member."
		t.fault(9, t.r.Member(m.ID), 0, t.at, "")
		t.joins(8, t.r.Member(m.ID))
		return
	}
}

// groupSteps adds removed members, generations, and changes of the coordinator.
func (t *teller) groupSteps() {
	generations, commits, epochs := 0, 0, 0
	first := len(t.found)
	defer func() { slices.Reverse(t.found[first:]) }() // into the order in which they happened
	for _, q := range t.lastRequests(1, since(t.at), func(q recording.Request) bool { return q.Group == t.v.Group }, kmsg.DeleteGroups) {
		t.tell(9, q.At, q.From, "%s asked n%d to delete %s, which answered: %s", t.client(q.From), q.To, q.Group, orNothing(q.Result))
	}
	for _, x := range slices.Backward(t.past) {
		switch f := x.Fact.(type) {
		case view.GroupOffsetsRemoved:
			if f.Group == t.v.Group {
				t.tell(8, x.At, x.Node, "n%d deleted %s of %s (%s)", x.Node, phrase.Count(len(f.Partitions), "committed offset"), f.Group, f.Why)
			}
		case view.GroupMemberChanged:
			if f.Group != t.v.Group || epochs == 3 || t.v.Rule != "G2" || len(f.Assigned)+len(f.Revoking) == 0 {
				continue
			}
			epochs++
			revoking := chosen(len(f.Revoking) > 0, ", and had to revoke "+partitionNames(f.Revoking), "")
			t.tell(9, x.At, t.r.Member(f.ID), "%s had %s in epoch %d%s", t.member(f.ID), partitionNames(f.Assigned), f.MemberEpoch, revoking)
		case view.GroupOffsetsCommitted:
			if f.Group != t.v.Group || t.v.Rule != "G9" || t.v.Fact == "group-promised" || commits == 3 || len(f.Offsets) == 0 {
				continue
			}
			commits++
			t.tell(7, x.At, t.r.Member(f.Member), "%s committed offset %d of %s%s", t.member(f.Member), f.Offsets[0].Offset, nameOf(&f.Offsets[0].TP), inTransaction(&f))
		case view.GroupMemberRemoved:
			if f.Group != t.v.Group || f.Why == "replaced" && f.By == f.ID {
				continue
			}
			weight := 5
			if f.ID == t.memberID || t.v.Client != 0 && t.r.Member(f.ID) == t.v.Client {
				weight = 10
				t.fault(9, t.r.Member(f.ID), 0, x.At, "")
			}
			who := t.member(f.ID)
			if t.rejoined(f.ID, x.At) {
				who = "the old member id of " + who
			}
			t.tell(weight, x.At, x.Node, "n%d removed %s from group %s: %s", x.Node, who, f.Group, removal(&f))
		case view.GroupFormed:
			if f.Group != t.v.Group || generations == 2 {
				continue
			}
			if generations++; f.Loaded && t.ledBefore(&x, &f) {
				t.tell(7, x.At, x.Node, "n%d converted %s to the %s protocol, with %s", x.Node, f.Group, chosen(f.Assigns, "consumer", "classic"), t.members(f.Members))
				continue
			} else if f.Loaded {
				t.tell(7, x.At, x.Node, "n%d became the coordinator of %s, in generation %d with %s", x.Node, f.Group, f.Generation, t.members(f.Members))
				others := recording.Facts(xslices.Filter(t.past, func(o recording.Fact) bool { return o.Node != x.Node }))
				_, _, before := others.Last(func(g view.GroupFormed) bool { return g.Group == f.Group })
				t.fault(6, before, 0, x.At, ". It was the coordinator of %s", f.Group)
				continue
			}
			t.tell(7-generations, x.At, x.Node, "Generation %d of %s began with %s", f.Generation, f.Group, t.members(f.Members))
		}
	}
}

// ledBefore reports whether a coordinator has had a group earlier in the same leader epoch. Then it has converted the group,
// and not loaded it.
func (t *teller) ledBefore(x *recording.Fact, f *view.GroupFormed) bool {
	_, at, _ := t.past.Until(x.At - 1).On(x.Node).Last(func(a view.GroupAssigned) bool { return a.Group == f.Group && a.LeaderEpoch == f.LeaderEpoch })
	return at >= 0
}

func partitionNames(list []view.TP) string {
	return enumerate(xslices.Map(list, func(tp view.TP) string { return nameOf(&tp) }))
}

// removal says why a member is gone.
func removal(f *view.GroupMemberRemoved) string {
	switch f.Why {
	case "expired":
		return "its session had timed out"
	case "late":
		return "it had not joined the rebalance in time"
	case "left":
		return "it had left"
	case "replaced":
		return "another process with the group.instance.id " + f.Instance + " took its place"
	}
	return f.Why
}

// members lists the clients of a generation.
func (t *teller) members(list []view.GroupMember) string {
	names := xslices.Map(list, func(m view.GroupMember) string { return t.member(m.ID) })
	slices.Sort(names)
	return enumerate(names)
}

// since is the start of the interval in which the steps of a group may be.
func since(at clock.Instant) clock.Instant { return max(0, at-60*clock.Instant(clock.Second)) }

func inTransaction(f *view.GroupOffsetsCommitted) string {
	return chosen(f.Transactional, " in a transaction", "")
}
