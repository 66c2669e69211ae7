package scenario

import (
	"trial/clock"
	"trial/engine"
	"trial/faults"
)

// Mixes of faults that replace the random one of faults.DrawClimate.
var (
	electionFaults = only(
		faults.Weight{Action: faults.Kill, Share: 4}, faults.Weight{Action: faults.Cut, Share: 6}, faults.Weight{Action: faults.Pause, Share: 4},
		faults.Weight{Action: faults.Hold, Share: 6}, faults.Weight{Action: faults.Reset, Share: 2}, faults.Weight{Action: faults.AnyTimer, Share: 6})
	powerFaults = only(
		faults.Weight{Action: faults.Power, Share: 10}, faults.Weight{Action: faults.SlowSync, Share: 4}, faults.Weight{Action: faults.Kill, Share: 3},
		faults.Weight{Action: faults.FailAppend, Share: 2}, faults.Weight{Action: faults.ShortAppend, Share: 2}, faults.Weight{Action: faults.FailSync, Share: 1}, faults.Weight{Action: faults.AnyFile, Share: 8})
	diskFaults = only(
		faults.Weight{Action: faults.Rot, Share: 6}, faults.Weight{Action: faults.Misdirect, Share: 4}, faults.Weight{Action: faults.LoseDisk, Share: 3},
		faults.Weight{Action: faults.FullDisk, Share: 3}, faults.Weight{Action: faults.FailRead, Share: 2}, faults.Weight{Action: faults.ShortRead, Share: 3},
		faults.Weight{Action: faults.FailSync, Share: 1}, faults.Weight{Action: faults.Power, Share: 4}, faults.Weight{Action: faults.Kill, Share: 4},
		faults.Weight{Action: faults.AnyFile, Share: 6})
	directoryFaults = only(
		faults.Weight{Action: faults.LoseDisk, Share: 4}, faults.Weight{Action: faults.FailAppend, Share: 3}, faults.Weight{Action: faults.FailSync, Share: 3},
		faults.Weight{Action: faults.FailRead, Share: 2}, faults.Weight{Action: faults.FullDisk, Share: 2}, faults.Weight{Action: faults.Rot, Share: 1},
		faults.Weight{Action: faults.Power, Share: 4}, faults.Weight{Action: faults.Kill, Share: 4}, faults.Weight{Action: faults.Cut, Share: 4},
		faults.Weight{Action: faults.AnyFile, Share: 6})
	lostDisks = only(
		faults.Weight{Action: faults.LoseDisk, Share: 8}, faults.Weight{Action: faults.Power, Share: 4}, faults.Weight{Action: faults.Kill, Share: 4},
		faults.Weight{Action: faults.Cut, Share: 4}, faults.Weight{Action: faults.Pause, Share: 2})
	networkFaults = only(
		faults.Weight{Action: faults.Cut, Share: 8}, faults.Weight{Action: faults.Clog, Share: 3}, faults.Weight{Action: faults.Slow, Share: 3},
		faults.Weight{Action: faults.Reset, Share: 4}, faults.Weight{Action: faults.Hold, Share: 4})
)

// shortPowerFailures has short power failures. The next one then occurs while brokers are loading their logs,
// or while one broker has records that the others do not have.
func shortPowerFailures(c *faults.Climate, s *engine.Stream) {
	only(faults.Weight{Action: faults.Power, Share: 20}, faults.Weight{Action: faults.SlowDisk, Share: 1})(c, s)
	c.Gap, c.Long = clock.Ms(s.Between(100, 600)), clock.Ms(s.Between(100, 1500))
}

// restarts has short faults, so that the next fault occurs while the broker is loading its logs.
func restarts(c *faults.Climate, s *engine.Stream) {
	only(faults.Weight{Action: faults.Stop, Share: 6}, faults.Weight{Action: faults.Power, Share: 8}, faults.Weight{Action: faults.Kill, Share: 4},
		faults.Weight{Action: faults.SlowDisk, Share: 6}, faults.Weight{Action: faults.AnyFile, Share: 8})(c, s)
	c.Gap, c.Long = clock.Ms(s.Between(200, 1000)), clock.Ms(s.Between(500, 3000))
	c.Relapses = 50
}

func only(ws ...faults.Weight) func(*faults.Climate, *engine.Stream) {
	return func(c *faults.Climate, s *engine.Stream) {
		c.Weights = ws
		c.Gap = clock.Ms(s.Between(300, 1500))
	}
}
