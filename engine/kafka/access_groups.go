package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group"
)

// The permissions for groups and their offsets.

// readsGroup is the guard of the requests of a group's members.
func readsGroup(name func(kmsg.Request) string) guard {
	return func(r *request) bool {
		return r.allowedGroup(kmsg.ACLOperationRead, name(r.body)) || r.refuse(kerr.GroupAuthorizationFailed)
	}
}

// guardSyncGroup leaves a request without its protocol to the handler, which rejects it whoever asks.
func guardSyncGroup(r *request) bool {
	req := r.body.(*kmsg.SyncGroupRequest)
	return group.InvalidSync(req) == kerr.InconsistentGroupProtocol.Code ||
		r.allowedGroup(kmsg.ACLOperationRead, req.Group) || r.refuse(kerr.GroupAuthorizationFailed)
}

func guardOffsetCommit(r *request) bool {
	req := r.body.(*kmsg.OffsetCommitRequest)
	if !r.allowedGroup(kmsg.ACLOperationRead, req.Group) {
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	byID := req.Version >= 10
	refused := denied(&req.Topics, func(t *kmsg.OffsetCommitRequestTopic) bool {
		name := r.b.topicName(t.Topic, t.TopicID, byID)
		return name == "" && byID || r.allowedTopic(kmsg.ACLOperationRead, name)
	})
	if len(refused) == 0 {
		return true
	}
	answer := func(resp kmsg.Response) {
		out := resp.(*kmsg.OffsetCommitResponse)
		errs := topicsDenied[*kmsg.OffsetCommitResponse](&kmsg.OffsetCommitRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	}
	r.whenAnswered(answer)
	if len(req.Topics) == 0 {
		r.Respond(req.ResponseKind())
		return false
	}
	return true
}

// guardOffsetFetch removes groups and topics that the client may not describe. The response has the
// groups in the order of the request.
func guardOffsetFetch(r *request) bool {
	req := r.body.(*kmsg.OffsetFetchRequest)
	if req.Version < 8 {
		return r.guardOldOffsetFetch(req)
	}
	asked := slices.Clone(req.Groups)
	denied(&req.Groups, func(g *kmsg.OffsetFetchRequestGroup) bool { return r.allowedGroup(kmsg.ACLOperationDescribe, g.Group) })
	hidden := make([][]kmsg.OffsetFetchRequestGroupTopic, len(req.Groups))
	for i := range req.Groups {
		hidden[i] = denied(&req.Groups[i].Topics, func(t *kmsg.OffsetFetchRequestGroupTopic) bool {
			name := r.b.topicName(t.Topic, t.TopicID, req.Version >= 10)
			return name == "" && req.Version >= 10 || r.allowedTopic(kmsg.ACLOperationDescribe, name)
		})
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.OffsetFetchResponse)
		got := out.Groups
		out.Groups = nil
		for i, k := 0, 0; i < len(asked); i++ {
			if k < len(got) && got[k].Group == asked[i].Group {
				if got[k].ErrorCode == 0 {
					r.hideTopics(&got[k], hidden[k], req.Version)
				}
				out.Groups = append(out.Groups, got[k])
				k++
				continue
			}
			g := kmsg.NewOffsetFetchResponseGroup()
			g.Group, g.ErrorCode, g.Topics = asked[i].Group, kerr.GroupAuthorizationFailed.Code, []kmsg.OffsetFetchResponseGroupTopic{}
			out.Groups = append(out.Groups, g)
		}
	})
	return true
}

// hideTopics removes the topics that the client may not describe, and adds the errors of those that
// it named.
func (r *request) hideTopics(g *kmsg.OffsetFetchResponseGroup, named []kmsg.OffsetFetchRequestGroupTopic, version int16) {
	g.Topics = slices.DeleteFunc(g.Topics, func(t kmsg.OffsetFetchResponseGroupTopic) bool {
		name := r.b.topicName(t.Topic, t.TopicID, version >= 10)
		return name != "" && !r.seesTopic(name)
	})
	for i := range named {
		t := kmsg.NewOffsetFetchResponseGroupTopic()
		t.Topic, t.TopicID = named[i].Topic, named[i].TopicID
		for _, id := range named[i].Partitions {
			p := kmsg.NewOffsetFetchResponseGroupTopicPartition()
			p.Partition, p.Offset, p.ErrorCode, p.Metadata = id, -1, kerr.TopicAuthorizationFailed.Code, new(string)
			t.Partitions = append(t.Partitions, p)
		}
		g.Topics = append(g.Topics, t)
	}
}

