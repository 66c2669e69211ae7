package responses

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/traffic"
	"trial/checks/internal/pace"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
)

var (
	ofLeaders = apis{kmsg.Fetch, kmsg.ListOffsets, kmsg.OffsetForLeaderEpoch, kmsg.Produce, kmsg.DeleteRecords, kmsg.DescribeProducers}
	// TxnOffsetCommit is in neither list, because it has the errors of both coordinators.
	toGroups = slices.Concat(join, heartbeat, otherBeats, apis{
		kmsg.SyncGroup, kmsg.Heartbeat, kmsg.LeaveGroup, kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.OffsetDelete, kmsg.DescribeGroups,
	})
	toTxns = apis{kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn, kmsg.EndTxn, kmsg.DescribeTransactions}
)

// passingCauses has the states that justify retriable errors. A pair without a row needs no cause.
var passingCauses = []cause{
	{kerr.UnknownTopicOrPartition, slices.Concat(ofLeaders, commits), "its metadata lacks the partition", lacksPartition},
	{kerr.UnknownTopicID, slices.Concat(ofLeaders, commits), "its metadata lacks the topic", lacksPartition},
	{kerr.NotLeaderForPartition, ofLeaders, "it does not lead the partition", notLeader},
	{kerr.NotEnoughReplicas, produce, "the ISR is smaller than min.insync.replicas", smallISR},
	{kerr.RequestTimedOut, apis{kmsg.Produce, kmsg.DeleteRecords}, "the timeout of the request has passed", timedOut},
	{kerr.NotCoordinator, toGroups, "it does not lead the partition of the group", notCoordinator(checks.GroupTopic)},
	{kerr.NotCoordinator, toTxns, "it does not lead the partition of the transactional id", notCoordinator(checks.TxnTopic)},
	{kerr.CoordinatorLoadInProgress, toGroups, "it has not loaded the partition of the group", loadsGroups},
}

// judgeRetriable checks R4: a retriable error ends when its cause does.
func (x *exchange) judgeRetriable(code int16, s subject) {
	i := slices.IndexFunc(passingCauses, func(c cause) bool { return c.err.Code == code && slices.Contains(c.apis, x.key) })
	if i < 0 || x.cfg.State == nil || x.cfg.State.Image(x.node) == nil || x.cfg.State.Refuses(x.node) || x.request() == nil || fromNode(x.decoded) {
		return
	}
	if p, ok := x.decoded.(*kmsg.ProduceRequest); ok && p.TransactionID != nil { // it also gets the errors of its verification
		return
	}
	r, c := &refusal{exchange: x, subject: s}, &passingCauses[i]
	x.r4.Evaluated++
	if !c.holds(r) {
		x.fail(x.r4, "%s for %q, which is right only if %s", checks.Words(wire.ErrorName(code)), cmp.Or(r.topicName(), r.coordinatorKey()), checks.Words(c.text))
	}
}

// current returns the metadata by which the node has decided, or nil if it may have changed since.
func (r *refusal) current() *image.Image {
	if r.now != r.arrived || r.nodes[r.node].applied > r.began {
		return nil
	}
	return r.cfg.State.Image(r.node)
}

func (r *refusal) topicIn(im *image.Image) *image.Topic {
	if r.topic != "" {
		return im.Topic(r.topic)
	}
	return im.TopicByID(r.topicID)
}

// leader returns the replica of a partition if the node certainly serves as its leader, or nil.
func (r *refusal) leader(t *image.Topic, partition int32) *view.Replica {
	n, reg := &r.nodes[r.node], t.Partition(partition)
	if reg == nil || reg.Leader != r.node || n.damaged || min(r.pace.Of(r.node).UsualFor(r.now), r.now.Sub(n.changedRole)) < pace.Slack {
		return nil
	}
	if p := r.replica(t.Name, t.ID, partition); p != nil && p.Leading && p.LeaderEpoch == reg.LeaderEpoch {
		return p
	}
	return nil
}

// refusedLeader is leader for the refused partition.
func (r *refusal) refusedLeader() *view.Replica {
	if im := r.current(); im != nil {
		return r.leader(r.topicIn(im), r.partition)
	}
	return nil
}

func lacksPartition(r *refusal) bool {
	im := r.current()
	return im == nil || r.topicIn(im).Partition(r.partition) == nil
}

func notLeader(r *refusal) bool { return r.refusedLeader() == nil }

func smallISR(r *refusal) bool {
	p := r.refusedLeader()
	return p == nil || int64(len(p.ISR)) < r.lookup(r.current()).Int(p.Topic, "min.insync.replicas")
}

func timedOut(r *refusal) bool {
	return r.skewed || r.now.Sub(r.arrived).Ms() >= int64(valueOf[int32](r.exchange, "TimeoutMillis"))
}

// coordinatorKey returns the group or transactional id of the refusal.
func (r *refusal) coordinatorKey() string {
	x := r.exchange
	if slices.Contains(toTxns, r.key) {
		return cmp.Or(r.name, valueOf[string](x, "TransactionalID"), text(valueOf[*string](x, "TransactionalID")))
	}
	return cmp.Or(r.name, valueOf[string](x, "Group"), valueOf[string](x, "GroupID"))
}

func notCoordinator(topic string) func(*refusal) bool {
	return func(r *refusal) bool {
		im := r.current()
		if im == nil || im.Topic(topic) == nil || r.corrupted { // a coordinator that cannot load its log ends
			return true
		}
		t := im.Topic(topic)
		return r.leader(t, traffic.PartitionOf(r.coordinatorKey(), int32(len(t.Partitions)))) == nil
	}
}

// loadsGroups has no counterpart for transactions, whose coordinator also waits until the loaded records are committed.
func loadsGroups(r *refusal) bool {
	im := r.current()
	if im == nil || im.Topic(checks.GroupTopic) == nil {
		return true
	}
	t := im.Topic(checks.GroupTopic)
	index := traffic.PartitionOf(r.coordinatorKey(), int32(len(t.Partitions)))
	s := r.shards[replicaKey{t.Name, r.node, index}]
	return s == nil || s.ended || s.loaded > r.began || r.leader(t, index) == nil
}
