package explain

import (
	"cmp"
	"fmt"
	"slices"

	"trial/checks"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// allowedBy returns the decision of the run that allows the loss of the record; nil if there is none. A record with
// acks=1 needs one only if it was committed.
func (l *life) allowedBy() *checks.Loss {
	for i := range l.r.Result.AllowedLosses {
		x := &l.r.Result.AllowedLosses[i]
		if l.index.Partition(x.Topic, x.Partition) == l.Partition && x.Epoch > l.epoch && x.Covers(l.Offset) &&
			(l.Acks < 0 || l.Offset < x.Committed) {
			return x
		}
	}
	return nil
}

// why returns the setting or the faults that allow the loss of an acknowledged record, as the end of a sentence.
func (l *life) why() string {
	x := l.allowedBy()
	if x == nil {
		return l.whyUncommitted()
	}
	var kept, failed []int32
	onlyPower := true
	for _, c := range x.Copies {
		switch {
		case c.Lost.From <= l.Offset && l.Offset < c.Lost.To && c.End <= l.Offset:
			failed, onlyPower = append(failed, c.Node), onlyPower && c.By == checks.PowerFail
		case l.Offset < c.End, c.Node == l.leader && l.Offset >= x.Committed: // a deposed leader has committed it
			kept = append(kept, c.Node)
		}
	}
	switch small := l.small(); {
	case x.Unclean && len(kept) > 0:
		return fmt.Sprintf(". %s allows that: n%d became the leader without the record, although %s had it", l.uncleanBy(), x.Leader, brokers(kept))
	case l.Acks < 0 && small != "":
		return small
	case onlyPower && slices.Contains(failed, x.Leader) && len(kept) > 0 && l.lastReplicaSetting(x) != "":
		return fmt.Sprintf(". %s: brokers acknowledge records before they are flushed to disk, and n%d, the last in-sync replica, lost power before the flush. It became the leader again although %s still had the record",
			l.lastReplicaSetting(x), x.Leader, brokers(kept))
	case len(failed) > 0 && onlyPower:
		then := chosen(len(kept) > 0, fmt.Sprintf(". Then n%d became the leader without the record", x.Leader), "")
		then += chosen(len(kept) > 0 && x.Others() != "", ". "+x.Others(), "")
		return fmt.Sprintf(". Kafka allows that: it acknowledges records before they are flushed to disk, and %s lost power before the flush%s%s. The topic config flush.messages=1 prevents this%s",
			brokers(failed), then, l.sharedRack(failed), chosen(x.Advice() != "", "; or "+x.Advice(), ""))
	}
	return fmt.Sprintf(". Kafka allows that (case %s): %s", x.Case, x.Explanation()) + l.sharedRack(failed)
}

// sharedRack names the replicas that have lost the record in one rack, as a further sentence, or returns "".
func (l *life) sharedRack(failed []int32) string {
	rackOf := func(id int32) string { return cmp.Or(l.r.Plan.Node(id).Zone, l.r.Plan.Node(id).Rack) }
	for _, id := range failed {
		if same := xslices.Filter(failed, func(other int32) bool { return rackOf(other) == rackOf(id) }); len(same) > 1 && rackOf(id) != "" {
			return fmt.Sprintf(". The replicas on %s share rack %s, so they can fail together; give each replica its own rack", brokers(same), rackOf(id))
		}
	}
	return ""
}

// uncleanBy names the config only if the topic was created with it. An administrator can also request an unclean election.
func (l *life) uncleanBy() string {
	p, topic := &l.r.Plan, l.part.topic
	if slices.ContainsFunc(p.Topics, func(t plan.Topic) bool { return t.Name == topic && p.Config(&t, plan.UncleanElection) == "true" }) {
		return plan.UncleanElection + "=true"
	}
	return "An unclean leader election"
}

// lastReplicaSetting names the setting that let the last in-sync replica lead again after it had lost data, or returns "".
func (l *life) lastReplicaSetting(x *checks.Loss) string {
	a, acked := l.ack()
	switch {
	case x.Case != checks.CaseLastInSync && x.Case != checks.CaseLastKnownLeader && x.Case != checks.CaseMinISROne:
	case l.hasOneReplica():
		return "A replication factor of 1 allows that"
	case acked && a.MinISR == 1:
		return "min.insync.replicas=1 allows that"
	case x.Case == checks.CaseLastInSync:
		return "Kafka allows that while eligible leader replicas (ELR) are off"
	}
	return ""
}

// whyUncommitted is why for a record whose loss no election has allowed.
func (l *life) whyUncommitted() string {
	if l.Acks != 1 {
		return ""
	}
	switch had := l.holders(l.gone); {
	case l.leader == 0 && l.r.Plan.Engine != nil:
		return ". acks=1 allows that"
	case len(had) <= 1:
		return ". acks=1 allows that: its leader answered before another replica had it"
	case l.next != 0 && !slices.Contains(had, l.next):
		return fmt.Sprintf(". acks=1 allows that: its leader answered before n%d, the next leader, had it", l.next)
	}
	return ". acks=1 allows that: its leader answered before the record was committed"
}
