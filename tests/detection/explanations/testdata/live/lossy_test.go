// Package lossy has a correct consumer on franz-go, on a cluster that expires records.
package lossy

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// chargeUnder charges each order and then commits. The fault starts at a random time.
func chargeUnder(fault string) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		charges := c.Effects("charges")
		charge := charges.Taking(100 * time.Millisecond)
		c.Service("payments", 1, func(ctx context.Context, _ *simtest.Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.ConsumerGroup("payments"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil && err == nil {
				orders := cl.PollRecords(ctx, 10).Records()
				for _, order := range orders {
					err = charge(ctx, string(order.Value))
					if err != nil {
						return err
					}
				}
				err = cl.CommitRecords(ctx, orders...)
			}
			return err
		})
		shop := c.Producer("shop")
		shop.SendEvery(300*time.Millisecond, 200, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.RunFor(10*time.Second + time.Duration(c.Rand().IntN(3000))*time.Millisecond)
		c.Fault(fault)
		c.Await(shop.Settled())
		c.Calm()
		charges.AtLeastOnce(c.Acked("orders"))
	}
}

func TestRetention(t *testing.T) {
	cfg := simtest.Config{
		Set:    map[string]string{"log.retention.check.interval.ms": "2000"},
		Topics: []simtest.Topic{{Name: "orders", Partitions: 2, Set: map[string]string{"segment.ms": "5000", "retention.ms": "10000"}}},
	}
	simtest.Live(t, cfg, chargeUnder("stop payments-1 for 50s"))
}
