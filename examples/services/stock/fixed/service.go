// Package stock writes the stock level of each article to the database of the shop. The last record of an
// article has its current level.
package stock

import (
	"context"
	"log"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Config is what the service needs.
type Config struct {
	Replica string // name of this replica
	Brokers []string
	Dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	Update  func(ctx context.Context, level string) error
}

// Run updates the database until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(cfg.Brokers...),
		kgo.Dialer(cfg.Dial),
		kgo.ConsumerGroup("stock"),
		kgo.ConsumeTopics("levels"),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.InstanceID(cfg.Replica), // a replica that restarts keeps its partitions
		kgo.SessionTimeout(time.Minute),
	)
	if err != nil {
		return err
	}
	defer cl.CloseAllowingRebalance()
	for ctx.Err() == nil {
		levels := cl.PollRecords(ctx, 100).Records()
		for _, level := range levels {
			if err := cfg.Update(ctx, string(level.Value)); err != nil {
				return err
			}
		}
		if err := cl.CommitRecords(ctx, levels...); err != nil {
			log.Print(err) // as in a rebalance; a later commit covers these records, or they come again
		}
		cl.AllowRebalance()
	}
	return nil
}
