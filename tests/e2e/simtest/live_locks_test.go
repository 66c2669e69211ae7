package simtest_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// franz-go holds a mutex while it joins a group, also between two attempts, and its automatic commit waits for that mutex.
func TestAConsumerWithDefaultSettingsOutlastsItsBrokers(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: orders, Seeds: 1}, func(c *simtest.LiveCluster) {
		charges, began := c.Effects("charges"), time.Now().Add(-c.Now())
		c.Service("payments", 2, func(ctx context.Context, m *simtest.Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("payments"), kgo.ConsumeTopics("orders"))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { charges.Add(string(r.Value)) })
			}
			return nil
		})
		shop := c.Producer("shop")
		shop.SendEvery(time.Second, 10, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.RunFor(2 * time.Second) // the first rebalance takes three seconds
		for _, broker := range []string{"n1", "n2", "n3"} {
			c.Kill(broker)
		}
		c.RunFor(8 * time.Second)
		c.Calm()
		c.Await(shop.Settled())
		charges.AtLeastOnce(c.Acked("orders"))
		if late := c.Now() - time.Since(began); late != 0 {
			c.Errorf("the clocks of the clients have lost %v", late)
		}
	})
}
