package simtest

import (
	"fmt"
	"testing"
	"time"

	"trial/client"
)

func TestOneSeedMovesAPartitionAwayAndBack(t *testing.T) {
	for name, row := range map[string]struct {
		instances int
		commits   bool
		option    func(p *Process) func(*GroupConfig)
	}{
		"eager":       {2, true, func(*Process) func(*GroupConfig) { return ManualCommit }},
		"auto-commit": {3, false, func(*Process) func(*GroupConfig) { return Earliest }},
		"static":      {2, true, func(p *Process) func(*GroupConfig) { return StaticMember(p.Name()) }},
		"KIP-848":     {2, true, func(*Process) func(*GroupConfig) { return NewProtocol }},
		"cooperative": {2, true, func(*Process) func(*GroupConfig) {
			return func(g *GroupConfig) { g.Assignor = client.CooperativeSticky }
		}},
	} {
		t.Run(name, func(t *testing.T) {
			got := aimedRun(t, Config{Topics: []Topic{{Name: "orders", Partitions: 4}}, Brokers: 1, Faults: Deployments}, func(c *Cluster) {
				stored := map[int]int{} // records of each partition
				c.Service("app", row.instances, func(p *Process) error {
					cached := map[int]int{}
					for in := p.GroupConsumer("g", "orders", Earliest, row.option(p)); ; {
						batch := in.Poll(time.Second)
						for _, r := range batch {
							n, known := cached[r.Partition]
							c.Check(!known || n == stored[r.Partition], "stale cache")
							stored[r.Partition]++
							cached[r.Partition] = stored[r.Partition]
						}
						if row.commits && len(batch) > 0 {
							in.Commit()
						}
					}
				})
				shop := c.Producer("shop")
				shop.SendEvery(time.Second/5, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
				c.Await(shop.Settled())
				c.Calm()
			})
			says(t, got.Outcome, "stale cache")
			if len(got.In.Plan.Faults) != 2*(row.instances-1) {
				t.Errorf("faults:\n%v", got.In.Plan.Faults)
			}
		})
	}
}
