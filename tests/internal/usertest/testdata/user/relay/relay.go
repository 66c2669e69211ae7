// Package relay is the service of a user.
package relay

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Run copies orders to bills. Its modes are "early", which commits before it sends, "mute", which sends nothing, and any other.
func Run(ctx context.Context, brokers []string, mode string, opts ...kgo.Opt) error {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("relay"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil && err == nil {
		batch := cl.PollFetches(ctx).Records()
		if mode == "early" {
			err = cl.CommitRecords(ctx, batch...)
		}
		for _, r := range batch {
			if mode != "mute" && err == nil {
				err = cl.ProduceSync(ctx, &kgo.Record{Topic: "bills", Key: r.Key, Value: r.Value}).FirstErr()
			}
		}
		if mode != "early" && err == nil {
			err = cl.CommitRecords(ctx, batch...)
		}
	}
	return err
}
