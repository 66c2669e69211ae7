package driver

import (
	"trial/internal/data/xslices"
	"trial/sim/service/coverage"
	"trial/sim/service/search"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// tryLostWrites follows the seeds of a test without Config.Situations. Random faults seldom show what acks=1 loses.
func (x *Executor) tryLostWrites() {
	hitsBrokers := x.Config.Faults != testconfig.NoFaults && !x.Config.Faults.SparesBrokers()
	if x.Config.Situations != "" || x.t.Failed() || !x.weakAcks || !hitsBrokers || x.Seeds.Single || x.Search.Replays || x.Config.Engine != nil {
		return
	}
	calm := x.InputOf(x.firstSeed).withRound(coverage.WithoutFaults, nil)
	if RanOf(x.Search.Last).In.name != calm.name { // see tryWithoutFaults
		x.Search.Try(calm.Planned())
	}
	list := RanOf(x.Search.Last).LostWrites
	x.Search.Try(xslices.Map(list, func(w testrun.LostWrites) search.Attempt { return calm.withRound(w.Name, w.Round).Planned() })...)
}
