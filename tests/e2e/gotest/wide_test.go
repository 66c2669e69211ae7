package gotest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// subscriber charges the orders of all topics that match a pattern. check follows its promise.
func subscriber(check func(c *simtest.LiveCluster, starts int)) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		charges, starts := c.Effects("charges"), c.Effects("starts")
		c.Service("payments", 1, func(ctx context.Context, m *simtest.Machine) error {
			starts.Add("start")
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"), kgo.ConsumeRegex(), kgo.ConsumeTopics("^orders"))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				cl.PollFetches(ctx).EachRecord(func(order *kgo.Record) { charges.Add(string(order.Value)) })
			}
			return nil
		})
		shop := c.Producer("shop")
		shop.SendEvery(500*time.Millisecond, 60, "orders", func(i int) (key, value string) { return fmt.Sprint(i), fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		charges.AtLeastOnce(c.Acked("orders"))
		check(c, starts.Count("start"))
	}
}

func TestLiveHasTheWideClusterAndNewTopics(t *testing.T) {
	const stop, found = "payments: clean stop after fetch", "it has occurred"
	for _, row := range []struct {
		name, situation, want string
		fails                 func(c *simtest.LiveCluster, starts int) bool
	}{
		{"wide", stop, found, func(c *simtest.LiveCluster, starts int) bool {
			return starts > 1 && len(c.Addrs()) == 8 && c.Partitions("orders") == 30
		}},
		{"relies on defaults", stop, "", func(c *simtest.LiveCluster, _ int) bool { return c.Partitions("orders") > 1 }},
		{"new topic", "payments: similar topics are created before a restart", found, func(c *simtest.LiveCluster, _ int) bool { return c.Partitions("orders-new") > 0 }},
	} {
		t.Run(row.name, func(t *testing.T) {
			simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Situations: row.situation, WantFailure: row.want, ShrinkRuns: 1}, subscriber(func(c *simtest.LiveCluster, starts int) {
				if row.fails(c, starts) {
					c.Errorf(found)
				}
			}))
		})
	}
}
