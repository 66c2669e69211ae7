package explain

import (
	"cmp"
	"fmt"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/text/phrase"
	"trial/sim/report/recording"
)

// mostEvents is the number of events that Happened returns.
const mostEvents = 6

// Happened tells what happened at one time of a run, the events that concern the violation first.
func Happened(r *recording.Recording, v checks.Violation, at clock.Instant) []Step {
	t := newTeller(r, v)
	for i := range r.Changes {
		if e := &r.Changes[i]; e.At == at {
			if text := t.words(e, e.Node); text != "" {
				t.tell(9, at, e.Node, "%s%s", t.client(e.Node), text)
			}
		}
	}
	for _, f := range r.Facts.Since(at).Until(at) {
		weight := 1
		if _, names := f.Fact.(view.PartitionFact); names && t.part.name != "" && t.about(&f) {
			weight = 3
		}
		if text := t.fact(f.Fact); text != "" {
			t.tell(weight, at, f.Node, "%s %s", t.client(f.Node), text)
		}
	}
	for _, q := range r.Requests(at, at) {
		if len(t.found) < mostEvents {
			t.tell(0, at, q.To, "%s read a request of %s: %s%s", t.client(q.To), t.client(q.From), q.API, parenthesis(q.Partition, q.Fields))
		}
	}
	return strongest(t.found, mostEvents)
}

func parenthesis(partition, fields string) string {
	if partition != "" {
		partition = " for " + partition
	}
	if fields == "" {
		return partition
	}
	return partition + " (" + fields + ")"
}

// fact describes a fact as the end of a sentence that begins with the node. It returns "" for facts that change nothing.
func (t *teller) fact(f engine.Fact) string {
	return cmp.Or(logFact(f), replicaFact(f), quorumFact(f), t.coordinatorFact(f))
}

// logFact describes a change of a log.
func logFact(f engine.Fact) string {
	switch f := f.(type) {
	case view.Appended:
		return fmt.Sprintf("appended %s to its log of %s", span(f.Base, f.Last), nameOf(&f.TP))
	case view.AppendDuplicate:
		return fmt.Sprintf("recognized a batch for %s that it had already at %s", nameOf(&f.TP), span(f.Base, f.Last))
	case view.Truncated:
		return fmt.Sprintf("truncated its log of %s from offset %d to %d", nameOf(&f.TP), f.End, f.To)
	case view.LogOpened:
		return fmt.Sprintf("opened its log of %s, which ends at offset %d", nameOf(&f.TP), f.End)
	case view.LogSynced:
		return fmt.Sprintf("synced its log of %s up to offset %d", nameOf(&f.TP), f.End)
	case view.LogStartMoved:
		return fmt.Sprintf("moved the start of its log of %s from offset %d to %d", nameOf(&f.TP), f.From, f.To)
	case view.ProducersExpired:
		return fmt.Sprintf("removed the state of expired producers of %s", nameOf(&f.TP))
	case view.TxnEnded:
		return fmt.Sprintf("wrote the marker that %s a transaction to %s, at offset %d", chosen(f.Commit, "commits", "aborts"), nameOf(&f.TP), f.Offset)
	case view.VolumeOffline:
		return fmt.Sprintf("took log directory %d offline: %s", f.Volume, f.Reason)
	}
	return ""
}

