package audit

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/access"
)

// shares checks the responses to the members and the administrators of share groups.
func (x *exchange) shares(resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.ShareGroupHeartbeatResponse:
		req := x.body.(*kmsg.ShareGroupHeartbeatRequest)
		x.result(resp.ErrorCode, membership(req.GroupID, req.SubscribedTopicNames)...)
	case *kmsg.ShareFetchResponse:
		x.shareFetch(resp)
	case *kmsg.ShareAcknowledgeResponse:
		if id := x.body.(*kmsg.ShareAcknowledgeRequest).GroupID; id != nil {
			x.result(resp.ErrorCode, group(access.Read, *id))
		}
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, x.topic(access.Read, "", t.TopicID))
			}
		}
	case *kmsg.ShareGroupDescribeResponse:
		for _, g := range resp.Groups {
			x.result(g.ErrorCode, group(access.Describe, g.GroupID))
		}
	case *kmsg.DescribeShareGroupOffsetsResponse:
		for _, g := range resp.Groups {
			x.result(g.ErrorCode, group(access.Describe, g.GroupID))
			for _, t := range g.Topics {
				for _, p := range t.Partitions {
					x.result(p.ErrorCode, x.topic(access.Describe, t.Topic, t.TopicID))
				}
			}
		}
	case *kmsg.AlterShareGroupOffsetsResponse:
		x.result(resp.ErrorCode, group(access.Read, x.body.(*kmsg.AlterShareGroupOffsetsRequest).GroupID))
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, x.topic(access.Read, t.Topic, t.TopicID))
			}
		}
	case *kmsg.DeleteShareGroupOffsetsResponse:
		x.result(resp.ErrorCode, group(access.Delete, x.body.(*kmsg.DeleteShareGroupOffsetsRequest).GroupID))
		for _, t := range resp.Topics {
			x.result(t.ErrorCode, x.topic(access.Read, t.Topic, t.TopicID))
		}
	}
}

func (x *exchange) shareFetch(resp *kmsg.ShareFetchResponse) {
	if id := x.body.(*kmsg.ShareFetchRequest).GroupID; id != nil {
		x.result(resp.ErrorCode, group(access.Read, *id))
	}
	bytes := 0
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			// A partition without records may be in the response only because another one has acknowledgements.
			if code := cmp.Or(p.ErrorCode, p.AcknowledgeErrorCode); code == denials[access.Topic] {
				x.result(code, x.topic(access.Read, "", t.TopicID))
			}
			if bytes += len(p.Records); len(p.Records) > 0 {
				x.result(0, x.topic(access.Read, "", t.TopicID))
			}
		}
	}
	x.fetched(bytes, resp.ThrottleMillis)
}
