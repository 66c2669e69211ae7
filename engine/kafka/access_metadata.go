package kafka

import (
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
)

// The permissions for descriptions of the cluster and its topics. A client does not find out whether a
// topic exists that it may not describe.

// noOperations is the value of authorized operations that were not requested.
const noOperations = math.MinInt32

func guardMetadata(r *request) bool {
	req := r.body.(*kmsg.MetadataRequest)
	if !metadataTopicsValid(req) || hasTopicWithoutName(req) {
		return true
	}
	all := req.Topics == nil || req.Version == 0 && len(req.Topics) == 0
	byID := slices.ContainsFunc(req.Topics, func(t kmsg.MetadataRequestTopic) bool { return t.TopicID != [16]byte{} })
	hidden := r.hideRequestedTopics(req, byID)
	var uncreated []kmsg.MetadataRequestTopic
	if r.b.settings.bool("auto.create.topics.enable") && (req.Version < 4 || req.AllowAutoTopicCreation) && !byID && !r.permittedCluster(kmsg.ACLOperationCreate) {
		uncreated = denied(&req.Topics, func(t *kmsg.MetadataRequestTopic) bool {
			return r.b.image.Topic(*t.Topic) != nil || r.allowedTopic(kmsg.ACLOperationCreate, *t.Topic)
		})
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.MetadataResponse)
		if !all && len(req.Topics) == 0 { // version 0: an empty list requests all topics
			out.Topics = nil
		}
		if all {
			out.Topics = slices.DeleteFunc(out.Topics, func(t kmsg.MetadataResponseTopic) bool { return !r.seesTopic(*t.Topic) })
		}
		r.showOperations(&out.AuthorizedOperations)
		for i := range out.Topics {
			if t := &out.Topics[i]; t.Topic != nil && t.AuthorizedOperations != noOperations {
				t.AuthorizedOperations = r.authorizedOperations(kmsg.ACLResourceTypeTopic, *t.Topic)
			}
		}
		for i := range uncreated {
			out.Topics = append(out.Topics, missingTopic(uncreated[i].Topic, [16]byte{}, kerr.TopicAuthorizationFailed.Code))
		}
		for i := range hidden {
			t := missingTopic(hidden[i].Topic, hidden[i].TopicID, kerr.TopicAuthorizationFailed.Code)
			t.IsInternal = false
			out.Topics = append(out.Topics, t)
		}
	})
	return true
}

// hideRequestedTopics removes the topics that the client may not describe from a request, and returns them. It also
// removes repeated topics, and the names of a request with ids. The handler ignores these names only as long as the
// request has an id.
func (r *request) hideRequestedTopics(req *kmsg.MetadataRequest, byID bool) []kmsg.MetadataRequestTopic {
	type key struct {
		name string
		id   [16]byte
	}
	seen := map[key]bool{}
	denied(&req.Topics, func(t *kmsg.MetadataRequestTopic) bool {
		k := key{id: t.TopicID}
		if byID {
			t.Topic = nil
		} else {
			k.name = *t.Topic
		}
		repeated := seen[k]
		seen[k] = true
		return !repeated && byID == (t.TopicID != [16]byte{})
	})
	return denied(&req.Topics, func(t *kmsg.MetadataRequestTopic) bool {
		if !byID {
			return r.allowedTopic(kmsg.ACLOperationDescribe, *t.Topic)
		}
		name := r.b.topicName("", t.TopicID, true)
		return name == "" || r.allowedTopic(kmsg.ACLOperationDescribe, name)
	})
}

// showOperations replaces the operations for the cluster, which a response without an authorizer
// shows. Who may not describe the cluster gets none.
func (r *request) showOperations(bits *int32) {
	if *bits == noOperations {
		return
	}
	if *bits = 0; r.permittedCluster(kmsg.ACLOperationDescribe) {
		*bits = r.authorizedOperations(kmsg.ACLResourceTypeCluster, acl.Cluster)
	}
}

func guardDescribeCluster(r *request) bool {
	r.whenAnswered(func(resp kmsg.Response) {
		r.showOperations(&resp.(*kmsg.DescribeClusterResponse).ClusterAuthorizedOperations)
	})
	return true
}

func guardDescribeControllers(r *request) bool {
	return needsCluster(kmsg.ACLOperationAlter)(r) && guardDescribeCluster(r)
}

