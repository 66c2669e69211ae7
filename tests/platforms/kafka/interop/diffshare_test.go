package interop

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
)

// The requests of a groupScript for a share group.

func (g *groupScript) shareHeartbeat(member string) *step {
	req := &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: g.name("g"), MemberID: member, RackID: oneOf(g, nil, nil, new("r"))}
	epoch, topics, full := g.epoch(member), []string{g.name("aaab"), g.name("az")}, g.IntN(4) == 0
	return &step{req: req, bind: func(s *side) {
		if req.MemberEpoch, req.SubscribedTopicNames = epoch(s), nil; full || req.MemberEpoch == 0 {
			req.SubscribedTopicNames = topics
		}
	}, answered: func(s *side, resp kmsg.Response) {
		if r := resp.(*kmsg.ShareGroupHeartbeatResponse); r.ErrorCode == 0 {
			g.told[toldKey{s, member}] = told{epoch: max(r.MemberEpoch, 0)}
			if r.MemberEpoch > 0 && slices.Contains(req.SubscribedTopicNames, "a-"+g.ns) && s.topicID("a-"+g.ns) != [16]byte{} {
				s.awaitSharePartitions(req.GroupID, 2)
			}
		}
	}}
}

// awaitSharePartitions waits until a topic of a share group has n initialized partitions.
func (l *link) awaitSharePartitions(group string, n int) {
	poll(func() bool {
		r, ok := l.ask(&kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: group}}}).(*kmsg.DescribeShareGroupOffsetsResponse)
		return !ok || len(r.Groups[0].Topics) > 0 && len(r.Groups[0].Topics[0].Partitions) >= n
	})
}

func (g *groupScript) shareAdmin() *step {
	switch g.IntN(6) {
	case 0:
		return g.shareSession(g.name("m"))
	case 1, 2:
		return g.shareState()
	}
	group, topic := g.name("g"), g.name("aaaz")
	named := []kmsg.DescribeShareGroupOffsetsRequestGroupTopic{{Topic: topic, Partitions: []int32{0, oneOf[int32](g, 1, 2)}}}
	return &step{req: oneOf[kmsg.Request](g,
		&kmsg.ShareGroupDescribeRequest{Version: 1, GroupIDs: []string{group}, IncludeAuthorizedOperations: true},
		&kmsg.DescribeShareGroupOffsetsRequest{Version: 1, Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{GroupID: group, Topics: oneOf(g, nil, named)}}},
		&kmsg.DeleteShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: topic}}},
		&kmsg.AlterShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{
			{Topic: topic, Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{Partition: g.Int32N(3), StartOffset: g.Int64N(3) - 1}}},
		}},
	)}
}

// records lets the group begin at the first record, and writes two batches to partition 0 of topic a.
func (g *groupScript) records() []*step {
	steps := []*step{{control: true, req: &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: g.name("g"), Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "share.auto.offset.reset", Value: new("earliest")}, {Name: "share.delivery.count.limit", Value: new(oneOf(g, "2", "5"))},
		},
	}}}}}
	known := requests.NewKnown(nil, nil)
	for range 2 {
		steps = append(steps, &step{req: &kmsg.ProduceRequest{Version: 12, Acks: -1, TimeoutMillis: 60_000, Topics: []kmsg.ProduceRequestTopic{
			{Topic: g.name("a"), Partitions: []kmsg.ProduceRequestTopicPartition{{Records: known.Batch(1+g.IntN(4), false)}}},
		}}})
	}
	return append(steps, g.shareHeartbeat(g.name("m")))
}

// shareConsumer returns a request of a member that mostly consumes.
func (g *groupScript) shareConsumer(member string) *step {
	if g.IntN(6) == 0 {
		return g.shareHeartbeat(member)
	}
	return g.shareSession(member)
}

// shareSession is the session of a member on one side.
type shareSession struct {
	epoch       int32 // of the next request
	first, last int64 // the range that it has acquired last
}

