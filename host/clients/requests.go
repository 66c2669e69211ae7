package clients

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
)

// ErrSilent reports that no response has arrived.
var ErrSilent = errors.New("no broker responds")

// ErrEmpty reports a response without the entry that was requested.
var ErrEmpty = errors.New("the response lacks the requested entry")

// AdminTimeout is the time that a controller gets to create or delete a topic, and a little more.
const AdminTimeout = 10 * time.Second

// Retry repeats f until it succeeds, until its error is one that a retry cannot change, or until ctx ends.
func Retry(ctx context.Context, f func() error) error {
	return RetryAfter(ctx, 100*time.Millisecond, f)
}

// RetryAfter is Retry with another back-off.
func RetryAfter(ctx context.Context, backoff time.Duration, f func() error) error {
	for last := ErrSilent; ; {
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
		case <-time.After(backoff):
		}
	}
}

// Call sends a request once.
func Call[R kmsg.Response](ctx context.Context, k *Caller, broker int32, req kmsg.Request) (resp R, err error) {
	r, err := k.Call(ctx, broker, req)
	if err != nil {
		return resp, err
	}
	return r.(R), nil
}

// Refusal returns the error of a code, with the broker's own words if there are some.
func Refusal(code int16, message *string) error {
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

// Metadata requests the brokers, and only these topics. It creates none.
func Metadata(ctx context.Context, k *Caller, operations bool, topics ...string) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics, req.AllowAutoTopicCreation, req.IncludeTopicAuthorizedOperations = []kmsg.MetadataRequestTopic{}, false, operations
	for _, name := range topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	resp, err := Call[*kmsg.MetadataResponse](ctx, k, AnyBroker, req)
	if err == nil && (len(resp.Brokers) == 0 || len(resp.Topics) != len(topics)) {
		err = ErrEmpty
	}
	return resp, err
}

// ToController sends a request to the controller. With ZooKeeper, other brokers do not pass it on.
func ToController[R kmsg.Response](ctx context.Context, k *Caller, req kmsg.Request) (resp R, err error) {
	m, err := Metadata(ctx, k, false)
	if err != nil {
		return resp, err
	}
	return Call[R](ctx, k, max(m.ControllerID, AnyBroker), req)
}

// CreateTopic creates a topic whose name no other program uses. After an error the topic may exist nevertheless.
func (k *Caller) CreateTopic(ctx context.Context, name string, partitions, replicas int, configs map[string]string) (mayExist bool, err error) {
	err = Retry(ctx, func() error {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		t := kmsg.NewCreateTopicsRequestTopic()
		t.Topic, t.NumPartitions, t.ReplicationFactor = name, int32(partitions), int16(replicas)
		for _, config := range slices.Sorted(maps.Keys(configs)) {
			t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: config, Value: new(configs[config])})
		}
		req := kmsg.NewPtrCreateTopicsRequest()
		req.Topics, req.TimeoutMillis = append(req.Topics, t), int32(AdminTimeout.Milliseconds()*8/10)
		// Ctrl-C waits for the response. Otherwise the cleanup could overtake the request.
		resp, err := ToController[*kmsg.CreateTopicsResponse](context.WithoutCancel(ctx), k, req)
		if err == nil && len(resp.Topics) != 1 {
			err = ErrEmpty
		}
		if err != nil {
			mayExist = true
			return err
		}
		code := resp.Topics[0].ErrorCode
		if mayExist = mayExist || code == 0 || client.Retriable(code) || code == kerr.UnknownServerError.Code; mayExist && code == kerr.TopicAlreadyExists.Code {
			return nil
		}
		return Refusal(code, resp.Topics[0].ErrorMessage)
	})
	return mayExist, err
}

// DeleteTopic succeeds also if the topic does not exist.
func (k *Caller) DeleteTopic(ctx context.Context, name string) error {
	return Retry(ctx, func() error {
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.TopicNames, req.Topics, req.TimeoutMillis = []string{name}, []kmsg.DeleteTopicsRequestTopic{{Topic: &name}}, int32(AdminTimeout.Milliseconds()*8/10)
		resp, err := ToController[*kmsg.DeleteTopicsResponse](ctx, k, req)
		switch {
		case err != nil || len(resp.Topics) != 1:
			return cmp.Or(err, ErrEmpty)
		case resp.Topics[0].ErrorCode == kerr.UnknownTopicOrPartition.Code:
			return nil
		}
		return Refusal(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage)
	})
}
