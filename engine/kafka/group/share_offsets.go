package group

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
	"trial/internal/kafka/wire"
)

// SharePartitions returns the initialized partitions of a share group. Read only.
func (c *Coordinator) SharePartitions(id string) []ShareTopic {
	if g, ok := c.groups[id].(*shareGroup); ok {
		return g.partitions.initialized
	}
	return nil
}

// withText returns the fields of a response that has a message for every error.
func (r *requestError) withText() (int16, *string) {
	return r.code, new(cmp.Or(r.message, wire.ErrorText(r.code)))
}

// AlterShareOffsets sets start offsets of a share group without members, and creates the group if necessary
// (GroupMetadataManager.alterShareGroupOffsets).
func (c *Coordinator) AlterShareOffsets(req *kmsg.AlterShareGroupOffsetsRequest, done func(*kmsg.AlterShareGroupOffsetsResponse)) {
	resp := kmsg.NewPtrAlterShareGroupOffsetsResponse()
	respond := func(r *requestError) {
		if r != nil {
			resp.Topics = nil
			resp.ErrorCode, resp.ErrorMessage = r.withText()
		}
		done(resp)
	}
	d, r := editGroup(c, shareKind, newShareGroup, req.GroupID, true)
	if r != nil || !d.g.empty() {
		respond(cmp.Or(r, errorFor(nonEmptyGroup)))
		return
	}
	topics, starts := c.requestedStarts(req, resp)
	shareEdit{d}.writeInitializing(topics, func(code int16) {
		if code != 0 || len(starts) == 0 {
			respond(errorFor(code))
			return
		}
		c.initialize(d.g.id, d.g.epoch, topics, starts, func(failed partitionErrors, code int16) {
			for _, t := range resp.Topics {
				for i := range t.Partitions {
					p := &t.Partitions[i]
					if r := failed[assign.Partition{Topic: t.TopicID, Index: p.Partition}]; r != nil {
						p.ErrorCode, p.ErrorMessage = r.withText()
					}
				}
			}
			respond(errorFor(code))
		})
	})
}

// requestedStarts returns the existing partitions of a request with their offsets. It adds all partitions to the response.
func (c *Coordinator) requestedStarts(req *kmsg.AlterShareGroupOffsetsRequest, resp *kmsg.AlterShareGroupOffsetsResponse) (topics shareTopics, starts map[assign.Partition]int64) {
	starts = map[assign.Partition]int64{}
	for _, asked := range req.Topics {
		t, exists := c.env.Topic(asked.Topic)
		to := kmsg.AlterShareGroupOffsetsResponseTopic{Topic: asked.Topic, TopicID: t.ID}
		var indexes []int32
		for _, p := range asked.Partitions {
			a := kmsg.AlterShareGroupOffsetsResponseTopicPartition{Partition: p.Partition}
			if r := errorFor(partitionError(t, p.Partition, 0)); r != nil {
				a.ErrorCode, a.ErrorMessage = r.withText()
			} else {
				indexes, starts[assign.Partition{Topic: t.ID, Index: p.Partition}] = append(indexes, p.Partition), p.StartOffset
			}
			to.Partitions = append(to.Partitions, a)
		}
		if exists {
			topics = topics.plus(ShareTopic{t.ID, t.Name, sortedSet(indexes)})
		}
		if exists || len(to.Partitions) > 0 {
			resp.Topics = WithAlteredTopic(resp.Topics, to)
		}
	}
	return topics, starts
}

// WithAlteredTopic adds results to those of AlterShareGroupOffsets. A topic has one entry, also if the request repeats it.
func WithAlteredTopic(list []kmsg.AlterShareGroupOffsetsResponseTopic, t kmsg.AlterShareGroupOffsetsResponseTopic) []kmsg.AlterShareGroupOffsetsResponseTopic {
	i := slices.IndexFunc(list, func(x kmsg.AlterShareGroupOffsetsResponseTopic) bool { return x.Topic == t.Topic })
	if i < 0 {
		return append(list, t)
	}
	list[i].Partitions = append(list[i].Partitions, t.Partitions...)
	return list
}

// DeleteShareOffsets deletes the state of topics in a share group without members
// (GroupCoordinatorService.deleteShareGroupOffsets).
func (c *Coordinator) DeleteShareOffsets(req *kmsg.DeleteShareGroupOffsetsRequest, done func(*kmsg.DeleteShareGroupOffsetsResponse)) {
	resp := kmsg.NewPtrDeleteShareGroupOffsetsResponse()
	respond := func(r *requestError) {
		if r != nil {
			resp.Topics = nil
			resp.ErrorCode, resp.ErrorMessage = r.withText()
		}
		done(resp)
	}
	result := func(name string, id [16]byte, r *requestError) {
		t := kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: name, TopicID: id}
		if r != nil {
			t.ErrorCode, t.ErrorMessage = r.withText()
		}
		resp.Topics = append(resp.Topics, t)
	}
	g, r := asKind[*shareGroup](shareKind, req.GroupID, c.groups[req.GroupID])
	if r != nil || !g.empty() {
		respond(cmp.Or(r, errorFor(nonEmptyGroup)))
		return
	}
	var topics shareTopics
	for _, asked := range req.Topics {
		switch t, exists := c.env.Topic(asked.Topic); {
		case !g.hasPartitions: // Kafka has no result for any topic then
		case !exists:
			result(asked.Topic, [16]byte{}, errorFor(unknownTopic))
		case g.partitions.initialized.index(t.ID) >= 0:
			topics = topics.plus(g.partitions.initialized.get(t.ID))
		case g.partitions.deleting.index(t.ID) >= 0:
			topics = topics.plus(wholeTopic(t))
		default:
			result(asked.Topic, [16]byte{}, &requestError{unknownTopic, "There is no offset information to delete."})
		}
	}
	if len(topics) == 0 {
		c.whenCommitted(func(code int16) { respond(errorFor(code)) })
		return
	}
	c.deleteTopicState(g.id, topics, func(failed partitionErrors, code int16) {
		if code != 0 {
			respond(errorFor(code))
			return
		}
		for _, t := range topics {
			result(t.Name, t.ID, errorFor(failed.first(t)))
		}
		deleted := slices.DeleteFunc(topics, func(t ShareTopic) bool { return failed.first(t) != 0 })
		c.updatePartitions(g.id, func(s *sharePartitions) { s.deleting = s.deleting.withoutTopics(deleted) }, func(code int16) { respond(errorFor(code)) })
	})
}
