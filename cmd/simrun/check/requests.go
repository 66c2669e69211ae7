package check

import (
	"context"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
	"trial/host/clients"
)

// deleteGroup succeeds also if the group does not exist.
func (s *session) deleteGroup(ctx context.Context, group string) error {
	return clients.Retry(ctx, func() error {
		req := kmsg.NewPtrDeleteGroupsRequest()
		req.Groups = []string{group}
		resp, err := ask.ToCoordinator[*kmsg.DeleteGroupsResponse](s.admin.Sender(ctx), ask.OfGroup, group, req)
		switch {
		case err != nil:
			return err
		case len(resp.Groups) != 1:
			return ask.ErrEmpty
		case resp.Groups[0].ErrorCode == kerr.GroupIDNotFound.Code:
			return nil
		}
		return ask.Refusal(resp.Groups[0].ErrorCode, nil)
	})
}

// initProducer requests a producer id. With a transactional id that aborts its open transaction.
func (s *session) initProducer(ctx context.Context, transactionalID string) error {
	return clients.Retry(ctx, func() error {
		_, err := ask.InitProducer(s.admin.Sender(ctx), transactionalID, transactionTimeoutMs)
		return err
	})
}
