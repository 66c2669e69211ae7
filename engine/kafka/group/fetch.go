package group

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// OffsetFetch handles one group of an OffsetFetch request (OffsetMetadataManager.fetchOffsets).
// Without stable it responds at once, with the offsets that are committed in the log. With
// stable, a partition gets UNSTABLE_OFFSET_COMMIT if an open transaction has an offset for it
// (KIP-447), and the response waits until all records in the current state are committed.
func (c *Coordinator) OffsetFetch(req *kmsg.OffsetFetchRequestGroup, version int16, stable bool, done func(kmsg.OffsetFetchResponseGroup)) {
	resp := kmsg.NewOffsetFetchResponseGroup()
	resp.Group = req.Group
	g, offsets, end := c.groups[req.Group], c.offsets.byGroup[req.Group], c.end
	if !stable {
		state := c.committedState()
		g, offsets, end = state.group(req.Group), state.groupOffsets(req.Group), c.log.Committed()
	}
	if g != nil && version >= 9 {
		if resp.ErrorCode = g.validateOffsetFetch(req.MemberID, req.MemberEpoch); resp.ErrorCode != 0 {
			done(resp)
			return
		}
	}
	if req.Topics == nil {
		resp.Topics = c.fetchAll(offsets, version, stable)
	} else {
		var unknown []kmsg.OffsetFetchResponseGroupTopic // after the others, as in Kafka's responses
		for i := range req.Topics {
			if t, ok := c.fetchTopic(offsets, &req.Topics[i], version, stable); ok {
				resp.Topics = append(resp.Topics, t)
			} else {
				unknown = append(unknown, t)
			}
		}
		resp.Topics = append(resp.Topics, unknown...)
	}
	c.emitOffsetsFetched(req.Group, resp.Topics, end, req.Topics != nil, stable)
	if !stable {
		done(resp)
		return
	}
	c.whenCommitted(func(code int16) {
		if code != 0 {
			resp.Topics = nil
			resp.ErrorCode = offsetFetchCode(code)
		}
		done(resp)
	})
}

// offsetFetchCode converts an error code for OffsetFetch. Consumers before 3.9 fail on
// COORDINATOR_NOT_AVAILABLE (GroupCoordinatorService.handleOffsetFetchException).
func offsetFetchCode(code int16) int16 {
	if code == coordinatorNotAvailable {
		return notCoordinator
	}
	return code
}

func (c *Coordinator) fetchTopic(offsets groupOffsets, t *kmsg.OffsetFetchRequestGroupTopic, version int16, stable bool) (_ kmsg.OffsetFetchResponseGroupTopic, known bool) {
	name, code := t.Topic, int16(0)
	if version >= 10 {
		topic, ok := c.env.TopicByID(t.TopicID)
		if name = topic.Name; !ok {
			code = unknownTopicID
		}
	}
	to := kmsg.NewOffsetFetchResponseGroupTopic()
	to.Topic, to.TopicID = name, t.TopicID
	for _, partition := range t.Partitions {
		po := offsets[topicPartition{name, partition}]
		if po != nil && po.committed != nil && differentTopics(po.committed.topicID, t.TopicID) {
			po = &partitionOffsets{pending: po.pending}
		}
		a := c.partitionResponse(partition, po, stable)
		if code != 0 {
			a = c.partitionResponse(partition, nil, false)
			a.ErrorCode = code
		}
		to.Partitions = append(to.Partitions, a)
	}
	return to, code == 0
}

// differentTopics reports whether two ids belong to different topics. An id of zeros matches any
// topic.
func differentTopics(a, b [16]byte) bool { return a != [16]byte{} && b != [16]byte{} && a != b }

func (c *Coordinator) fetchAll(offsets groupOffsets, version int16, stable bool) []kmsg.OffsetFetchResponseGroupTopic {
	all := []kmsg.OffsetFetchResponseGroupTopic{}
	for _, p := range offsets.partitions() {
		if offsets[p].committed == nil {
			continue // it only has offsets of open transactions
		}
		if n := len(all); n == 0 || all[n-1].Topic != p.topic {
			to := kmsg.NewOffsetFetchResponseGroupTopic()
			to.Topic = p.topic
			if topic, ok := c.env.Topic(p.topic); ok {
				to.TopicID = topic.ID
			} else if version >= 10 {
				continue // the response identifies topics by id, and a deleted topic has none
			}
			all = append(all, to)
		}
		to := &all[len(all)-1]
		to.Partitions = append(to.Partitions, c.partitionResponse(p.partition, offsets[p], stable))
	}
	return all
}

func (c *Coordinator) partitionResponse(partition int32, po *partitionOffsets, stable bool) kmsg.OffsetFetchResponseGroupTopicPartition {
	a := kmsg.NewOffsetFetchResponseGroupTopicPartition()
	a.Partition, a.Offset, a.LeaderEpoch, a.Metadata = partition, -1, -1, new("")
	switch {
	case po == nil:
	case stable && len(po.pending) > 0:
		a.ErrorCode = kerr.UnstableOffsetCommit.Code
	case po.committed != nil:
		a.Offset, a.LeaderEpoch, a.Metadata = po.committed.position, po.committed.leaderEpoch, new(po.committed.metadata)
	}
	return a
}
