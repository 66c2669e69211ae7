package clients

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/ask"
)

// ErrSilent reports that no response has arrived.
var ErrSilent = errors.New("no broker responds")

// AdminTimeout is the time that a controller gets to create or delete a topic, and a little more.
const AdminTimeout = 10 * time.Second

// Retry repeats f until it succeeds, until its error is one that a retry cannot change, or until ctx ends.
func Retry(ctx context.Context, f func() error) error {
	return RetryAfter(ctx, 100*time.Millisecond, f)
}

// RetryAfter is Retry with another back-off.
func RetryAfter(ctx context.Context, backoff time.Duration, f func() error) error {
	var attempts ask.Attempts
	for last := ErrSilent; ; {
		err := f()
		final := attempts.Final(err)
		if final {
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
	return ask.Call[R](k.Sender(ctx), broker, req)
}

// Sender returns Call for the functions of package ask.
func (k *Caller) Sender(ctx context.Context) ask.Sender {
	return func(broker int32, req kmsg.Request) (kmsg.Response, error) { return k.Call(ctx, broker, req) }
}

// Metadata requests the brokers, and only these topics.
func Metadata(ctx context.Context, k *Caller, operations bool, topics ...string) (*kmsg.MetadataResponse, error) {
	return ask.Metadata(k.Sender(ctx), operations, topics...)
}

// CreateTopic creates a topic whose name no other program uses. After an error the topic may exist nevertheless.
func (k *Caller) CreateTopic(ctx context.Context, name string, partitions, replicas int, configs map[string]string) (mayExist bool, err error) {
	err = Retry(ctx, func() error {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		// Ctrl-C waits for the response. Otherwise the cleanup could overtake the request.
		err := ask.CreateTopic(k.Sender(context.WithoutCancel(ctx)), name, partitions, replicas, configs)
		mayExist = mayExist || err == nil || !ask.Final(err) || errors.Is(err, kerr.UnknownServerError)
		if mayExist && errors.Is(err, kerr.TopicAlreadyExists) {
			return nil
		}
		return err
	})
	return mayExist, err
}

// DeleteTopic succeeds also if the topic does not exist.
func (k *Caller) DeleteTopic(ctx context.Context, name string) error {
	return Retry(ctx, func() error {
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.TopicNames, req.Topics, req.TimeoutMillis = []string{name}, []kmsg.DeleteTopicsRequestTopic{{Topic: &name}}, ask.AdminTimeoutMs
		resp, err := ask.ToController[*kmsg.DeleteTopicsResponse](k.Sender(ctx), req)
		switch {
		case err != nil || len(resp.Topics) != 1:
			return cmp.Or(err, ask.ErrEmpty)
		case resp.Topics[0].ErrorCode == kerr.UnknownTopicOrPartition.Code:
			return nil
		}
		return ask.Refusal(resp.Topics[0].ErrorCode, resp.Topics[0].ErrorMessage)
	})
}
