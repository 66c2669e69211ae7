package simtest

import (
	"trial/internal/service/coverage"
	"trial/internal/service/search"
	"trial/internal/xslices"
)

// tryLostWrites follows the seeds of a test without Config.Situations. Random faults seldom show what acks=1 loses.
func (x *executor) tryLostWrites() {
	hitsBrokers := x.cfg.Faults != noFaults && !x.cfg.Faults.sparesBrokers()
	if x.cfg.Situations != "" || x.t.Failed() || !x.weakAcks || !hitsBrokers || x.seeds.Single || x.search.Replays || x.cfg.Engine != nil {
		return
	}
	calm := x.inputOf(x.firstSeed).withRound(coverage.WithoutFaults, nil)
	if ranOf(x.search.Last).in.name != calm.name { // see tryWithoutFaults
		x.search.Try(calm.planned())
	}
	list := ranOf(x.search.Last).LostWrites
	x.search.Try(xslices.Map(list, func(w lostWrites) search.Attempt { return calm.withRound(w.Name, w.Round).planned() })...)
}
