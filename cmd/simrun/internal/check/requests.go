package check

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/clients"
)

// The kinds of coordinators in FindCoordinator.
const (
	ofGroup = iota
	ofTransactions
)

// toCoordinator sends a request to the coordinator of a group or of a transactional id.
func toCoordinator[R kmsg.Response](ctx context.Context, k *clients.Caller, kind int8, key string, req kmsg.Request) (resp R, err error) {
	find := kmsg.NewPtrFindCoordinatorRequest()
	find.CoordinatorType, find.CoordinatorKey = kind, key
	found, err := clients.Call[*kmsg.FindCoordinatorResponse](ctx, k, clients.AnyBroker, find)
	if err == nil {
		err = clients.Refusal(found.ErrorCode, nil)
	}
	if err != nil {
		return resp, err
	}
	return clients.Call[R](ctx, k, found.NodeID, req)
}

// deleteGroup succeeds also if the group does not exist.
func (s *session) deleteGroup(ctx context.Context, group string) error {
	return clients.Retry(ctx, func() error {
		req := kmsg.NewPtrDeleteGroupsRequest()
		req.Groups = []string{group}
		resp, err := toCoordinator[*kmsg.DeleteGroupsResponse](ctx, s.admin, ofGroup, group, req)
		switch {
		case err != nil:
			return err
		case len(resp.Groups) != 1:
			return clients.ErrEmpty
		case resp.Groups[0].ErrorCode == kerr.GroupIDNotFound.Code:
			return nil
		}
		return clients.Refusal(resp.Groups[0].ErrorCode, nil)
	})
}

// initProducer requests a producer id. With a transactional id that aborts its open transaction.
func (s *session) initProducer(ctx context.Context, transactionalID string) error {
	return clients.Retry(ctx, func() (err error) {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionTimeoutMillis = transactionTimeoutMs
		var resp *kmsg.InitProducerIDResponse
		if transactionalID == "" {
			resp, err = clients.Call[*kmsg.InitProducerIDResponse](ctx, s.admin, clients.AnyBroker, req)
		} else {
			req.TransactionalID = &transactionalID
			resp, err = toCoordinator[*kmsg.InitProducerIDResponse](ctx, s.admin, ofTransactions, transactionalID, req)
		}
		if err != nil {
			return err
		}
		return clients.Refusal(resp.ErrorCode, nil)
	})
}
