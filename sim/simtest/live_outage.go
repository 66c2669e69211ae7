package simtest

import (
	"cmp"
	"slices"
	"time"

	"trial/clock"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/sequence"
)

// The times of a fault that stays.
const (
	// outagePause delays the second half of the load, so that the services have work after the failover and after a session.
	outagePause = 70 * time.Second
	// outageLoad limits the wait for the end of a load, and for a fault to become tolerable.
	outageLoad = 10 * time.Minute
	outageStep = 2 * time.Second
)

// outageWatch follows a fault that stays, until a later check of effects can judge it. The function of the test may wait anywhere.
type outageWatch struct {
	rounds.Outage
	c      *live
	halves map[*feed]int // of the records that were left at the fault
	loaded time.Duration // when the load has ended, or 0
}

// watchOutage does nothing unless the situation has a fault that stays.
func (c *live) watchOutage() {
	s := c.situation
	if s == nil || c.overtime != nil && c.overtime.Idle {
		return
	}
	i := slices.IndexFunc(s.Injections, func(in *rounds.Injection) bool { return service.Stays(in.Fault) })
	if i < 0 {
		return
	}
	go c.newOutageWatch(&s.Injector).run(s.Injections[i])
}

func (c *live) newOutageWatch(j *rounds.Injector) *outageWatch {
	c.watchesOutage.Store(true)
	w := &outageWatch{c: c, halves: map[*feed]int{}}
	w.Outage = rounds.Outage{Injector: j, Executor: catalog.Live, Witness: c.saw, Services: w.services, Started: w.started}
	return w
}

func (w *outageWatch) services() []service.Service { return w.c.surveyOf(nil).Services }

func (w *outageWatch) started(machine string) time.Duration {
	r := w.c.observe()
	return lastEnd(machine, r.Faults, r.Surroundings.Crashes)
}

func (w *outageWatch) run(fault *rounds.Injection) {
	c := w.c
	ends := w.repeat(fault.Due-c.Now()+step, func(now time.Duration) bool { return w.look(fault, now) })
	if ends {
		c.tellEnd(c.now(), "calm", nil)
		c.endFaults()
	}
}

// repeat calls look after a pause and then at intervals, until that returns true. It returns false if the run has ended before.
func (w *outageWatch) repeat(pause time.Duration, look func(now time.Duration) bool) (ends bool) {
	for c := w.c; !ends; pause = outageStep {
		select {
		case <-time.After(pause):
		case <-c.ctx.Done():
			return false
		}
		leave, err := c.enter()
		if err != nil {
			return false
		}
		ends = look(c.Now())
		leave()
	}
	return true
}

// endFaults does not wait for the cluster. The function of the test notices if the run has ended.
func (c *live) endFaults() {
	_ = c.b.Do(func(s *run.Stage) { _ = s.Calm() })
}

// look reports whether the fault ends now.
func (w *outageWatch) look(fault *rounds.Injection, now time.Duration) bool {
	c, isLate := w.c, now > fault.Due+outageLoad+w.Witness.Pace.NextWrite()
	lasts := w.Lasts(now)
	if !lasts && isLate {
		fault.Explain("the services need not work under this fault")
		w.Injector.Until = now
		return true
	}
	w.pauseLoad()
	isSent := !slices.ContainsFunc(c.producers, func(p *Producer) bool { return p.due > 0 || p.p.Open() > 0 })
	decided := w.decide(now, isSent || isLate)
	if !lasts || !decided {
		return false
	}
	w.keep(now)
	return w.End(now)
}

// decide reports whether a longer fault would tell no more. isLoaded says that it need not wait for further records.
func (w *outageWatch) decide(now time.Duration, isLoaded bool) bool {
	if w.loaded == 0 && w.Ripe(now) && isLoaded {
		w.loaded = now
	}
	return w.Hopeless() || w.loaded > 0 && now > w.loaded && (now > w.loaded+outagePause+w.Limit() || w.seemsDone())
}

// keep saves the outage for reviewOutage.
func (w *outageWatch) keep(now time.Duration) {
	w.c.outages = w.Keep(w.c.outages, now)
	w.c.noteStandstill(w.Standstill)
}

func (w *outageWatch) pauseLoad() {
	for _, f := range w.c.feeds {
		w.halves[f] = cmp.Or(w.halves[f], len(f.left)/2)
		if len(f.left) <= w.halves[f] {
			f.silence = clock.Duration(outagePause)
		}
	}
}

// seemsDone reports whether the services have committed their input, and have had as many effects. It only saves time, because the
// checks of effects decide.
func (w *outageWatch) seemsDone() bool {
	c, all := w.c, service.Service{}
	for _, s := range w.services() {
		all.Reads, all.Writes = append(all.Reads, s.Reads...), append(all.Writes, s.Writes...)
	}
	acked := c.acked()
	input := xslices.Filter(acked, func(r promise.Record) bool { return slices.Contains(all.Reads, r.Topic) })
	effects := xslices.Count(acked, func(r promise.Record) bool { return slices.Contains(all.Writes, r.Topic) })
	c.mu.Lock()
	logs := c.effects
	c.mu.Unlock()
	for _, e := range logs {
		if e.topic == nil {
			effects += len(e.all())
		}
	}
	return len(input) > 0 && effects >= len(input) && !slices.ContainsFunc(input, c.saw.Uncommitted)
}

// reviewOutage follows a check whose promise holds now. It must have held before the end of a fault that has stayed, too. The
// caller owns the simulation.
func (c *live) reviewOutage(b *promise.Check) {
	if !sequence.NeedsEffects(b.Kind) {
		return
	}
	for _, outage := range c.outages {
		standstill, f := outage.Review(b, c.allowed)
		c.noteStandstill(standstill)
		if f != nil {
			c.broke(outage.At(), f.Key()+" "+c.where(), b.Title, f)
			c.violate(f.Key()+" "+c.where(), c.where()+": ", f, nil)
			return
		}
	}
}

func (c *live) noteStandstill(s service.Standstill) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := &c.seen.Standstill; known.Warning == "" {
		s.Longest = max(s.Longest, known.Longest)
		*known = s
	}
}
