package payments

import (
	"context"
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestEveryOrderIsCharged(t *testing.T) {
	cfg := simtest.Config{
		Topics:     []simtest.Topic{{Name: "orders", Partitions: 4}},
		Situations: simtest.LikelySituations, Faults: simtest.Everywhere, RandomSeeds: true, Strict: true,
	}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		charges := c.Effects("charges")
		c.Service("payments", 3, func(ctx context.Context, _ *simtest.Machine) error {
			return Run(ctx, Config{Brokers: c.Addrs(), Charge: charges.Taking(200 * time.Millisecond)})
		})
		shop := c.Producer("shop")
		shop.SendEvery(100*time.Millisecond, 600, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		charges.AtLeastOnce(c.Acked("orders"))
	})
}