// guardDescribeTopicPartitions gives the handler only topics that the client may describe. A cursor at
// a hidden topic is replaced by the topics after it.
func guardDescribeTopicPartitions(r *request) bool {
	req := r.body.(*kmsg.DescribeTopicPartitionsRequest)
	if _, valid := r.b.describedTopics(req); !valid {
		return true
	}
	all := len(req.Topics) == 0
	if all {
		for _, t := range r.b.image.Topics() {
			topic := kmsg.NewDescribeTopicPartitionsRequestTopic()
			topic.Topic = t.Name
			req.Topics = append(req.Topics, topic)
		}
	}
	if c := req.Cursor; c != nil {
		req.Topics = slices.DeleteFunc(req.Topics, func(t kmsg.DescribeTopicPartitionsRequestTopic) bool { return t.Topic < c.Topic })
	}
	hidden := denied(&req.Topics, func(t *kmsg.DescribeTopicPartitionsRequestTopic) bool {
		if all {
			return r.seesTopic(t.Topic)
		}
		return r.allowedTopic(kmsg.ACLOperationDescribe, t.Topic)
	})
	slices.SortStableFunc(hidden, func(a, b kmsg.DescribeTopicPartitionsRequestTopic) int { return strings.Compare(a.Topic, b.Topic) })
	hidden = slices.CompactFunc(hidden, func(a, b kmsg.DescribeTopicPartitionsRequestTopic) bool { return a.Topic == b.Topic })
	if c := req.Cursor; c != nil && !slices.ContainsFunc(req.Topics, func(t kmsg.DescribeTopicPartitionsRequestTopic) bool { return t.Topic == c.Topic }) {
		req.Cursor = nil
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DescribeTopicPartitionsResponse)
		for i := range out.Topics {
			out.Topics[i].AuthorizedOperations = r.authorizedOperations(kmsg.ACLResourceTypeTopic, *out.Topics[i].Topic)
		}
		for i := range hidden {
			if all {
				break
			}
			t := kmsg.NewDescribeTopicPartitionsResponseTopic()
			t.ErrorCode, t.Topic = kerr.TopicAuthorizationFailed.Code, &hidden[i].Topic
			t.Partitions = []kmsg.DescribeTopicPartitionsResponseTopicPartition{}
			out.Topics = append(out.Topics, t)
		}
	})
	if len(req.Topics) == 0 { // the handler would describe all
		resp := req.ResponseKind().(*kmsg.DescribeTopicPartitionsResponse)
		resp.Topics = []kmsg.DescribeTopicPartitionsResponseTopic{}
		r.reply(resp)
		return false
	}
	return true
}

// guardFindCoordinator hides the coordinators of groups and transactional ids that the client may not
// describe.
func guardFindCoordinator(r *request) bool {
	req := r.body.(*kmsg.FindCoordinatorRequest)
	if req.CoordinatorType == shareCoordinator && req.Version >= 6 && !r.allowedCluster(kmsg.ACLOperationClusterAction) {
		return r.refuse(kerr.ClusterAuthorizationFailed)
	}
	allowed, refusal := func(string) bool { return true }, kerr.GroupAuthorizationFailed
	switch req.CoordinatorType {
	case 0:
		allowed = func(key string) bool { return r.allowedGroup(kmsg.ACLOperationDescribe, key) }
	case 1:
		allowed, refusal = func(key string) bool { return r.allowedTransaction(kmsg.ACLOperationDescribe, key) }, kerr.TransactionalIDAuthorizationFailed
	}
	if req.Version < 4 {
		return allowed(req.CoordinatorKey) || r.refuse(refusal)
	}
	asked := slices.Clone(req.CoordinatorKeys)
	refused := denied(&req.CoordinatorKeys, func(key *string) bool { return allowed(*key) })
	if len(refused) == 0 {
		return true
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.FindCoordinatorResponse)
		found := out.Coordinators
		out.Coordinators = nil
		for _, key := range asked {
			if len(found) > 0 && found[0].Key == key {
				out.Coordinators, found = append(out.Coordinators, found[0]), found[1:]
				continue
			}
			c := kmsg.NewFindCoordinatorResponseCoordinator()
			c.Key, c.NodeID, c.Port, c.ErrorCode, c.ErrorMessage = key, -1, -1, refusal.Code, kmsg.StringPtr("")
			out.Coordinators = append(out.Coordinators, c)
		}
	})
	return true
}
