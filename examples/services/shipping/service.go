// Package shipping prints a label for each order. Its replicas take the orders from a share group.
package shipping

import (
	"context"
	"net"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Config is what the service needs.
type Config struct {
	Brokers []string
	Dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	Print   func(ctx context.Context, order string) error
}

// Run prints labels until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(cfg.Brokers...),
		kgo.Dialer(cfg.Dial),
		kgo.ShareGroup("shipping"),
		kgo.ConsumeTopics("orders"),
		kgo.ShareMaxRecords(20),
		kgo.ShareMaxRecordsStrict(),
	)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for _, order := range cl.PollRecords(ctx, 20).Records() {
			order.Ack(kgo.AckAccept)
			if err := cfg.Print(ctx, string(order.Value)); err != nil {
				return err
			}
		}
	}
	return nil
}
