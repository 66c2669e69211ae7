package simtest

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/bubble"
	"trial/sim/cluster/run"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testconfig"
	"trial/sim/simtest/internal/testrun"
)

// newCluster returns the cluster of a run, without its simulation.
func newCluster(r *testrun.Test, a testrun.Attempt, h testrun.Hooks) *Cluster {
	return &Cluster{
		test: r, cfg: r.Config, attempt: a, sink: h.Note, seen: testrun.Seen{Screened: a.Screened}, brokers: a.Plan.BrokerNames(),
		topicNames: xslices.Map(r.Config.Topics, func(t testconfig.Topic) string { return t.Name }),
		rng:        rand.New(rand.NewPCG(a.Plan.Seed, 1)), waiting: map[string]string{},
	}
}

// watch attaches the cluster to its new simulation, and returns the round that the run must schedule.
func (c *Cluster) watch(s *run.Stage) service.Round {
	a := c.attempt
	c.stage, c.clientFaults.Stage, c.clientFaults.Config = s, s, &c.cfg
	c.park()
	c.saw = promise.Watch(s)
	c.saw.Rerun, c.saw.Pace.Effects = a.Rerun, a.Pace
	s.OnFault(c.struck)
	c.saw.WatchLoops(func() { // whatever the test function waits for
		if !c.allowsLoops() {
			c.checkSoon(c.checkLoops)
		}
	})
	if a.RepeatsFaults {
		c.clientFaults.Follow(a.Plan, &c.saw.Tap.History, func(added faults.Schedule) {
			c.note(testrun.Note{Kind: testrun.NotePhase, Faults: xslices.Map(added, service.WithTime)})
		})
	}
	return c.chooseTimeouts(a)
}

// form waits until the topics exist, and until they are in sync if that happens before
// the first fault.
func (c *Cluster) form() {
	ready := Condition{holds: func(c *Cluster) bool { return c.stage.Ready() }}
	err := c.until("", testrun.FormingFor, func() bool { return c.hold([]Condition{ready}) })
	seesTopics := c.cfg.Engine == nil // the run may learn of another engine's topics later
	if err == nil && seesTopics || c.ended() != nil {
		return
	}
	allLed := run.AllLed(c.stage)
	led := Condition{holds: func(*Cluster) bool { return allLed() }}
	err = c.until("every topic created, with a leader for each partition", testrun.FormingLimit, func() bool { return c.hold([]Condition{led}) })
	if err != nil && c.ended() == nil {
		c.fail("forming", "%v", err)
	}
}

// play calls the function, and then afterwards if it has returned nil. Fatalf ends its goroutine.
func (c *Cluster) play(fn func(*Cluster) error, afterwards func()) {
	defer func() {
		if p := recover(); p != nil {
			c.panicked(p)
		}
		for _, check := range c.lateChecks {
			check()
		}
	}()
	c.configureGroups()
	err := fn(c)
	c.exit.returned = true
	c.mu.Lock()
	c.seen.Complete = err == nil
	c.mu.Unlock()
	if err != nil {
		c.failed(testrun.Failure{Key: "returned error", At: c.now(), Text: "the function returned: " + err.Error()})
		return
	}
	afterwards()
}

// panicked notes a panic that a deferred call has recovered.
func (c *Cluster) panicked(p any) {
	c.exit.panicked, c.exit.at, c.exit.trace = p, c.where(), debug.Stack()
}

// ending records how the function ended.
func (c *Cluster) ending() {
	if e := &c.exit; e.panicked != nil {
		c.failed(testrun.Failure{Key: testrun.PanicKey + e.at, At: c.now(), Text: fmt.Sprintf("%s: panic: %v", e.at, e.panicked)})
	}
}

