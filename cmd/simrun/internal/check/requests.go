package check

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/host/clients"
)

var (
	errSilent = errors.New("no broker responds")
	errEmpty  = errors.New("the response lacks the requested entry")
)

// retry repeats f until it succeeds, until its error is one that a retry cannot change, or until ctx ends.
func retry(ctx context.Context, f func() error) error {
	for last := errSilent; ; {
		err := f()
		if k, ok := errors.AsType[*kerr.Error](err); err == nil || errors.Is(err, client.ErrNoVersion) || ok && !client.Retriable(k.Code) && k != kerr.NonEmptyGroup {
			return err
		}
		if ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return last
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// call sends a request once.
func call[R kmsg.Response](ctx context.Context, k *clients.Caller, broker int32, req kmsg.Request) (resp R, err error) {
	r, err := k.Call(ctx, broker, req)
	if err != nil {
		return resp, err
	}
	return r.(R), nil
}

// refusal returns the error of a code, with the broker's own words if there are some.
func refusal(code int16, message *string) error {
	if code == 0 {
		return nil
	}
	k := kerr.TypedErrorForCode(code)
	if message != nil && *message != "" {
		return brokerError{k, fmt.Sprintf("%s (%s)", k.Message, *message)}
	}
	return brokerError{k, k.Message}
}

type brokerError struct {
	kind *kerr.Error
	text string
}

func (e brokerError) Error() string { return e.text }
func (e brokerError) Unwrap() error { return e.kind }

// metadata requests the brokers, and only these topics. It creates none.
func metadata(ctx context.Context, k *clients.Caller, operations bool, topics ...string) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics, req.AllowAutoTopicCreation, req.IncludeTopicAuthorizedOperations = []kmsg.MetadataRequestTopic{}, false, operations
	for _, name := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	resp, err := call[*kmsg.MetadataResponse](ctx, k, clients.AnyBroker, req)
	if err == nil && (len(resp.Brokers) == 0 || len(resp.Topics) != len(topics)) {
		err = errEmpty
	}
	return resp, err
}

// toController sends a request to the controller. With ZooKeeper, other brokers do not pass it on.
func toController[R kmsg.Response](ctx context.Context, k *clients.Caller, req kmsg.Request) (resp R, err error) {
	m, err := metadata(ctx, k, false)
	if err != nil {
		return resp, err
	}
	return call[R](ctx, k, max(m.ControllerID, clients.AnyBroker), req)
}

// The kinds of coordinators in FindCoordinator.
const (
	ofGroup = iota
	ofTransactions
)

// toCoordinator sends a request to the coordinator of a group or of a transactional id.
func toCoordinator[R kmsg.Response](ctx context.Context, k *clients.Caller, kind int8, key string, req kmsg.Request) (resp R, err error) {
	find := kmsg.NewPtrFindCoordinatorRequest()
	find.CoordinatorType, find.CoordinatorKey = kind, key
	found, err := call[*kmsg.FindCoordinatorResponse](ctx, k, clients.AnyBroker, find)
	if err == nil {
		err = refusal(found.ErrorCode, nil)
	}
	if err != nil {
		return resp, err
	}
	return call[R](ctx, k, found.NodeID, req)
}

// deleteGroup succeeds also if the group does not exist.
func (s *session) deleteGroup(ctx context.Context, group string) error {
	return retry(ctx, func() error {
		req := kmsg.NewPtrDeleteGroupsRequest()
		req.Groups = []string{group}
		resp, err := toCoordinator[*kmsg.DeleteGroupsResponse](ctx, s.admin, ofGroup, group, req)
		switch {
		case err != nil:
			return err
		case len(resp.Groups) != 1:
			return errEmpty
		case resp.Groups[0].ErrorCode == kerr.GroupIDNotFound.Code:
			return nil
		}
		return refusal(resp.Groups[0].ErrorCode, nil)
	})
}

// initProducer requests a producer id. With a transactional id that aborts its open transaction.
func (s *session) initProducer(ctx context.Context, transactionalID string) error {
	return retry(ctx, func() (err error) {
		req := kmsg.NewPtrInitProducerIDRequest()
		req.TransactionTimeoutMillis = transactionTimeoutMs
		var resp *kmsg.InitProducerIDResponse
		if transactionalID == "" {
			resp, err = call[*kmsg.InitProducerIDResponse](ctx, s.admin, clients.AnyBroker, req)
		} else {
			req.TransactionalID = &transactionalID
			resp, err = toCoordinator[*kmsg.InitProducerIDResponse](ctx, s.admin, ofTransactions, transactionalID, req)
		}
		if err != nil {
			return err
		}
		return refusal(resp.ErrorCode, nil)
	})
}
