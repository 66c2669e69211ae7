package kfake

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// awaitPartitions waits until ok is true for all partitions in the metadata of all brokers.
func (c *Cluster) awaitPartitions(ctx context.Context, ok func(topic string, p *kmsg.MetadataResponseTopicPartition) bool) error {
	return c.everywhere(ctx, func(m *kmsg.MetadataResponse) bool {
		for _, t := range m.Topics {
			for i := range t.Partitions {
				if !ok(*t.Topic, &t.Partitions[i]) {
					return false
				}
			}
		}
		return true
	})
}

// everywhere waits until ok is true for the metadata of all brokers.
func (c *Cluster) everywhere(ctx context.Context, ok func(*kmsg.MetadataResponse) bool) error {
	return c.retry(ctx, func() error {
		serving, err := c.serving(ctx)
		if err != nil {
			return err
		}
		if len(serving) == 0 {
			return errors.New("no broker serves")
		}
		for _, id := range serving {
			m, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, c.client.Broker(int(id)))
			if err != nil {
				return err
			}
			if !ok(m) {
				return fmt.Errorf("the metadata of node %d does not have the change", id-1)
			}
		}
		return nil
	})
}

// retry calls f again and again until it succeeds. If the time is up, the error includes that of the last call.
func (c *Cluster) retry(ctx context.Context, f func() error) error {
	var last error
	err := c.until(ctx, func() (bool, error) {
		last = f()
		return last == nil, nil
	})
	return errors.Join(err, last)
}

// until calls f again and again until it returns true or an error.
func (c *Cluster) until(ctx context.Context, f func() (bool, error)) error {
	for {
		if done, err := f(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(5 * time.Millisecond):
		}
	}
}

// limit returns the context of one method. With authorized operations, kadm does not return cached metadata.
func (c *Cluster) limit() (context.Context, context.CancelFunc) {
	return context.WithTimeout(kadm.WithAuthorizedOps(context.Background()), patience)
}

// must reports an error of a method that has no result for it.
func must(method string, err error) {
	if err != nil {
		panic(fmt.Sprintf("kfake: %s: %v", method, err))
	}
}