// verdict adds the violations that the checkers reported.
func (c *Cluster) verdict(r *run.Result) {
	at := clock.Instant(r.Virtual)
	c.seen.Returned = r.HashAtFinish
	c.noteUnfired()
	c.seen.SkippedShares = c.saw.SkippedShares()
	c.noteWeaknesses(r.Weaknesses)
	c.seen.Durability = testrun.Durability{Margin: r.Margin, Risks: r.Risks, Lost: r.Lost > 0 || len(r.LossesIn) > 0}
	onlyLost := r.First() == run.LossRule
	switch {
	case r.Verdict == run.Empty, r.Verdict == run.Exhausted && len(c.log.Fails) > 0: // a loop leaves a long history
	case len(r.Violations) > 0 && !onlyLost:
		v := r.Violations[0]
		c.seen.BreaksRule = true
		f := testrun.Failure{Key: v.Rule, At: v.At, Text: fmt.Sprintf("rule %s: %s", checks.RuleTitle(v.Rule), v.Sentence().With(c.nameOf))}
		if v.Rule == testrun.PanicRule && c.cfg.Engine != nil {
			f.Text += "\n  " + strings.Join(v.Events, "\n  ") // its stack
		}
		// A violation from before the function failed comes first.
		i := slices.IndexFunc(c.log.Fails, func(f testrun.Failure) bool { return f.At > v.At })
		if i < 0 {
			i = len(c.log.Fails)
		}
		c.log.Fails = slices.Insert(c.log.Fails, i, f)
	case r.Failed() && !onlyLost:
		c.log.Fails = append(c.log.Fails, testrun.Failure{Key: string(r.Verdict), At: at, Text: string(r.Verdict) + ": " + r.Note})
	default:
		c.judgeLosses(r)
	}
}

// nothingWritten says why a run without records has none, and what to do.
func (c *Cluster) nothingWritten() string {
	sent, failed, why := 0, 0, error(nil)
	for _, p := range c.producers {
		sent += len(p.sent)
		for _, s := range p.sent {
			if s.Done() {
				failed, why = failed+1, s.s.Err
			}
		}
	}
	if failed == 0 {
		return "send records, or set Config.Idle"
	}
	return fmt.Sprintf("%d of %d records failed, the last one with %v", failed, sent, why)
}

// endsEarly reports whether the run has the failure at which its attempt ends, without the final checks.
func (c *Cluster) endsEarly() bool { return c.Failed() && c.log.Fails[0].Key == c.attempt.EndsAt }

// complete adds the ends of the services to an outcome, and all that the run has noted.
func (c *Cluster) complete(o testrun.Outcome) testrun.Outcome {
	for _, s := range c.services {
		c.tellEnds(s)
		c.noteExits(s, o.Result.Virtual > 0)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	o.Journal, o.Seen = c.log, c.seen
	return o
}

// fewExits is the number of ends of a service in a report.
const fewExits = 5

// tellEnds adds what a report must say about a service.
func (c *Cluster) tellEnds(s hosted) {
	o := &c.seen
	if p, ok := s.(*bubble.Program); ok && c.Failed() { // first, because a report has only the last lines, and must not lose a panic
		lines := p.Output()
		o.Ends = append(o.Ends, lines[max(len(lines)-testrun.FewLines, 0):]...)
	}
	exits := s.Exits()
	for _, e := range exits[:min(len(exits), fewExits)] {
		if e.Err != nil {
			o.Ends = append(o.Ends, fmt.Sprintf("%s  %s exited: %v", testrun.Millis(clock.Instant(e.At)), e.Machine, withCause(e.Err)))
		}
	}
	if n := len(exits) - fewExits; n > 0 {
		o.Ends = append(o.Ends, fmt.Sprintf("%s exited %s", s.Name(), phrase.Count(n, "more time")))
	}
	if s, ok := s.(*Service); ok {
		o.Ends = append(o.Ends, s.Warnings()...)
	}
}

// park lets the run park its brokers while they are healthy. A written fault that waits for their timers, messages or files keeps
// them awake until it strikes.
func (c *Cluster) park() {
	const generated = 5 * clock.Second // all that parking holds happens more often than this
	switch {
	case c.cfg.TestsBrokers():
	case c.cfg.Plan != nil:
		run.Park(c.stage, clock.Duration(clock.Never))
	default:
		run.Park(c.stage, generated)
	}
}