// shareSession opens, continues or closes a share session on topic a. TestSharePartitionsAnswerAsKafkas has longer
// sessions, with more records.
func (g *groupScript) shareSession(member string) *step {
	group, version, partition := g.name("g"), oneOf[int16](g, 1, 2), oneOf[int32](g, 0, 0, 0, 0, 0, 0, 1, 2)
	wrongEpoch, wholeRange, ackType := g.IntN(16), g.IntN(2) == 0, oneOf[int8](g, 0, 1, 1, 2, 2, 2, 3, 4)
	renews := version == 2 && ackType == 4
	next := func(s *side) (epoch int32, first, last int64) {
		has := g.sessions[toldKey{s, member}]
		if !wholeRange {
			has.last = has.first
		}
		return [...]int32{0, -1, has.epoch + 1, has.epoch}[min(wrongEpoch, 3)], has.first, has.last
	}
	advance := func(s *side, code int16, epoch int32, acquired []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord) {
		has := g.sessions[toldKey{s, member}]
		if code == 0 {
			has.epoch = epoch + 1
		}
		for _, a := range acquired {
			has.first, has.last = a.FirstOffset, a.LastOffset
		}
		g.sessions[toldKey{s, member}] = has
	}
	if g.IntN(5) < 2 {
		req := &kmsg.ShareAcknowledgeRequest{Version: version, GroupID: &group, MemberID: &member, IsRenewAck: renews}
		return &step{req: req, bind: func(s *side) {
			ack := kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{AcknowledgeTypes: []int8{ackType}}
			req.ShareSessionEpoch, ack.FirstOffset, ack.LastOffset = next(s)
			req.Topics = []kmsg.ShareAcknowledgeRequestTopic{{TopicID: s.topicID("a-" + g.ns), Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{
				{Partition: partition, AcknowledgementBatches: []kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{ack}},
			}}}
		}, answered: func(s *side, resp kmsg.Response) {
			advance(s, resp.(*kmsg.ShareAcknowledgeResponse).ErrorCode, req.ShareSessionEpoch, nil)
		}}
	}
	// A leader loads partitions and stores acknowledgements while a fetch waits, in any order. The fetch asks for more bytes
	// than the topic has, so that all this has ended before the response.
	req := &kmsg.ShareFetchRequest{
		Version: version, GroupID: &group, MemberID: &member, MaxWaitMillis: 3000, MinBytes: 1000, MaxBytes: 1000,
		MaxRecords: 1 + g.Int32N(4), BatchSize: 1 + g.Int32N(4), ShareAcquireMode: int8(g.IntN(int(version))),
	}
	acknowledges := g.IntN(3) == 0
	return &step{req: req, bind: func(s *side) {
		p, ack := kmsg.ShareFetchRequestTopicPartition{Partition: partition}, kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{AcknowledgeTypes: []int8{ackType}}
		if req.ShareSessionEpoch, ack.FirstOffset, ack.LastOffset = next(s); acknowledges && req.ShareSessionEpoch != 0 {
			p.AcknowledgementBatches = append(p.AcknowledgementBatches, ack)
		}
		req.Topics = []kmsg.ShareFetchRequestTopic{{TopicID: s.topicID("a-" + g.ns), Partitions: []kmsg.ShareFetchRequestTopicPartition{p}}}
	}, answered: func(s *side, resp kmsg.Response) {
		r := resp.(*kmsg.ShareFetchResponse)
		var acquired []kmsg.ShareFetchResponseTopicPartitionAcquiredRecord
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				acquired = append(acquired, p.AcquiredRecords...)
			}
		}
		advance(s, r.ErrorCode, req.ShareSessionEpoch, acquired)
	}}
}

// shareState returns a request of a leader or a group coordinator to the share coordinator. Its group has no members, so
// no other request uses the state. The state is initialized first, as a rule.
func (g *groupScript) shareState() *step {
	group, epoch, leaderEpoch, start := g.name("k"), oneOf[int32](g, 0, 1, 1), oneOf[int32](g, 0, 1, 1), g.Int64N(4)-1
	var req kmsg.Request
	var id *[16]byte
	kind := g.IntN(8)
	if !g.hasState && g.IntN(8) > 0 {
		kind, g.hasState = 0, true
	}
	switch kind {
	case 0:
		r := &kmsg.InitializeShareGroupStateRequest{GroupID: group, Topics: []kmsg.InitializeShareGroupStateRequestTopic{
			{Partitions: []kmsg.InitializeShareGroupStateRequestTopicPartition{{StateEpoch: epoch, StartOffset: start}}},
		}}
		req, id = r, &r.Topics[0].TopicID
	case 1:
		r := &kmsg.DeleteShareGroupStateRequest{GroupID: group, Topics: []kmsg.DeleteShareGroupStateRequestTopic{
			{Partitions: make([]kmsg.DeleteShareGroupStateRequestTopicPartition, 1)},
		}}
		req, id = r, &r.Topics[0].TopicID
	case 2:
		r := &kmsg.ReadShareGroupStateSummaryRequest{Version: oneOf[int16](g, 0, 1), GroupID: group, Topics: []kmsg.ReadShareGroupStateSummaryRequestTopic{
			{Partitions: []kmsg.ReadShareGroupStateSummaryRequestTopicPartition{{LeaderEpoch: leaderEpoch}}},
		}}
		req, id = r, &r.Topics[0].TopicID
	case 3, 4:
		r := &kmsg.ReadShareGroupStateRequest{GroupID: group, Topics: []kmsg.ReadShareGroupStateRequestTopic{
			{Partitions: []kmsg.ReadShareGroupStateRequestTopicPartition{{LeaderEpoch: leaderEpoch}}},
		}}
		req, id = r, &r.Topics[0].TopicID
	default:
		batch := kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch{FirstOffset: g.Int64N(4), DeliveryState: oneOf[int8](g, 0, 2, 4), DeliveryCount: oneOf[int16](g, 1, 2)}
		batch.LastOffset = batch.FirstOffset + g.Int64N(3)
		r := &kmsg.WriteShareGroupStateRequest{Version: oneOf[int16](g, 0, 1), GroupID: group, Topics: []kmsg.WriteShareGroupStateRequestTopic{
			{Partitions: []kmsg.WriteShareGroupStateRequestTopicPartition{{
				StateEpoch: epoch, LeaderEpoch: leaderEpoch, StartOffset: start, DeliveryCompleteCount: g.Int32N(3),
				StateBatches: []kmsg.WriteShareGroupStateRequestTopicPartitionStateBatch{batch},
			}}},
		}}
		req, id = r, &r.Topics[0].TopicID
	}
	return &step{req: req, bind: func(s *side) { *id = s.topicID("a-" + g.ns) }}
}
