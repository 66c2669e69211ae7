package workload

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
)

// groupThemes have the requests of share groups and streams groups.
var groupThemes = []requests.Theme{
	{Weight: 14, First: []kmsg.Key{kmsg.CreateTopics, kmsg.ShareGroupHeartbeat, kmsg.ShareFetch}, Then: []kmsg.Key{
		kmsg.ShareGroupHeartbeat, kmsg.ShareGroupHeartbeat, kmsg.Produce, kmsg.Produce, kmsg.ShareFetch, kmsg.ShareFetch, kmsg.ShareFetch, kmsg.ShareAcknowledge,
		kmsg.ShareAcknowledge, kmsg.ShareGroupDescribe, kmsg.DescribeShareGroupOffsets, kmsg.AlterShareGroupOffsets, kmsg.DeleteShareGroupOffsets, kmsg.DeleteGroups,
	}},
	{Weight: 8, First: []kmsg.Key{kmsg.CreateTopics, kmsg.StreamsGroupHeartbeat}, Then: []kmsg.Key{
		kmsg.StreamsGroupHeartbeat, kmsg.StreamsGroupHeartbeat, kmsg.StreamsGroupHeartbeat, kmsg.StreamsGroupDescribe, kmsg.OffsetCommit, kmsg.OffsetFetch,
		kmsg.ListGroups, kmsg.DeleteGroups, kmsg.CreatePartitions, kmsg.StreamsGroupTopologyDescriptionUpdate, kmsg.UnregisterController,
	}},
}

// queueState is what a requester knows of its share session and of its tasks.
type queueState struct {
	epoch    int32 // of the next request in the session; 0 without one
	acquired []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord
	tasks    []kmsg.TaskIDs
}

// sessionNode returns the broker for the share session. It has partition 0 of the first topic.
func (w *requester) sessionNode() int32 {
	if leader, _, led := w.a.Cluster().Leader(w.name("a"), 0); led {
		return leader
	}
	return w.node
}

// confineGroups sets the fields that depend on earlier responses. The groups have ids of their own in most requests, because
// a group keeps its type.
func (w *requester) confineGroups(req kmsg.Request) {
	if key := kmsg.Key(req.Key()); requesterSends(key) || w.reads && w.rng.Chance(1, 2) {
		return
	}
	share, streams, member := w.name("sssssg"), w.name("tttttg"), w.name("mmmn")
	epoch := pick(w.rng, []int32{0, w.known.MemberEpoch, w.known.MemberEpoch, w.known.MemberEpoch, -1})
	switch req := req.(type) {
	case *kmsg.ShareGroupHeartbeatRequest:
		req.GroupID, req.MemberID, req.MemberEpoch = share, member, epoch
	case *kmsg.ShareFetchRequest:
		req.GroupID, req.MemberID, req.ShareSessionEpoch, req.IsRenewAck = &share, &member, w.queue.epoch, false
		req.MaxRecords, req.BatchSize, req.ShareAcquireMode = pick(w.rng, []int32{1, 3, 500}), pick(w.rng, []int32{1, 500}), int8(w.rng.Pick(2))
		req.Topics = []kmsg.ShareFetchRequestTopic{{TopicID: w.topicID(w.name("a")), Partitions: []kmsg.ShareFetchRequestTopicPartition{{}}}}
	case *kmsg.ShareAcknowledgeRequest:
		req.GroupID, req.MemberID, req.ShareSessionEpoch = &share, &member, pick(w.rng, []int32{w.queue.epoch, w.queue.epoch, w.queue.epoch, -1})
		req.Topics = []kmsg.ShareAcknowledgeRequestTopic{{TopicID: w.topicID(w.name("a")), Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{w.acknowledgements(req)}}}
	case *kmsg.ShareGroupDescribeRequest:
		req.GroupIDs = []string{share}
	case *kmsg.DescribeShareGroupOffsetsRequest:
		for i := range req.Groups {
			req.Groups[i].GroupID = share
		}
	case *kmsg.AlterShareGroupOffsetsRequest:
		req.GroupID = share
	case *kmsg.DeleteShareGroupOffsetsRequest:
		req.GroupID = share
	case *kmsg.StreamsGroupDescribeRequest:
		req.Groups = []string{streams}
	case *kmsg.StreamsGroupHeartbeatRequest:
		*req = kmsg.StreamsGroupHeartbeatRequest{
			Version: req.Version, Group: streams, MemberID: member, MemberEpoch: epoch, RebalanceTimeoutMillis: 2000, ProcessID: &member,
			ActiveTasks: []kmsg.TaskIDs{}, StandbyTasks: []kmsg.TaskIDs{}, WarmupTasks: []kmsg.TaskIDs{},
		}
		if epoch == 0 { // without internal topics, which the checkers would not know
			req.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
				{SubtopologyID: "0", SourceTopics: []string{w.name("a")}},
			}}
		} else if w.rng.Chance(2, 3) {
			req.ActiveTasks = append(req.ActiveTasks, w.queue.tasks...)
		}
	case *kmsg.UnregisterControllerRequest:
		req.ControllerID = noNode
	}
}

// acknowledgements acknowledges the records of the last fetch that has acquired any.
func (w *requester) acknowledgements(req *kmsg.ShareAcknowledgeRequest) (p kmsg.ShareAcknowledgeRequestTopicPartition) {
	types := []int8{1, 1, 2, 3}
	if req.IsRenewAck && req.Version >= 2 {
		types = append(types, 4)
	}
	for _, r := range w.queue.acquired {
		p.AcknowledgementBatches = append(p.AcknowledgementBatches, kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{
			FirstOffset: r.FirstOffset, LastOffset: r.LastOffset, AcknowledgeTypes: []int8{pick(w.rng, types)},
		})
	}
	return p
}

func (w *requester) learnGroups(resp kmsg.Response) {
	session := func(code int16) {
		if w.queue.epoch++; code != 0 {
			w.queue.epoch = 0
		}
	}
	switch resp := resp.(type) {
	case *kmsg.ShareGroupHeartbeatResponse:
		w.known.MemberEpoch = max(resp.MemberEpoch, 0)
	case *kmsg.StreamsGroupHeartbeatResponse:
		if w.known.MemberEpoch = max(resp.MemberEpoch, 0); resp.ActiveTasks != nil {
			w.queue.tasks = resp.ActiveTasks
		}
	case *kmsg.ShareAcknowledgeResponse:
		session(resp.ErrorCode)
	case *kmsg.ShareFetchResponse:
		session(resp.ErrorCode)
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if len(p.AcquiredRecords) > 0 {
					w.queue.acquired = p.AcquiredRecords
				}
			}
		}
	}
}