// replicaFact describes an event of replication.
func replicaFact(f engine.Fact) string {
	switch f := f.(type) {
	case view.BecameLeader:
		return fmt.Sprintf("became the leader of %s in leader epoch %d; its log ended at offset %d", nameOf(&f.TP), f.LeaderEpoch, f.Start)
	case view.BecameFollower:
		return fmt.Sprintf("became a follower of n%d for %s in leader epoch %d", f.Leader, nameOf(&f.TP), f.LeaderEpoch)
	case view.HWMoved:
		return fmt.Sprintf("moved its high watermark of %s from %d to %d", nameOf(&f.TP), f.From, f.To)
	case view.FollowerFetched:
		return fmt.Sprintf("learned that n%d has %s up to offset %d", f.Follower, nameOf(&f.TP), f.Offset)
	case view.ISRProposed:
		return fmt.Sprintf("asked the controller to change the ISR of %s", nameOf(&f.TP))
	case view.ISRRefused:
		return fmt.Sprintf("got its change of the ISR of %s refused", nameOf(&f.TP))
	case view.ProduceAcked:
		return fmt.Sprintf("acknowledged %s of %s", span(f.Batch.Base, f.Batch.Last), nameOf(&f.TP))
	case view.FetchServed:
		if f.Follower < 0 && f.End > f.From {
			return fmt.Sprintf("returned %s of %s to a consumer", span(f.From, f.End-1), nameOf(&f.TP))
		}
	case view.PartitionRegistered:
		if f.Removed {
			return "applied the deletion of " + nameOf(&f.TP)
		}
		return fmt.Sprintf("applied the metadata of %s: leader %s, ISR %s", nameOf(&f.TP), chosen(f.Leader < 0, "none", fmt.Sprintf("n%d", f.Leader)), brokers(f.ISR))
	case view.AlterPartitionAccepted:
		return fmt.Sprintf("accepted a change of the ISR of %s from n%d", nameOf(&f.TP), f.Broker)
	}
	return ""
}

// quorumFact describes an event of the metadata quorum.
func quorumFact(f engine.Fact) string {
	switch f := f.(type) {
	case view.QuorumRole:
		return fmt.Sprintf("was %s in quorum epoch %d", cmp.Or(quorumRoles[f.Role], f.Role), f.Epoch)
	case view.VoteAnswered:
		if f.Granted && !f.PreVote {
			return fmt.Sprintf("voted for n%d in quorum epoch %d", f.Candidate, f.Epoch)
		}
	case view.QuorumTruncated:
		return fmt.Sprintf("truncated its metadata log to offset %d", f.To)
	case view.QuorumHW:
		return fmt.Sprintf("moved the high watermark of its metadata log from %d to %d", f.From, f.To)
	case view.BrokerRegistered:
		return fmt.Sprintf("applied the registration of n%d: %s", f.ID, chosen(f.Removed, "removed", chosen(f.Fenced, "fenced", "unfenced")))
	}
	return ""
}

var quorumRoles = map[string]string{
	"leader": "the active controller", "follower": "a follower", "candidate": "a candidate", "prospective": "a candidate that asks for pre-votes",
	"unattached": "without a leader", "resigned": "a leader that had resigned",
}

// coordinatorFact describes an event of a group or transaction coordinator.
func (t *teller) coordinatorFact(f engine.Fact) string {
	switch f := f.(type) {
	case view.GroupFormed:
		return fmt.Sprintf("formed generation %d of group %s with %s", f.Generation, f.Group, phrase.Count(len(f.Members), "member"))
	case view.GroupRebalanceStarted:
		return fmt.Sprintf("began a rebalance of group %s", f.Group)
	case view.GroupMemberRemoved:
		return fmt.Sprintf("removed %s from group %s", t.member(f.ID), f.Group)
	case view.GroupMemberChanged:
		return fmt.Sprintf("set %s of group %s to member epoch %d", t.member(f.ID), f.Group, f.MemberEpoch)
	case view.GroupOffsetsCommitted:
		return fmt.Sprintf("stored offsets that %s committed for group %s", t.member(f.Member), f.Group)
	case view.GroupOffsetsRemoved:
		return fmt.Sprintf("removed offsets of group %s", f.Group)
	case view.TxnChanged:
		return fmt.Sprintf("changed the state of %s from %s to %s", f.Txn.ID, cmp.Or(f.Was.State, "none"), f.Txn.State)
	case view.TxnTimedOut:
		return fmt.Sprintf("began to abort the transaction of %s after its timeout", f.ID)
	case view.TxnEndConfirmed:
		return fmt.Sprintf("confirmed the end of the transaction of %s", f.ID)
	}
	return ""
}

func chosen(first bool, a, b string) string {
	if first {
		return a
	}
	return b
}

// span names one offset or a range of offsets.
func span(first, last int64) string {
	return chosen(first == last, "offset ", "offsets ") + phrase.Range(first, last)
}
