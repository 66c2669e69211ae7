package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
	"trial/sim/simtest/realbroker"
)

func payments(c *simtest.Cluster) {
	charges := c.Effects("charges")
	c.Service("payments", 2, func(p *simtest.Process) error {
		in := p.GroupConsumer("payments", "orders", simtest.Earliest, simtest.ManualCommit)
		for {
			for _, order := range in.Poll(time.Second) {
				charges.Add(order.Value)
			}
			in.Commit()
		}
	})
	shop := c.Producer("shop")
	shop.SendEvery(200*time.Millisecond, 25, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
	charges.AtLeastOnce(c.Acked("orders"))
}

func TestTheNameTrialSelectsTheOwnEngine(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}}, Faults: simtest.Everywhere, FaultsFor: 5 * time.Second, Seeds: 1, Engine: realbroker.Engine("trial")}, payments)
}
