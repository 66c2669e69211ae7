package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group"
)

// The permissions for the members and the offsets of share groups.

// guardShareGroupHeartbeat leaves an invalid member id to the handler, which rejects it whatever the topics are.
func guardShareGroupHeartbeat(r *request) bool {
	req := r.body.(*kmsg.ShareGroupHeartbeatRequest)
	if !r.allowedGroup(kmsg.ACLOperationRead, req.GroupID) {
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	return !group.ValidShareMemberID(req.MemberID) || r.describesAll(req.SubscribedTopicNames) || r.refuse(kerr.TopicAuthorizationFailed)
}

func guardAlterShareGroupOffsets(r *request) bool {
	req := r.body.(*kmsg.AlterShareGroupOffsetsRequest)
	if !r.allowedGroup(kmsg.ACLOperationRead, req.GroupID) {
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	var refused []kmsg.AlterShareGroupOffsetsResponseTopic
	for _, asked := range denied(&req.Topics, func(t *kmsg.AlterShareGroupOffsetsRequestTopic) bool {
		return r.allowedTopic(kmsg.ACLOperationRead, t.Topic)
	}) {
		t := kmsg.AlterShareGroupOffsetsResponseTopic{Topic: asked.Topic}
		if known := r.b.image.Topic(t.Topic); known != nil { // Kafka shows the id whoever asks
			t.TopicID = known.ID
		}
		for _, p := range asked.Partitions {
			t.Partitions = append(t.Partitions, kmsg.AlterShareGroupOffsetsResponseTopicPartition{
				Partition: p.Partition, ErrorCode: kerr.TopicAuthorizationFailed.Code, ErrorMessage: authorizationText(kerr.TopicAuthorizationFailed),
			})
		}
		if len(t.Partitions) > 0 {
			refused = group.WithAlteredTopic(refused, t)
		}
	}
	r.whenAnswered(func(resp kmsg.Response) {
		if out := resp.(*kmsg.AlterShareGroupOffsetsResponse); out.ErrorCode == 0 {
			out.Topics = append(refused, out.Topics...)
		}
	})
	return true
}

func guardDeleteShareGroupOffsets(r *request) bool {
	req := r.body.(*kmsg.DeleteShareGroupOffsetsRequest)
	if !r.allowedGroup(kmsg.ACLOperationDelete, req.GroupID) {
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	var refused []kmsg.DeleteShareGroupOffsetsResponseTopic
	for _, t := range denied(&req.Topics, func(t *kmsg.DeleteShareGroupOffsetsRequestTopic) bool {
		return r.allowedTopic(kmsg.ACLOperationRead, t.Topic)
	}) {
		refused = append(refused, kmsg.DeleteShareGroupOffsetsResponseTopic{
			Topic: t.Topic, ErrorCode: kerr.TopicAuthorizationFailed.Code, ErrorMessage: authorizationText(kerr.TopicAuthorizationFailed),
		})
	}
	r.whenAnswered(func(resp kmsg.Response) {
		if out := resp.(*kmsg.DeleteShareGroupOffsetsResponse); out.ErrorCode == 0 {
			out.Topics = append(refused, out.Topics...)
		}
	})
	return true
}
