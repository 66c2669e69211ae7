package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/txn"
	"trial/internal/kafka/javahash"
	"trial/internal/kafka/xkerr"
)

// firstReleasePartition is the partition that the first release of this engine chose for a group or a
// transactional id. Kafka chooses another one for most negative hash codes.
func firstReleasePartition(t *image.Topic, key string) int32 {
	return int32(uint32(javahash.String(key)) & 0x7fffffff % uint32(len(t.Partitions)))
}

// misplaced reports whether the first release stored a key in this partition, but Kafka stores it
// in another one.
func (b *Broker) misplaced(topic string, partition int32, key string) bool {
	t := b.image.Topic(topic)
	return t != nil && firstReleasePartition(t, key) == partition && coordinatorPartition(t, key) != partition
}

// coordinatorNode is the broker that coordinates a group or a transactional id, -1 if there is none.
func (b *Broker) coordinatorNode(topic, key string) int32 {
	t := b.image.Topic(topic)
	if t == nil {
		return -1
	}
	return t.Partitions[coordinatorPartition(t, key)].Leader
}

// Misplaced implements txn.Env.
func (e txnEnv) Misplaced(id string) bool { return e.b.misplaced(txnTopic, e.partition, id) }

// HandOver implements txn.Env.
func (e txnEnv) HandOver(m txn.Moved, done func(producerID int64, code int16)) {
	e.b.sendMoved(e.b.coordinatorNode(txnTopic, m.ID), movedTxn(m), done)
}

// Belongs implements group.Env.
func (e groupEnv) Belongs(id string) bool { return !e.b.misplaced(groupTopic, e.partition, id) }

// HandOver implements group.Env. The tagged field of the request tells the other broker to call
// Coordinator.Adopt.
func (e groupEnv) HandOver(commit *kmsg.OffsetCommitRequest, done func(bool)) {
	if len(commit.Topics) == 0 {
		done(true)
		return
	}
	commit.UnknownTags.Set(movedTag, nil)
	e.b.sendToBroker(e.b.coordinatorNode(groupTopic, commit.Group), commit, func(resp kmsg.Response, err error) {
		r, ok := resp.(*kmsg.OffsetCommitResponse)
		done(err == nil && ok && !slices.ContainsFunc(r.Topics, mayBeCommittedLater))
	})
}

// isMoved reports whether a commit comes from HandOver.
func isMoved(req *kmsg.OffsetCommitRequest) (moved bool) {
	req.UnknownTags.Each(func(tag uint32, _ []byte) { moved = moved || tag == movedTag })
	return moved
}

// mayBeCommittedLater reports whether a commit failed with a temporary error. A deleted topic
// does not count.
func mayBeCommittedLater(t kmsg.OffsetCommitResponseTopic) bool {
	return slices.ContainsFunc(t.Partitions, func(p kmsg.OffsetCommitResponseTopicPartition) bool {
		return p.ErrorCode != kerr.UnknownTopicOrPartition.Code && kerr.IsRetriable(xkerr.ErrorForCode(p.ErrorCode))
	})
}
