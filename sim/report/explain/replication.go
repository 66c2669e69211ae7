package explain

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
)

// accounts describe the wrong act of a rule, or of a rule and the fact that violated it. They replace the
// sentence of the checker where they know more.
var accounts = map[string]func(*teller){
	"W3/truncate": truncated, "W13/truncate": truncated,
	"W3/hw": rejectedFetch, "W4/hw": highWatermark, "W12/hw": highWatermark,
	"G9/groups": coordinatorState, "W16/producers-expired": expiredEarly, "W15/meta-apply": skippedRecord, "C3": oldImage,
	"LOSS": lostInternally, "W19": epochCache, "W9/partition": trusted, "W9/broker": trusted,
	"W11": proposed, "W2/lead": led, "W10": fencedMember,
	"W6/serve": served, "T6/serve": abortedUnlisted, "W16/refused": refused, "T9/hw": epochKept, "G10/group-offsets-removed": expiredOffset, "W18": unsynced,
	"G5/group-offsets": offsetsAccepted, "G9/group-promised": confirmed, "G1": twoMembers, "G8/group": neverJoined, "G9/group-offsets-told": outdatedOffset,
	"LIN": tooLate, "P1": tooLate, "L6": skipped, "V4": leftBehind, "V5": failing, "V7": failing, "V8": unanswered, "W8/broker": sameEpoch, "W12/ack": acknowledged,
}

// committed returns the highest high watermark that a leader of the partition has reached.
func (t *teller) committed() (hw int64) {
	for _, f := range t.partition().All(func(f view.HWMoved) bool { return f.Leader }) {
		hw = max(hw, f.To)
	}
	return hw
}

func truncated(t *teller) {
	f := t.trigger.Fact.(view.Truncated)
	end := t.committed()
	if f.Leader || f.To >= end {
		return
	}
	to, leader := "", "the leader"
	if b, at, _ := t.replica().Last[view.BecameFollower](); at >= 0 {
		leader = t.client(b.Leader)
		if b.HW == f.To && at == t.at {
			to = ", its own high watermark"
		}
	}
	asked := t.divergence()
	t.did = fmt.Sprintf("n%d, follower of %s, truncated its log of %s from offset %d to %d%s. The records below %d were committed.", t.v.Node, leader, t.part.name, f.End, f.To, to, min(end, f.End))
	t.should = fmt.Sprintf("It should have asked %s where their logs begin to differ, and kept everything below.", leader)
	if asked != nil && asked.LastEpoch < 0 && f.End > 0 {
		t.should = fmt.Sprintf("n%d should have sent the leader epoch of its last record with its fetch, so that %s could find where their logs differ.", t.v.Node, leader)
	}
}

func highWatermark(t *teller) {
	f := t.trigger.Fact.(view.HWMoved)
	switch {
	case !f.Leader || f.To <= f.From || f.To > f.End:
		return
	case len(f.MaximalISR) < int(f.MinISR):
		t.did = fmt.Sprintf("n%d, leader of %s, moved its high watermark from %d to %d while the ISR was only %s. min.insync.replicas is %d.",
			t.v.Node, t.part.name, f.From, f.To, brokers(f.MaximalISR), f.MinISR)
		t.should = fmt.Sprintf("It should have left the high watermark at %d until the ISR had %d members again.", f.From, f.MinISR)
		t.promise = "The high watermark moves only while the ISR has min.insync.replicas members."
		return
	}
	for _, m := range f.MaximalISR {
		if m == t.v.Node {
			continue
		}
		last, at, _ := t.replica().Last(func(x view.FollowerFetched) bool { return x.Follower == m && x.LeaderEpoch == f.LeaderEpoch })
		if at >= 0 && last.Offset >= f.To {
			continue
		}
		role := "which it had proposed for the ISR"
		if list := t.isrChanges(); len(list) > 0 && slices.Contains(list[len(list)-1].ISR, m) {
			role = "which is in the ISR"
		} else {
			t.proposal(m)
		}
		state := fmt.Sprintf("n%d, %s, had not fetched in leader epoch %d yet", m, role, f.LeaderEpoch)
		if at >= 0 {
			state = fmt.Sprintf("it knew only that n%d, %s, had the records below %d", m, role, last.Offset)
		}
		if before, at, _ := t.replica().Last(func(x view.FollowerFetched) bool { return x.Follower == m }); at >= 0 && before.LeaderEpoch != f.LeaderEpoch {
			t.tell(9, at, m, "n%d last fetched from n%d at offset %d, in leader epoch %d", m, t.v.Node, before.Offset, before.LeaderEpoch)
		}
		t.did = fmt.Sprintf("n%d, leader of %s, moved its high watermark from %d to %d, but %s.", t.v.Node, t.part.name, f.From, f.To, state)
		t.should = fmt.Sprintf("It should have waited until n%d had fetched from offset %d.", m, f.To)
		t.fault(7, m, 0, t.at, "")
		return
	}
}

