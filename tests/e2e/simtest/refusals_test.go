package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

// The service never learns that its commit has succeeded. Its next incarnation shows whether it has.
func TestARefusedCommitHasAnEffectOnlyIfItsResponseIsRefused(t *testing.T) {
	for class, want := range map[string]int{"offset-commit": 2, "offset-commit-answer": 1} {
		t.Run(class, func(t *testing.T) {
			simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 1}}, Seeds: 1}, func(c *simtest.Cluster) {
				deliveries, commits := 0, 0
				c.Service("app", 1, func(p *simtest.Process) error {
					orders := p.GroupConsumer("g", "orders", simtest.Earliest, simtest.ManualCommit)
					for {
						if len(orders.Poll(time.Second)) > 0 {
							deliveries++
							orders.Commit()
							commits++
						}
					}
				})
				c.Fault(fmt.Sprintf("refuse %s from app-1 with NOT_COORDINATOR for 12s", class))
				c.Producer("shop").Send("orders", "", "1")
				c.RunFor(10 * time.Second)
				c.Check(deliveries == 1 && commits == 0, "%d deliveries and %d commits during the fault", deliveries, commits)
				c.Fault("kill app-1 for 3s")
				c.RunFor(time.Minute)
				c.Check(deliveries == want, "%d deliveries, want %d", deliveries, want)
			})
		})
	}
}
