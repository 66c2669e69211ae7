package simtest_test

import (
	"testing"

	"trial/sim/simtest"
)

func TestOneSeedWithoutTrafficFailsNoTest(t *testing.T) {
	quiet := simtest.Seeds(t, 1)[0]
	simtest.Run(t, simtest.Config{Topics: orders, Seeds: 2}, func(c *simtest.Cluster) {
		if c.Seed() != quiet {
			send(c)
			c.Effects("rows").Add("v")
		}
		c.Effects("rows").AtLeastOnce(c.Acked())
	})
}

func TestARunWithoutFaultsTellsAnEmptyTestFromAnUnluckyOne(t *testing.T) {
	cfg := simtest.Config{Topics: orders, Seeds: 1, Faults: simtest.Brokers}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		if len(c.Stage().Plan().Faults) == 0 {
			send(c)
		}
	})
	cfg.WantFailure = "tests nothing"
	simtest.Run(t, cfg, func(*simtest.Cluster) {})
}

func TestATestThatEndsBeforeAnyFaultFails(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: orders, Faults: simtest.Brokers, WantFailure: "no fault occurred in 10 runs"}, func(c *simtest.Cluster) {
		c.Calm()
		send(c)
	})
}
