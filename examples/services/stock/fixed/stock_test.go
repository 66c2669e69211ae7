package stock

import (
	"context"
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestNoOldLevelReplacesANewOne(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "levels", Partitions: 6}}, Faults: simtest.Budget, Seeds: 30}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		updates := c.Effects("updates")
		run := func(ctx context.Context, m *simtest.Machine) error {
			return Run(ctx, Config{Replica: m.Name(), Brokers: c.Addrs(), Dial: m.DialContext, Update: updates.Taking(300 * time.Millisecond)})
		}
		c.Service("stock", 2, run)
		warehouse := c.Producer("warehouse")
		warehouse.SendEvery(100*time.Millisecond, 600, "levels", func(i int) (key, value string) {
			article := fmt.Sprint("article ", i%20)
			return article, fmt.Sprintf("%s: %d left", article, 600-i)
		})
		c.RunFor(20 * time.Second)
		c.Service("more-stock", 1, run) // the group gives it partitions of the others
		c.Await(warehouse.Settled())
		c.Calm()
		updates.InOrderByKey(c.Acked("levels"))
	})
}
