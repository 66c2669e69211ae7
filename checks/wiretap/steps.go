package wiretap

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// Step is a kind of requests at which faults can aim. It is "" for all others.
type Step string

// The steps, with their words in faults.
const (
	Send   Step = "send"
	Commit Step = "commit"
	Fetch  Step = "fetch"
	Join   Step = "join"
)

// stepKeys are the APIs whose requests may be a step.
var stepKeys = []kmsg.Key{kmsg.Produce, kmsg.OffsetCommit, kmsg.EndTxn, kmsg.ShareAcknowledge, kmsg.ShareFetch, kmsg.Fetch,
	kmsg.JoinGroup, kmsg.ConsumerGroupHeartbeat, kmsg.StreamsGroupHeartbeat}

// StepOf returns the step of a request that has not been sent yet.
func StepOf(frame []byte) Step {
	h, _, body, err := wire.SplitRequest(frame)
	if err != nil || !slices.Contains(stepKeys, kmsg.Key(h.Key)) {
		return ""
	}
	req, _ := wire.DecodeRequest(h, body) // a broken request is no step
	return stepOf(req)
}

func stepOf(req kmsg.Request) Step {
	commits := false
	switch req := req.(type) {
	case *kmsg.ProduceRequest:
		return Send
	case *kmsg.FetchRequest:
		return Fetch
	case *kmsg.JoinGroupRequest:
		return Join
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return stepIf(req.MemberEpoch == 0, Join)
	case *kmsg.StreamsGroupHeartbeatRequest:
		return stepIf(req.MemberEpoch == 0, Join)
	case *kmsg.OffsetCommitRequest, *kmsg.EndTxnRequest:
		commits = true
	case *kmsg.ShareAcknowledgeRequest:
		commits = len(req.Topics) > 0
	case *kmsg.ShareFetchRequest:
		for _, t := range req.Topics {
			commits = commits || slices.ContainsFunc(t.Partitions, func(p kmsg.ShareFetchRequestTopicPartition) bool { return len(p.AcknowledgementBatches) > 0 })
		}
	}
	return stepIf(commits, Commit)
}

func stepIf(is bool, step Step) Step {
	if !is {
		return ""
	}
	return step
}

// stepAfter returns the step that a response ends. Most responses to a fetch have no records, and end none.
func stepAfter(req kmsg.Request, response kmsg.Response) Step {
	resp, isFetch := response.(*kmsg.FetchResponse)
	if !isFetch {
		return stepOf(req)
	}
	return stepIf(slices.ContainsFunc(resp.Topics, func(t kmsg.FetchResponseTopic) bool {
		return slices.ContainsFunc(t.Partitions, func(p kmsg.FetchResponseTopicPartition) bool { return len(p.RecordBatches) > 0 })
	}), Fetch)
}

// LeavesGroup reports whether the sender of a request leaves its group.
func LeavesGroup(frame []byte) bool {
	h, body, err := wire.ParseRequest(frame)
	if err != nil {
		return false
	}
	request, _ := wire.DecodeRequest(h, body) // the broker handles a broken one
	switch req := request.(type) {
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return req.MemberEpoch < 0
	case *kmsg.StreamsGroupHeartbeatRequest:
		return req.MemberEpoch < 0
	case *kmsg.ShareGroupHeartbeatRequest:
		return req.MemberEpoch < 0
	}
	return h.Key == int16(kmsg.LeaveGroup)
}
