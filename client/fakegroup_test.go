package client_test

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// fakeGroup is a coordinator that computes the assignment (KIP-848), with responses set by the
// test.
type fakeGroup struct {
	replies []heartbeatReply // responses to heartbeats, in order; after them it repeats the last epoch
	last    int32            // the last epoch
	log     []string         // log of requests and of calls to the program
	open    bool             // a transaction may change the offsets
	code    int16            // error code of the first partition of commits
	fakeClassic
}

// heartbeatReply is a heartbeat response.
type heartbeatReply struct {
	epoch int32
	code  int16
	parts []int32 // of topic t; nil: no assignment
	topic byte    // number of another topic id, 0: that of t
}

func (f *fakeGroup) respond(c *cluster, req kmsg.Request) kmsg.Response {
	switch req := req.(type) {
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return f.heartbeat(c, req)
	case *kmsg.OffsetCommitRequest:
		resp := kmsg.NewPtrOffsetCommitResponse()
		t := kmsg.NewOffsetCommitResponseTopic()
		t.Topic, t.Partitions = req.Topics[0].Topic, []kmsg.OffsetCommitResponseTopicPartition{{Partition: req.Topics[0].Partitions[0].Partition, ErrorCode: f.code}}
		for _, p := range req.Topics[0].Partitions[1:] {
			t.Partitions = append(t.Partitions, kmsg.OffsetCommitResponseTopicPartition{Partition: p.Partition})
		}
		resp.Topics = append(resp.Topics, t)
		return resp
	case *kmsg.OffsetFetchRequest:
		g := &req.Groups[0]
		f.log = append(f.log, fmt.Sprintf("offsets of %v in epoch %d", g.Topics[0].Partitions, g.MemberEpoch))
		resp := kmsg.NewPtrOffsetFetchResponse()
		out := kmsg.NewOffsetFetchResponseGroup()
		to := kmsg.NewOffsetFetchResponseGroupTopic()
		to.Topic = g.Topics[0].Topic
		for _, p := range g.Topics[0].Partitions {
			a := kmsg.NewOffsetFetchResponseGroupTopicPartition()
			if a.Partition, a.Offset = p, 10*int64(p); f.open {
				a.ErrorCode = kerr.UnstableOffsetCommit.Code
			}
			to.Partitions = append(to.Partitions, a)
		}
		out.Topics = append(out.Topics, to)
		resp.Groups = append(resp.Groups, out)
		return resp
	}
	return f.respondClassic(req)
}

func (f *fakeGroup) heartbeat(c *cluster, req *kmsg.ConsumerGroupHeartbeatRequest) kmsg.Response {
	line := fmt.Sprintf("beat %d", req.MemberEpoch)
	if req.SubscribedTopicNames != nil && req.RebalanceTimeoutMillis > 0 {
		line += " reads " + strings.Join(req.SubscribedTopicNames, " ")
	}
	if req.Topics != nil {
		var has []int32
		for _, t := range req.Topics {
			has = append(has, t.Partitions...)
		}
		line += fmt.Sprintf(" has %v", has)
	}
	f.log = append(f.log, line)
	a := heartbeatReply{epoch: f.last}
	if req.MemberEpoch < 0 {
		a.epoch = req.MemberEpoch
	} else if len(f.replies) > 0 {
		a, f.replies = f.replies[0], f.replies[1:]
		f.last = a.epoch
	}
	resp := kmsg.NewPtrConsumerGroupHeartbeatResponse()
	resp.ErrorCode, resp.MemberID, resp.MemberEpoch, resp.HeartbeatIntervalMillis = a.code, &req.MemberID, a.epoch, 1000
	if a.parts != nil {
		resp.Assignment = &kmsg.ConsumerGroupHeartbeatResponseAssignment{}
		t := kmsg.NewConsumerGroupHeartbeatResponseAssignmentTopic()
		t.TopicID, t.Partitions = c.topics[0].id, a.parts
		if a.topic != 0 {
			t.TopicID = [16]byte{15: a.topic, 0: 7}
		}
		if len(a.parts) > 0 {
			resp.Assignment.Topics = append(resp.Assignment.Topics, t)
		}
	}
	return resp
}
