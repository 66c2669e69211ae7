package simtest

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/where"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/simtest/internal/testrun"
)

// situation is the state of a run that has one.
type situation struct {
	rounds.Injector
	c        *Cluster
	replicas rounds.Replicas
	work     []rounds.Work // that the checks of effects have shown
	odd      bool          // a record was sent that no check knows
	varied   []varied
	resent   promise.Records // that an event has sent again
	faults   service.Round
}

// beginSituation schedules a round whose times count from the start of the run.
func (c *Cluster) beginSituation(round service.Round) {
	s := &situation{c: c, faults: round, replicas: rounds.Replicas{Tap: c.saw.Tap, Running: c.stage.Up}}
	s.Stage, s.Host, c.situation = c.stage, s, s
	c.stage.OnFault(s.Struck)
	c.stage.At(round[0].At, func() {
		for _, v := range c.hosted() {
			s.replicas.Watch(time.Duration(round[0].At), v.Name(), v.Machines())
		}
	})
	if slices.ContainsFunc(round, func(f faults.Fault) bool { return f.Action == service.AddTopics }) {
		admin, err := c.stage.Admin(adminName, c.stage.AsSuperUser)
		if err != nil {
			s.Invalid(err)
			return
		}
		c.admin = admin
	}
	s.Schedule(0, round)
	s.OnEnd = s.ended
	c.cfg.Limit += s.length() // the waits of the test must outlast the faults
}

// lengthOf returns how long the faults of a round can last together.
func lengthOf(round service.Round) (d time.Duration) {
	for _, f := range round {
		d += time.Duration(f.Longest())
	}
	return d
}

// length is lengthOf for its round. It accepts nil.
func (s *situation) length() time.Duration {
	if s == nil {
		return 0
	}
	return lengthOf(s.faults)
}

// patience is the part of length in which faults wait until a service gives up. It accepts nil.
func (s *situation) patience() time.Duration {
	if s == nil {
		return 0
	}
	return lengthOf(xslices.Filter(s.faults, awaitsGiveUp))
}

func awaitsGiveUp(f faults.Fault) bool { return f.Until.Kind == faults.GaveUp }

// ended sends the records that the feeds have kept for the time after a long fault.
func (s *situation) ended(promise.Fault) {
	for _, f := range s.c.feeds {
		sent := f.sendReserve()
		s.Until = max(s.Until, sent)
	}
}

func (c *Cluster) hosted() []hosted {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.services
}

func (s *situation) At(at time.Duration, f func()) { s.Stage.At(clock.Instant(at), f) }

func (s *situation) Invalid(err error) {
	s.c.failed(testrun.Failure{Key: testrun.SituationKey, At: s.Stage.Now(), Text: err.Error()})
}

func (s *situation) Requests(class string) int {
	return rounds.SentRequests(s.replicas.Tap, machinesOf(s.c.hosted()), class)
}

func (s *situation) Hit(_ *rounds.Injection, f faults.Fault, _ []string) bool {
	if service.IsEvent(f) { // Cluster.struck gets the others
		s.c.tell(f.At, 0, f, nil, f)
	}
	if awaitsGiveUp(f) {
		for _, load := range s.c.feeds {
			load.keepReserve()
		}
	}
	return true
}

func (s *situation) Cause(in *rounds.Injection) {
	if g := where.OfTarget(catalog.Live, in.Fault); g.Need != catalog.Nothing {
		in.Explain("%v", g.Need)
		return
	}
	if in.Action == service.AddTopics {
		s.addTopics(in)
		return
	}
	feeds := xslices.Filter(s.c.feeds, func(f *feed) bool { return len(f.left) > 0 })
	if len(feeds) == 0 {
		in.Explain("no SendEvery workload was running that this event could change")
		return
	}
	v := service.VariationOf(in.Fault)
	if in.Action == service.VariedRecord && v.Field != service.Timestamp {
		in.Explain("the test chooses its own record values, so Trial can vary only %s", service.Timestamp)
		return
	}
	for _, f := range feeds {
		if in.Action == service.VariedRecord {
			s.varied = append(s.varied, f.vary(v))
		} else {
			f.change(in.Fault)
		}
		if in.Action == service.RepeatedRecord {
			s.resent = append(s.resent, promise.Record{Topic: f.topic, Key: f.latest.key, Value: f.latest.value})
		}
	}
	s.odd = s.odd || in.For == 0
}

