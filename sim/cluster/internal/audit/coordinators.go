package audit

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/access"
)

// groups checks the responses of group coordinators.
func (x *exchange) groups(resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		x.result(resp.ErrorCode, group(access.Read, x.body.(*kmsg.JoinGroupRequest).Group))
	case *kmsg.SyncGroupResponse:
		x.result(resp.ErrorCode, group(access.Read, x.body.(*kmsg.SyncGroupRequest).Group))
	case *kmsg.HeartbeatResponse:
		x.result(resp.ErrorCode, group(access.Read, x.body.(*kmsg.HeartbeatRequest).Group))
	case *kmsg.LeaveGroupResponse:
		x.result(resp.ErrorCode, group(access.Read, x.body.(*kmsg.LeaveGroupRequest).Group))
	case *kmsg.ConsumerGroupHeartbeatResponse:
		req := x.body.(*kmsg.ConsumerGroupHeartbeatRequest)
		x.result(resp.ErrorCode, membership(req.Group, req.SubscribedTopicNames)...)
	case *kmsg.OffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, group(access.Read, x.body.(*kmsg.OffsetCommitRequest).Group), x.topic(access.Read, t.Topic, t.TopicID))
			}
		}
	case *kmsg.OffsetFetchResponse:
		x.offsetFetch(resp)
	case *kmsg.DescribeGroupsResponse:
		for _, g := range resp.Groups {
			x.result(g.ErrorCode, group(access.Describe, g.Group))
		}
	case *kmsg.DeleteGroupsResponse:
		for _, g := range resp.Groups {
			x.result(g.ErrorCode, group(access.Delete, g.Group))
		}
	case *kmsg.ListGroupsResponse:
		for _, g := range resp.Groups {
			x.result(0, either(group(access.Describe, g.Group), cluster(access.Describe)))
		}
	case *kmsg.OffsetDeleteResponse:
		x.result(resp.ErrorCode, group(access.Delete, x.body.(*kmsg.OffsetDeleteRequest).Group))
	}
}

// membership returns the needs of a heartbeat with a subscription.
func membership(id string, topics []string) []access.Need {
	needs := []access.Need{group(access.Read, id)}
	for _, name := range topics {
		needs = append(needs, topic(access.Describe, name))
	}
	return needs
}

func (x *exchange) offsetFetch(resp *kmsg.OffsetFetchResponse) {
	if resp.Version >= 2 && resp.Version < 8 {
		x.result(resp.ErrorCode, group(access.Describe, x.body.(*kmsg.OffsetFetchRequest).Group))
	}
	for _, g := range resp.Groups {
		if x.result(g.ErrorCode, group(access.Describe, g.Group)); g.ErrorCode != 0 {
			continue
		}
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, x.topic(access.Describe, t.Topic, t.TopicID))
			}
		}
	}
}

// transactions checks the responses of transaction coordinators, and the search for coordinators.
func (x *exchange) transactions(resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.FindCoordinatorResponse:
		x.findCoordinator(resp)
	case *kmsg.InitProducerIDResponse:
		need := either(cluster(access.IdempotentWrite), access.Need{{Operation: access.Write, Resource: access.Topic, AnyName: true}})
		if id := x.body.(*kmsg.InitProducerIDRequest).TransactionalID; id != nil {
			need = transaction(access.Write, *id)
		}
		x.result(resp.ErrorCode, need)
	case *kmsg.AddPartitionsToTxnResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if p.ErrorCode == 0 || p.ErrorCode == denials[access.Topic] || p.ErrorCode == denials[access.TransactionalID] { // others may be of another topic
					x.result(p.ErrorCode, transaction(access.Write, x.body.(*kmsg.AddPartitionsToTxnRequest).TransactionalID), topic(access.Write, t.Topic))
				}
			}
		}
	case *kmsg.AddOffsetsToTxnResponse:
		req := x.body.(*kmsg.AddOffsetsToTxnRequest)
		x.result(resp.ErrorCode, transaction(access.Write, req.TransactionalID), group(access.Read, req.Group))
	case *kmsg.TxnOffsetCommitResponse:
		req := x.body.(*kmsg.TxnOffsetCommitRequest)
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, transaction(access.Write, req.TransactionalID), group(access.Read, req.Group), x.topic(access.Read, t.Topic, t.TopicID))
			}
		}
	case *kmsg.EndTxnResponse:
		x.result(resp.ErrorCode, transaction(access.Write, x.body.(*kmsg.EndTxnRequest).TransactionalID))
	case *kmsg.DescribeTransactionsResponse:
		for _, t := range resp.TransactionStates {
			x.result(t.ErrorCode, transaction(access.Describe, t.TransactionalID))
		}
	}
}

func (x *exchange) findCoordinator(resp *kmsg.FindCoordinatorResponse) {
	req, need := x.body.(*kmsg.FindCoordinatorRequest), group
	if req.CoordinatorType == 1 {
		need = transaction
	} else if req.CoordinatorType != 0 {
		return
	}
	if resp.Version < 4 {
		x.result(resp.ErrorCode, need(access.Describe, req.CoordinatorKey))
	}
	for _, c := range resp.Coordinators {
		x.result(c.ErrorCode, need(access.Describe, c.Key))
	}
}
