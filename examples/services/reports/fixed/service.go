// Package reports renders the monthly report of each account. This takes a second. The last record of an account
// has its current figures.
package reports

import (
	"context"
	"log"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Config is what the service needs.
type Config struct {
	Brokers []string
	Dial    func(ctx context.Context, network, addr string) (net.Conn, error)
	Render  func(ctx context.Context, account string) error
}

// Run renders reports until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(cfg.Brokers...),
		kgo.Dialer(cfg.Dial),
		kgo.ConsumerGroup("reports"),
		kgo.ConsumeTopics("accounts"),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(), // a partition moves only between two batches
		kgo.SessionTimeout(time.Minute),
	)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		accounts := cl.PollRecords(ctx, 10).Records()
		for _, account := range accounts {
			if err := cfg.Render(ctx, string(account.Value)); err != nil {
				return err
			}
		}
		if err := cl.CommitRecords(ctx, accounts...); err != nil {
			log.Print(err) // as in a rebalance; a later commit covers these records, or they come again
		}
		cl.AllowRebalance()
	}
	return nil
}
