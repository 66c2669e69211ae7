package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group"
	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/internal/share/state"
	"trial/internal/kafka/wire"
)

// The requests of share groups (KIP-932) to their group coordinator.

func (b *Broker) hasShareGroups() bool { return b.image.Feature(shareFeature) > 0 }

// InitializeShareState implements group.Env.
func (e groupEnv) InitializeShareState(id string, p assign.Partition, epoch int32, start int64, done func(int16, string)) {
	e.b.shareState().Initialize(state.Key{Group: id, Topic: p.Topic, Partition: p.Index}, epoch, start, func(r state.Result) { done(r.Code, r.Message) })
}

// DeleteShareState implements group.Env.
func (e groupEnv) DeleteShareState(id string, p assign.Partition, done func(int16, string)) {
	e.b.shareState().Delete(state.Key{Group: id, Topic: p.Topic, Partition: p.Index}, func(r state.Result) { done(r.Code, r.Message) })
}

func handleShareGroupHeartbeat(r *request) {
	req := r.body.(*kmsg.ShareGroupHeartbeatRequest)
	if resp := group.InvalidShareHeartbeat(req); resp != nil {
		r.Respond(resp)
	} else if g := r.groupOrRefuse(req.GroupID); g != nil {
		g.ShareHeartbeat(req, r.client(), responder[*kmsg.ShareGroupHeartbeatResponse](r))
	}
}

func handleShareGroupDescribe(r *request) {
	req := r.body.(*kmsg.ShareGroupDescribeRequest)
	r.Respond(&kmsg.ShareGroupDescribeResponse{Groups: shareDescriptions.describe(r, req.GroupIDs, req.IncludeAuthorizedOperations)})
}

var shareDescriptions = descriptions[kmsg.ShareGroupDescribeResponseGroup]{
	of: (*group.Coordinator).ShareDescribe, blank: kmsg.NewShareGroupDescribeResponseGroup, hidden: hiddenAssignment,
	fields: func(g *kmsg.ShareGroupDescribeResponseGroup) descriptionFields {
		return descriptionFields{&g.GroupID, &g.ErrorCode, &g.ErrorMessage, &g.AuthorizedOperations}
	},
	topics: func(g *kmsg.ShareGroupDescribeResponseGroup) (names []string) {
		for _, m := range g.Members {
			for _, t := range m.Assignment.TopicPartitions {
				names = append(names, t.Topic)
			}
		}
		return names
	},
}

func handleAlterShareGroupOffsets(r *request) {
	req := r.body.(*kmsg.AlterShareGroupOffsetsRequest)
	if g := r.groupOrRefuse(req.GroupID); g != nil {
		g.AlterShareOffsets(req, responder[*kmsg.AlterShareGroupOffsetsResponse](r))
	}
}

func handleDeleteShareGroupOffsets(r *request) {
	req := r.body.(*kmsg.DeleteShareGroupOffsetsRequest)
	if g := r.groupOrRefuse(req.GroupID); g != nil {
		g.DeleteShareOffsets(req, responder[*kmsg.DeleteShareGroupOffsetsResponse](r))
	}
}

// handleDescribeShareGroupOffsets needs the group coordinator only for the list of all partitions. Any broker answers for
// named ones (GroupCoordinatorService.describeShareGroupOffsets).
func handleDescribeShareGroupOffsets(r *request) {
	req := r.body.(*kmsg.DescribeShareGroupOffsetsRequest)
	resp := &kmsg.DescribeShareGroupOffsetsResponse{Groups: make([]kmsg.DescribeShareGroupOffsetsResponseGroup, len(req.Groups))}
	all := newPending(func() { r.Respond(resp) })
	for i, asked := range req.Groups {
		out := &resp.Groups[i]
		out.GroupID = asked.GroupID
		switch g, code := r.b.groupOf(asked.GroupID); {
		case !r.allowedGroup(kmsg.ACLOperationDescribe, asked.GroupID):
			out.ErrorCode = kerr.GroupAuthorizationFailed.Code
		case r.namesNoSharePartition(&asked):
			out.ErrorCode, out.ErrorMessage = kerr.UnknownServerError.Code, authorizationText(kerr.UnknownServerError)
		case asked.Topics != nil:
			for _, t := range asked.Topics {
				out.Topics = append(out.Topics, r.describeShareTopic(asked.GroupID, t.Topic, t.Partitions, all))
			}
		case code != 0:
			out.ErrorCode, out.ErrorMessage = code, new(wire.ErrorText(code))
		default:
			for _, t := range g.SharePartitions(asked.GroupID) {
				if topic := r.b.image.TopicByID(t.ID); topic != nil && r.seesTopic(topic.Name) {
					out.Topics = append(out.Topics, r.describeShareTopic(asked.GroupID, topic.Name, t.Partitions, all))
				}
			}
		}
	}
	all.done()
}

// namesNoSharePartition reports whether a request has an existing topic without a group or a valid partition. Kafka then
// fails with an exception (DefaultStatePersister.validate).
func (r *request) namesNoSharePartition(g *kmsg.DescribeShareGroupOffsetsRequestGroup) bool {
	return slices.ContainsFunc(g.Topics, func(t kmsg.DescribeShareGroupOffsetsRequestGroupTopic) bool {
		return r.b.image.Topic(t.Topic) != nil && r.seesTopic(t.Topic) && (g.GroupID == "" || len(t.Partitions) == 0 || slices.Min(t.Partitions) < 0)
	})
}

// describeShareTopic returns a topic of the response. Its partitions are complete when all is done.
func (r *request) describeShareTopic(id, name string, partitions []int32, all *pending) kmsg.DescribeShareGroupOffsetsResponseGroupTopic {
	out := kmsg.DescribeShareGroupOffsetsResponseGroupTopic{Topic: name, Partitions: make([]kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition, len(partitions))}
	t, allowed := r.b.image.Topic(name), r.allowedTopic(kmsg.ACLOperationDescribe, name)
	if allowed && t != nil {
		out.TopicID = t.ID
	}
	for i, index := range partitions {
		p := &out.Partitions[i]
		p.Partition, p.StartOffset, p.Lag = index, state.Unset, state.Unset
		if !allowed {
			p.ErrorCode, p.ErrorMessage = kerr.TopicAuthorizationFailed.Code, authorizationText(kerr.TopicAuthorizationFailed)
		} else if t != nil {
			all.add()
			r.b.describeSharePartition(state.Key{Group: id, Topic: t.ID, Partition: index}, p, all.done)
		}
	}
	return out
}

// describeSharePartition sets the start offset and the lag. As in Kafka, a partition whose state cannot be read looks like
// one without state.
func (b *Broker) describeSharePartition(k state.Key, p *kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition, done func()) {
	b.shareState().Summary(k, func(s state.Result) {
		if s.Code != 0 {
			done()
			return
		}
		b.shareLag(k, s, func(lag int64, code int16) {
			if code != 0 {
				p.StartOffset, p.ErrorCode, p.ErrorMessage = 0, code, new(wire.ErrorText(code))
			} else {
				p.StartOffset, p.LeaderEpoch, p.Lag = s.StartOffset, s.LeaderEpoch, lag
			}
			done()
		})
	})
}