// guardOldOffsetFetch does the same for requests with one group.
func (r *request) guardOldOffsetFetch(req *kmsg.OffsetFetchRequest) bool {
	if !r.allowedGroup(kmsg.ACLOperationDescribe, req.Group) {
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	refused := denied(&req.Topics, func(t *kmsg.OffsetFetchRequestTopic) bool { return r.allowedTopic(kmsg.ACLOperationDescribe, t.Topic) })
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.OffsetFetchResponse)
		if out.ErrorCode != 0 {
			return
		}
		out.Topics = slices.DeleteFunc(out.Topics, func(t kmsg.OffsetFetchResponseTopic) bool { return !r.seesTopic(t.Topic) })
		errs := topicsDenied[*kmsg.OffsetFetchResponse](&kmsg.OffsetFetchRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	})
	return true
}

func guardOffsetDelete(r *request) bool {
	req := r.body.(*kmsg.OffsetDeleteRequest)
	if !r.allowedGroup(kmsg.ACLOperationDelete, req.Group) {
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	refused := denied(&req.Topics, func(t *kmsg.OffsetDeleteRequestTopic) bool { return r.allowedTopic(kmsg.ACLOperationRead, t.Topic) })
	if len(refused) == 0 {
		return true
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.OffsetDeleteResponse)
		if out.ErrorCode != 0 {
			return
		}
		errs := topicsDenied[*kmsg.OffsetDeleteResponse](&kmsg.OffsetDeleteRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	})
	return true
}

func guardDescribeGroups(r *request) bool {
	req := r.body.(*kmsg.DescribeGroupsRequest)
	refused := denied(&req.Groups, func(id *string) bool { return r.allowedGroup(kmsg.ACLOperationDescribe, *id) })
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DescribeGroupsResponse)
		for i := range out.Groups {
			if g := &out.Groups[i]; req.IncludeAuthorizedOperations && g.ErrorCode == 0 {
				g.AuthorizedOperations = r.authorizedOperations(kmsg.ACLResourceTypeGroup, g.Group)
			}
		}
		var first []kmsg.DescribeGroupsResponseGroup
		for _, id := range refused {
			g := kmsg.NewDescribeGroupsResponseGroup()
			g.Group, g.ErrorCode, g.Members = id, kerr.GroupAuthorizationFailed.Code, []kmsg.DescribeGroupsResponseGroupMember{}
			first = append(first, g)
		}
		out.Groups = append(first, out.Groups...)
	})
	return true
}

func guardListGroups(r *request) bool {
	if r.permittedCluster(kmsg.ACLOperationDescribe) {
		return true
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.ListGroupsResponse)
		out.Groups = slices.DeleteFunc(out.Groups, func(g kmsg.ListGroupsResponseGroup) bool {
			return !r.permitted(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeGroup, g.Group)
		})
	})
	return true
}

func guardDeleteGroups(r *request) bool {
	req := r.body.(*kmsg.DeleteGroupsRequest)
	refused := denied(&req.Groups, func(id *string) bool { return r.allowedGroup(kmsg.ACLOperationDelete, *id) })
	slices.Sort(refused)
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DeleteGroupsResponse)
		for _, id := range slices.Compact(refused) {
			g := kmsg.NewDeleteGroupsResponseGroup()
			g.Group, g.ErrorCode = id, kerr.GroupAuthorizationFailed.Code
			out.Groups = append(out.Groups, g)
		}
	})
	return true
}

func guardConsumerGroupHeartbeat(r *request) bool {
	req := r.body.(*kmsg.ConsumerGroupHeartbeatRequest)
	if !r.allowedGroup(kmsg.ACLOperationRead, req.Group) {
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	return r.describesAll(req.SubscribedTopicNames) || r.refuse(kerr.TopicAuthorizationFailed)
}

func (r *request) describesAll(topics []string) bool {
	return !slices.ContainsFunc(topics, func(t string) bool { return !r.allowedTopic(kmsg.ACLOperationDescribe, t) })
}
