package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/xkerr"
)

// expire deletes offsets whose retention has ended, and empty groups without offsets (KIP-211,
// GroupCoordinatorShard.cleanupGroupMetadata).
func (c *Coordinator) expire() {
	r := removal{why: removedByAge}
	for _, id := range c.groupIDs() {
		expired, all := c.expiredOffsets(id)
		r.addOffsets(id, expired)
		if g := c.groups[id]; all && g.empty() && g.kind().commits {
			r.records = append(r.records, g.tombstones()...)
		}
	}
	c.removeInBackground(r)
	c.scheduleExpiry()
}

// removal is a batch of tombstones, with the offsets that they delete.
type removal struct {
	why     string
	records []coord.Record
	offsets []removedOffsets
}

type removedOffsets struct {
	group      string
	partitions []topicPartition
}

func (r *removal) addOffsets(group string, partitions []topicPartition) {
	if len(partitions) == 0 {
		return
	}
	for _, p := range partitions {
		r.records = append(r.records, offsetTombstone(group, p))
	}
	r.offsets = append(r.offsets, removedOffsets{group, partitions})
}

// removeInBackground writes a removal without a waiting request. After an error the offsets are
// kept until the next check.
func (c *Coordinator) removeInBackground(r removal) {
	if len(r.records) == 0 {
		return
	}
	if code := c.writeRemoval(r, ignoreResult); code != 0 {
		c.env.Probe("group.expiry.failed")
		if c.env.Observed() {
			c.env.Emit(view.GroupRemovalRefused{Partition: c.log.Partition()})
		}
		c.env.Logf(engine.Warn, "group coordinator: cannot write %d tombstones, and retries later: %v", len(r.records), xkerr.ErrorForCode(code))
	}
}

// writeRemoval writes a removal. Its results are those of write.
func (c *Coordinator) writeRemoval(r removal, done func(code int16)) (refused int16) {
	end := c.end
	refused = c.write(coord.Batch{Records: r.records, ProducerID: -1}, done)
	if refused == 0 {
		for _, g := range r.offsets {
			c.emitOffsetsRemoved(g.group, r.why, end, g.partitions)
		}
	}
	return refused
}

// expiredOffsets returns the partitions whose offsets have expired. all is true if no other
// offset of the group is left, not even one of an open transaction.
func (c *Coordinator) expiredOffsets(id string) (expired []topicPartition, all bool) {
	g, offsets := c.groups[id], c.offsets.byGroup[id]
	now, retention := c.env.WallMs(), c.env.Settings().OffsetsRetention.Ms()
	for _, p := range offsets.partitions() {
		po := offsets[p]
		if po.committed == nil || len(po.pending) > 0 || g.subscribes(p.topic) {
			continue
		}
		since, ok := g.retentionStart(po.committed)
		if !ok {
			continue
		}
		if end := po.committed.expireMs; end >= 0 && now >= end || end < 0 && now-since >= retention {
			expired = append(expired, p)
		}
	}
	return expired, len(expired) == len(offsets)
}

// DeletedTopic is a topic that was deleted from the metadata image.
type DeletedTopic struct {
	Name string
	ID   [16]byte
}

// OnTopicsDeleted deletes the offsets of deleted topics, including those of open transactions.
// An offset with another topic id belongs to a newer topic with the same name.
func (c *Coordinator) OnTopicsDeleted(topics []DeletedTopic) {
	r := removal{why: removedWithTopic}
	for _, group := range c.groupIDs() {
		offsets := c.offsets.byGroup[group]
		deleted := xslices.Filter(offsets.partitions(), func(p topicPartition) bool {
			return slices.ContainsFunc(topics, func(t DeletedTopic) bool { return t.Name == p.topic && offsets[p].hasTopicID(t.ID) })
		})
		r.addOffsets(group, deleted)
		if owner, ok := c.groups[group].(stateOwner); ok {
			r.records = append(r.records, owner.forgetTopics(topics)...)
		}
	}
	c.removeInBackground(r)
}

// hasTopicID reports whether there is an offset of the topic with this id, or one without a
// topic id.
func (po *partitionOffsets) hasTopicID(id [16]byte) bool {
	if po.committed != nil && !differentTopics(po.committed.topicID, id) {
		return true
	}
	return slices.ContainsFunc(po.pending, func(o *offset) bool { return !differentTopics(o.topicID, id) })
}

// OffsetDelete deletes offsets of topics that the group does not subscribe to (KIP-496).
func (c *Coordinator) OffsetDelete(req *kmsg.OffsetDeleteRequest, done func(*kmsg.OffsetDeleteResponse)) {
	resp := kmsg.NewPtrOffsetDeleteResponse()
	resp.Version = req.Version
	if resp.ErrorCode = c.validateOffsetDelete(req.Group); resp.ErrorCode != 0 {
		done(resp)
		return
	}
	g := c.groups[req.Group]
	var deleted []topicPartition
	for _, t := range req.Topics {
		topic, code := c.findTopic(t.Topic, [16]byte{}, false)
		to := kmsg.NewOffsetDeleteResponseTopic()
		to.Topic = t.Topic
		for _, p := range t.Partitions {
			a := kmsg.NewOffsetDeleteResponseTopicPartition()
			a.Partition, a.ErrorCode = p.Partition, partitionError(topic, p.Partition, code)
			at := topicPartition{t.Topic, p.Partition}
			switch {
			case a.ErrorCode != 0:
			case g.subscribes(t.Topic):
				a.ErrorCode = kerr.GroupSubscribedToTopic.Code
			case c.offsets.get(req.Group, at) != nil:
				deleted = append(deleted, at)
			}
			to.Partitions = append(to.Partitions, a)
		}
		resp.Topics = append(resp.Topics, to)
	}
	respond := func(code int16) {
		if code != 0 {
			resp.ErrorCode, resp.Topics = code, nil
		}
		done(resp)
	}
	r := removal{why: removedByRequest}
	r.addOffsets(req.Group, deleted)
	if code := c.writeRemoval(r, respond); code != 0 {
		respond(code)
	}
}
