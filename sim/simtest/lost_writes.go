package simtest

import (
	"slices"

	"trial/clock"
	"trial/internal/service"
	"trial/internal/service/coverage"
	"trial/internal/service/rounds"
	"trial/internal/service/search"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// lostWrites is a situation of service.Service.LostWrites, with the times of one run.
type lostWrites struct {
	Name  string
	Round service.Round
}

// surveyServices notes how the services of a complete run have used the brokers.
func (c *Cluster) surveyServices() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Services, c.seen.Silent = len(c.services), len(c.services) > 0
	c.seen.Instances, c.seen.Clients = run.Machines(c.stage), run.Clients(c.stage)
	for _, v := range c.services {
		s := rounds.Survey(c.saw.Tap, v.Name(), v.Machines())
		c.seen.Silent = c.seen.Silent && len(s.Requests) == 0
		if len(s.WeakAcks) == 0 {
			continue
		}
		for _, b := range c.saw.Tap.AckedBatches() {
			if slices.Contains(s.Machines, b.Machine) {
				c.seen.LostWrites = append(c.seen.LostWrites, xslices.Map(s.LostWrites(c.brokers), func(x service.Situation) lostWrites {
					return lostWrites{s.Name + ": " + x.Name, x.Round.Shifted(clock.Ms(b.Sent.Milliseconds()))}
				})...)
				break
			}
		}
	}
}

// tryLostWrites follows the seeds of a test without Config.Situations. Random faults seldom show what acks=1 loses.
func (x *executor) tryLostWrites() {
	hitsBrokers := x.cfg.Faults != NoFaults && !x.cfg.Faults.sparesBrokers()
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
