package simtest

import (
	"trial/internal/service/coverage"
	"trial/internal/service/search"
	"trial/internal/xslices"
)

// tryLostWrites follows the seeds of a test without Config.Situations. Random faults seldom show what acks=1 loses.
func (x *executor) tryLostWrites() {
	hitsBrokers := x.Config.Faults != noFaults && !x.Config.Faults.SparesBrokers()
	if x.Config.Situations != "" || x.t.Failed() || !x.weakAcks || !hitsBrokers || x.Seeds.Single || x.Search.Replays || x.Config.Engine != nil {
		return
	}
	calm := x.InputOf(x.firstSeed).withRound(coverage.WithoutFaults, nil)
	if ranOf(x.Search.Last).In.name != calm.name { // see tryWithoutFaults
		x.Search.Try(calm.Planned())
	}
	list := ranOf(x.Search.Last).LostWrites
	x.Search.Try(xslices.Map(list, func(w lostWrites) search.Attempt { return calm.withRound(w.Name, w.Round).Planned() })...)
}