// proposal adds when the leader asked the controller to add a replica to the ISR. From then on it waits for the replica.
func (t *teller) proposal(replica int32) {
	_, at, leader := t.replica().Last(func(x view.ISRProposed) bool {
		return slices.ContainsFunc(x.Added, func(a view.AddedReplica) bool { return a.Broker == replica })
	})
	if at >= 0 {
		t.tell(9, at, leader, "n%d asked the controller to add n%d to the ISR of %s. From then on the high watermark has to wait for n%d too", leader, replica, t.part.name, replica)
	}
}

func proposed(t *teller) {
	f := t.trigger.Fact.(view.ISRProposed)
	for _, a := range f.Added {
		need, why := f.HW, "the high watermark"
		if f.EpochStart > need {
			need, why = f.EpochStart, fmt.Sprintf("where leader epoch %d begins", f.LeaderEpoch)
		}
		if a.End >= need {
			continue
		}
		t.did = fmt.Sprintf("n%d, leader of %s, proposed n%d for the ISR. n%d had the records up to offset %d only, not up to %d, %s.", t.v.Node, t.part.name, a.Broker, a.Broker, a.End, need, why)
		t.should = fmt.Sprintf("It should have waited until n%d had fetched from offset %d.", a.Broker, need)
		t.fault(7, a.Broker, 0, t.at, "")
		return
	}
}

func led(t *teller) {
	f := t.trigger.Fact.(view.BecameLeader)
	end := t.committed()
	if end <= f.Start {
		return
	}
	t.did = fmt.Sprintf("n%d became the leader of %s in leader epoch %d with the records below %d. The records below %d were committed.", t.v.Node, t.part.name, f.LeaderEpoch, f.Start, end)
	changes := t.isrChanges()
	for i := len(changes) - 1; i > 0; i-- {
		was := &changes[i-1]
		if changes[i].Leader != t.v.Node || was.Leader == t.v.Node {
			continue
		}
		if !slices.Contains(was.ISR, t.v.Node) && !slices.Contains(was.ELR, t.v.Node) {
			t.should = fmt.Sprintf("The controller should have waited for %s: n%d was not in the ISR.", brokers(append(append([]int32{}, was.ISR...), was.ELR...)), t.v.Node)
			for _, id := range was.ISR {
				t.fault(7, id, 0, t.at, ". It was in the ISR of %s", t.part.name)
			}
			t.isrSteps(9)
			return
		}
		t.should = fmt.Sprintf("The controller should have removed n%d from the ISR and the ELR when it registered after its crash.", t.v.Node)
		opened, at, _ := t.replica().Last[view.LogOpened]()
		if at >= 0 && !opened.Clean {
			t.tell(9, at, t.v.Node, "n%d restarted without a clean shutdown before. Its log of %s ended at offset %d", t.v.Node, t.part.name, opened.End)
		}
		return
	}
}

func served(t *teller) {
	f := t.trigger.Fact.(view.FetchServed)
	if f.Follower < 0 && f.Committed && t.v.Offset < f.End && f.End <= f.HW {
		openTransaction(t)
		return
	}
	if f.Follower >= 0 || f.End <= f.HW {
		return
	}
	t.did = fmt.Sprintf("n%d, %s of %s, returned the records up to offset %d to %s, but its high watermark was %d: it knew only that the records below %d are committed.", t.v.Node, t.role(), t.part.name, f.End-1, t.asker(f.Asked), f.HW, f.HW)
	t.should = fmt.Sprintf("It should have returned only the records below %d.", f.HW)
	t.name, t.promise = "fetch beyond the high watermark", "Consumers get only committed records."
}

// role says whether the node of the violation leads the partition.
func (t *teller) role() string {
	if list := t.isrChanges(); len(list) > 0 && list[len(list)-1].Leader != t.v.Node {
		return "a follower"
	}
	return "the leader"
}

// abortedUnlisted explains a response that lacks an aborted transaction.
func abortedUnlisted(t *teller) {
	f := t.trigger.Fact.(view.FetchServed)
	t.did = t.sentence(t.v.Sentence().With(func(value any, text string) string {
		return chosen(value == checks.Reader{}, t.asker(f.Asked)+" (read_committed)", t.nameOf(value, text))
	}))
	marker, at, node := t.partition().Last(func(a view.Appended) bool { return a.Control && a.Base >= t.v.Offset && a.AsLeader })
	if at >= 0 {
		t.tell(9, at, node, "n%d appended the abort marker of %s to %s at offset %d", node, t.producer(marker.Producer.ID, marker.Producer.Epoch), t.part.name, marker.Base)
	}
}

// fencedMember explains a fenced or stopping broker in an ISR.
func fencedMember(t *teller) {
	f, at, controller := t.partition().Last[view.AlterPartitionAccepted]()
	list := t.isrChanges()
	if at < 0 || len(list) == 0 {
		return
	}
	for _, id := range list[len(list)-1].ISR {
		b, since, _ := t.upto.Last(func(x view.BrokerRegistered) bool { return x.ID == id })
		if since < 0 || !b.Fenced && !b.Stopping {
			continue
		}
		t.v.Node = controller
		t.did = fmt.Sprintf("n%d, the active controller, accepted the ISR %s for %s from n%d, although n%d was fenced or stopping.", controller, brokers(list[len(list)-1].ISR), t.part.name, f.Broker, id)
		t.fault(9, id, 0, t.at, "")
		return
	}
}
