// Package payments charges the customer of each order.
package payments

import (
	"context"
	"log"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Config is what the service needs.
type Config struct {
	Brokers []string
	Charge  func(ctx context.Context, order string) error
}

// Run charges orders until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(cfg.Brokers...),
		kgo.ConsumerGroup("payments"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(), // otherwise a late commit can move the offset of a reassigned partition back
	)
	if err != nil {
		return err
	}
	defer cl.CloseAllowingRebalance()
	work := context.WithoutCancel(ctx) // a graceful shutdown finishes and commits the batch
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, 20).Records()
		for _, order := range orders {
			if err := cfg.Charge(work, string(order.Value)); err != nil {
				return err
			}
		}
		if err := cl.CommitRecords(work, orders...); err != nil {
			log.Print(err) // as in a rebalance; a later commit covers these records, or they come again
		}
		cl.AllowRebalance()
	}
	return nil
}