// addTopics leaves the new topics empty, because the test owns its records and their checks.
func (s *situation) addTopics(in *rounds.Injection) {
	for _, topic := range xslices.Union(xslices.Map(s.c.feeds, func(f *feed) string { return f.topic })) {
		s.AddTopics(in, s.c.admin, topic, func(string) {})
	}
}

// awaitSituation waits until the faults of a situation have ended. It does nothing in other runs.
func (c *Cluster) awaitSituation() {
	if s := c.situation; s != nil {
		c.pollUntil(func() bool { return !s.Waits() && c.Now() >= s.Until })
	}
	c.awaitStops()
}

// pollUntil waits for a condition that reads the simulation.
func (c *Cluster) pollUntil(done func() bool) {
	holds := func() bool {
		defer c.own()()
		return done()
	}
	for !holds() {
		c.judge(c.runFor(step))
	}
}

// endSituation follows the function of the test. It checks the replicas, and makes the survey.
func (c *live) endSituation() {
	c.awaitSituation()
	s := c.situation
	if s != nil {
		s.checkReplicas()
	}
	acked := c.acked()
	defer c.own()()
	survey, missed, deviation := c.surveyOf(acked), "", ""
	if survey.Pace = c.measured; s != nil {
		for _, p := range c.producers {
			s.work = append(s.work, xslices.Map(p.sent, func(x *Sent) rounds.Work { return rounds.Work{From: x.at, To: x.at} })...)
		}
		survey.Outlasted, survey.Misplaced = s.Outlasted(), c.saw.Misplaced(s.Injections[0].Due)
		deviation, missed = s.Deviation(), s.Missed(append(s.work, rounds.WorkOn(acked, nil)...))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Survey, c.seen.Missed, c.seen.AsPlanned = survey, missed, deviation == ""
}

func (s *situation) checkReplicas() {
	c, began := s.c, s.c.Now()
	c.pollUntil(func() bool {
		return len(s.replicas.Silent(began)) == 0 || c.Now() > began+s.replicas.Limit()+c.saw.Pace.Slack()
	})
	defer c.own()()
	if f := s.replicas.Dead(began, c.Now()); f != nil {
		c.broke(c.Now(), f.Key(), "the membership of "+f.Replica, f)
		c.violate(f.Key(), "", f, nil)
	}
}

// warmUp is enough for a group to form, and to commit its first offsets.
const warmUp = 10 * time.Second

func (c *live) surveyOf(acked promise.Records) *testrun.Survey {
	x, records := &testrun.Survey{Timed: c.allowed > 0}, 0
	if len(acked) > 0 {
		first, last := acked[0], acked[len(acked)-1]
		x.Healthy = (first.At + min(warmUp, (last.At-first.At)/3)).Round(time.Millisecond)
		records = xslices.Count(acked, func(r promise.Record) bool { return r.Topic == first.Topic })
	}
	for e := range c.saw.Tap.History.All() {
		if e.Kind == history.Delivered && slices.ContainsFunc(c.hosted(), func(v hosted) bool { return slices.Contains(v.Machines(), c.saw.Tap.Machine(e)) }) {
			x.FirstRead = time.Duration(e.At).Truncate(time.Millisecond) - time.Millisecond
			break
		}
	}
	x.Events = c.harmlessEvents(acked)
	for _, v := range c.hosted() {
		s := rounds.Survey(c.saw.Tap, v.Name(), v.Machines())
		for _, calls := range rounds.Calls(c.stage, s.Machines, func(node string) string { return node }) {
			s.Peers = append(s.Peers, service.NewPeer(calls.Peer, calls.Count, records))
		}
		if calls := c.db.CallsOf(s.Machines); calls > 0 {
			s.Transactions = service.NewPeer("", calls, records).Calls
		}
		if len(s.Machines) > 0 {
			x.Services = append(x.Services, s)
		}
	}
	return x
}
