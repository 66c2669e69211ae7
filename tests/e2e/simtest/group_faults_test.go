package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

// The members of a group are killed, paused, cut off and replaced at random, with all kinds of settings. At the
// end, the group has every acknowledged record. SIM_RUNS=500 is a thorough test of the clients and the engine.
func TestAGroupSurvivesFaults(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Seeds: 1, Faults: simtest.Budget}, func(c *simtest.Cluster) {
		shop := c.Producer("shop")
		shop.SendEvery(100*time.Millisecond, 300, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		var members []*simtest.GroupConsumer
		for i := range 3 {
			settings := []func(*simtest.GroupConfig){simtest.Earliest}
			for _, s := range []func(*simtest.GroupConfig){simtest.ManualCommit, simtest.NewProtocol, simtest.StaticMember(fmt.Sprint("i", i))} {
				if c.Rand().IntN(3) == 0 {
					settings = append(settings, s)
				}
			}
			members = append(members, c.GroupConsumer(fmt.Sprint("m-", i), "g", "orders", settings...))
		}
		for c.Now() < 35*time.Second {
			c.RunFor(time.Duration(c.Rand().IntN(2000)) * time.Millisecond)
			m := members[c.Rand().IntN(3)]
			switch c.Rand().IntN(9) {
			case 0:
				c.Fault("kill m-0 for 1s")
			case 1:
				c.Fault("kill m-1, m-2 for 0.1s")
			case 2:
				c.Fault("pause m-1 for 12s")
			case 3:
				c.Fault("stop m-2 for 1s")
			case 4:
				c.Fault("cut m-1 | rest for 5s")
			case 5:
				m.Commit()
			case 6:
				m.Restart()
			case 7:
				m.SeekToCommitted()
			}
		}
		c.Calm()
		done := []simtest.Condition{shop.Settled(), members[0].GroupStable(), members[0].HasAllOf(shop)}
		for end := c.Now() + 10*time.Minute; !c.Holds(done...) && c.Now() < end; c.RunFor(5 * time.Second) {
			for _, m := range members {
				if m.Err() != nil { // such as UNRELEASED_INSTANCE_ID after a kill
					m.Restart()
				}
			}
		}
		c.Await(done...)
	})
}
