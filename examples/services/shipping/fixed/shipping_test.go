package shipping

import (
	"context"
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestEveryOrderGetsALabel(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}}, Faults: simtest.Budget, Seeds: 30}
	cfg.Groups = []simtest.Group{{Name: "shipping", Set: map[string]string{"share.auto.offset.reset": "earliest"}}} // or it skips the first orders
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		labels := c.Effects("labels")
		c.Service("shipping", 3, func(ctx context.Context, m *simtest.Machine) error {
			return Run(ctx, Config{Brokers: c.Addrs(), Dial: m.DialContext, Print: labels.Taking(200 * time.Millisecond)})
		})
		shop := c.Producer("shop")
		shop.SendEvery(100*time.Millisecond, 600, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		labels.AtLeastOnce(c.Acked("orders"))
	})
}
