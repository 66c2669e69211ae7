// Package orders is the README's test with acks=1, so that a network partition loses records.
package orders

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestOrders(t *testing.T) {
	cfg := simtest.Config{Brokers: 3, Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Faults: simtest.Everywhere, Lossless: true}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		shop, billed := c.Producer("shop", simtest.Acks("1")), c.Effects("billed")
		c.Service("billing", 2, func(p *simtest.Process) error {
			in := p.GroupConsumer("billing", "orders", simtest.Earliest)
			for {
				for _, order := range in.Poll(time.Second) {
					billed.Add(order.Value)
				}
			}
		})
		shop.SendEvery(time.Second/10, 200, "orders", func(i int) (key, value string) { return fmt.Sprint("key-", i), fmt.Sprint(i) })
		c.Await(shop.Settled())
		c.Calm()
		billed.AtLeastOnce(c.Acked("orders"))
	})
}
