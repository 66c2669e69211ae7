package sketches

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// Skipper is a consumer on franz-go. If careless is set, it begins at the end of the topic after a restart.
func Skipper(careless bool) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		charges := c.Effects("charges")
		c.Service("payments", 1, func(ctx context.Context, m *simtest.Machine) error {
			start := kgo.NewOffset().AtStart()
			if careless {
				start = start.AtEnd()
			}
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(start))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				for _, order := range cl.PollFetches(ctx).Records() {
					if order.Value == nil {
						return errors.New("no value")
					}
					charges.Add(string(order.Value))
				}
			}
			return nil
		})
		c.RunFor(time.Second)
		shop := c.Producer("shop")
		shop.SendEvery(200*time.Millisecond, 60, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		charges.AtLeastOnce(c.Acked("orders"))
	}
}
