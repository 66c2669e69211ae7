package simtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/report"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/sequence"
	"trial/sim/simtest/internal/testrun"
)

// Effects records a service's side effects, such as charges, messages or database rows. Its checks match them by id
// with the records that the brokers acknowledged:
//
//	charges := c.Effects("charges")
//	// in the service: charges.Add(string(order.Value))
//	c.Calm()
//	charges.AtLeastOnce(c.Acked("orders"))
//
// Each check waits until every record has its effect or progress stops, and then a little longer for late duplicates.
// So call it after Calm. Before it reports a loss, it waits 15 more virtual minutes; [Effects.Within] and Config.Limit
// set another time. A check that had nothing to compare in any run fails the test.
type Effects struct {
	c    *Cluster
	name string

	mu   sync.Mutex
	log  promise.Log
	dead map[int]deadEffect // by their positions in the log

	counts  map[string]int // for Count, which a service may call for each record
	tallied int            // effects of the log that counts covers

	topic   *topicEffects // nil unless the effects are the records of a topic
	readers []*promise.Reader
}

// Effects returns the side-effect recorder with this name, and creates it on first use.
func (c *Cluster) Effects(name string) *Effects {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.effects, func(e *Effects) bool { return e.name == name })
	if i < 0 {
		i = len(c.effects)
		c.effects = append(c.effects, &Effects{c: c, name: name})
	}
	return c.effects[i]
}

// Add records one side effect. id identifies the record that caused it: the record's value, or whatever [Records.By]
// selects. In Live, any goroutine may call Add. In Run, a fault may hit the service just before or after the effect.
func (e *Effects) Add(id string) { e.c.addEffect(e, id) }

func (e *Effects) add(id, machine string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.log.Add(promise.Effect{ID: id, At: e.c.Now(), Machine: machine})
}

// Taking returns a function that simulates a call to a slow server: it waits for d, and then records the effect. If ctx
// ends first, the function returns the context's error and records nothing.
func (e *Effects) Taking(d time.Duration) func(ctx context.Context, id string) error {
	return func(ctx context.Context, id string) error {
		err := e.c.sleep(ctx, d)
		if err == nil {
			e.Add(id)
		}
		return err
	}
}

// Count returns how often the effect with this id has happened so far.
func (e *Effects) Count(id string) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.counts == nil {
		e.counts = map[string]int{}
	}
	for ; e.tallied < len(e.log.Effects); e.tallied++ {
		if _, isDead := e.dead[e.tallied]; !isDead {
			e.counts[e.log.Effects[e.tallied].ID]++
		}
	}
	return e.counts[id]
}

// all returns the effects so far, in order.
func (e *Effects) all() []promise.Effect {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.withoutDead(nil)
}

// Once fails the test unless each record produced exactly one effect. Records that share an id must produce one effect
// in total. A record whose outcome is unknown to its producer may produce one effect or none. An effect also fails the
// test if it matches no record, or a record from an uncommitted transaction. In a [Cluster.Topic], a record may have
// several outputs, each of them once, if they differ in more than a timestamp or a generated id.
func (e *Effects) Once(of Records) { e.check(promise.Once, of) }

// AtLeastOnce fails the test if a record produced no effect. A record with several outputs in a [Cluster.Topic] is
// compared with itself in an extra run without faults. A missing output fails the test if it was attempted, or if a
// crash, stop or rebalance interrupted the record; otherwise it is a warning. So are avoidable duplicates, and offsets
// that stay uncommitted.
func (e *Effects) AtLeastOnce(of Records) { e.check(promise.AtLeastOnce, of) }

// AtMostOnce fails the test if a record produced more than one effect, or if an effect matches no record.
func (e *Effects) AtMostOnce(of Records) { e.check(promise.AtMostOnce, of) }

// InOrderByKey fails the test if records with the same key and partition were processed out of log order. After a
// fault, a service may rewind and repeat effects, but it must then repeat all later ones in order too; otherwise an old
// value could overwrite a newer one. Records without a key or without an effect are ignored. To check that the log
// itself has the order in which records were sent, use [Cluster.InSendOrder]. For requests, see [Requests.Begin].
func (e *Effects) InOrderByKey(of Records) { e.check(promise.InOrderByKey, of) }

// Within fails the test if a record still has no effect d after Calm, or d after the last acknowledgement if that came
// later. It waits no longer than that. Fault scenarios with bursts, single records or a larger cluster have no deadline.
func (e *Effects) Within(d time.Duration, of Records) {
	e.c.call("%s.Within %v of %d records", e.name, d, len(of))
	leave := e.c.own()
	e.c.allowed = max(e.c.allowed, d)
	leave()
	e.verify(promise.Within, of, d)
}

func (e *Effects) check(p promise.Kind, of Records) {
	e.c.call("%s.%s of %d records", e.name, p, len(of))
	e.c.outsideServices(string(p))
	e.verify(p, of, 0)
}

// verify takes the steps of package sequence. within is the time that promise.Within allows.
func (e *Effects) verify(p promise.Kind, records Records, within time.Duration) {
	c, of := e.c, e.withoutNamelessTombstones(records).inner()
	var deadline time.Duration
	if p == promise.Within && !c.noDeadline {
		deadline = c.calmed + within
		for _, r := range of {
			deadline = max(deadline, r.At+within)
		}
		c.judge(e.await(of, p, within, deadline))
	} else if c.awaitSituation(); len(of) > 0 {
		c.judge(c.exposed(func() error { return e.await(of, p, within, 0) }))
	}
	e.keepReference(of)
	e.report(p, of, within, deadline)
	c.checkResumed(e, p, of)
	e.awaitCommits(p, of)
	c.awaitLoops()
}

// guarantee returns p for some records and the effects so far. The caller owns the simulation.
func (e *Effects) guarantee(p promise.Kind, of promise.Records) sequence.Guarantee {
	c, r := e.c, e.c.observe()
	g := sequence.Guarantee{Run: r, Base: r.Surroundings}
	b := &g.Base
	b.Name, b.Title, b.Kind, b.Records, b.Effects = e.name, e.name+"."+string(p), p, c.withoutVaried(of), e.counted(of)
	b.Others, b.HowToCount = len(c.stage.Plan().Clients) > 0, "select another id with Acked(...).By(...)"
	b.Unknown = c.sentOdd() || len(of) > 0 && of[0].IsRequest() // requests without a 2xx are not among the records
	if len(of) > 0 {
		b.HowToMatch = fmt.Sprintf("The id of a record is its value, unless Acked(%q).By(func(r simtest.Record) string) selects another one", of[0].Topic)
	}
	if s := c.situation; s != nil {
		g.Resent = s.resent
	}
	if t := e.topic; t != nil {
		b.Output, b.IDs = t.name, func(r promise.Record) []string {
			id := t.id(Record(r))
			elements, _ := promise.Elements(id)
			return append(elements, id)
		}
		e.compareOutputs(&g)
	}
	return g
}

// report fails the test if p is violated, and otherwise notes what the check has shown. Effects after a deadline don't count.
func (e *Effects) report(p promise.Kind, of promise.Records, within, deadline time.Duration) {
	c := e.c
	defer c.own()()
	g := e.guarantee(p, of)
	if g.Within = within; deadline > 0 {
		g.Base.Effects = xslices.Filter(g.Base.Effects, func(x promise.Effect) bool { return x.At <= deadline })
	}
	c.ordered = c.ordered || p == promise.InOrderByKey
	if s := c.situation; s != nil {
		s.work = append(s.work, rounds.WorkOn(g.Base.Records, g.Base.Effects)...)
	}
	if c.attempt.Tolerance != nil {
		g.Tolerate(c.tolerates)
	}
	b := g.Compare()
	if !b.Holds {
		c.reportViolation(b.Title, b.Failure())
		return
	}
	if !c.sentOdd() && len(b.AmbiguousIDs()) > 0 {
		e.noteTombstoneGap(false)
	}
	excused, note := b.Excused()
	c.bookPromise(b.Check, excused)
	c.measureStandstill(b.Check)
	c.noteOutputs(b)
	c.warn(g.Run.StaleCommits())
	if note != "" {
		c.line("%s: %s", b.Title, note)
	}
	c.held(b)
}

func (c *Cluster) reportViolation(title string, found *promise.Failure) {
	where := c.where()
	c.broke(c.Now(), found.Key()+" "+where, title, found)
	c.tellVaried(found)
	c.saw.TellWait(found, "Config.Limit")
	c.mu.Lock()
	c.seen.WaitedInVain, c.saw.Waited = c.seen.WaitedInVain || c.saw.Waited > 0, 0
	c.mu.Unlock()
	if c.found == nil && found.Record.Topic != "" {
		c.found = found
	}
	var code report.Lines
	if found.Weakness == nil {
		code = c.codeOf(found)
	}
	for _, f := range found.Suspects() {
		c.note(testrun.Note{Kind: testrun.NoteSuspect, At: f.At, Spec: &f.Spec})
	}
	c.violate(found.Key()+" "+where, where+": ", found, code)
}

// step is the time between two checks for missing effects.
const step = 250 * time.Millisecond

// await waits until every record has an effect or nothing changes anymore, and then for repetitions. With a deadline other
// than 0, it waits for missing effects until then. The error says why the run has ended.
func (e *Effects) await(of promise.Records, p promise.Kind, within, deadline time.Duration) error {
	missing := make(map[string]time.Duration, len(of)) // the earliest time of an effect, by id
	for _, r := range of {
		missing[r.ID()] = r.EarliestEffect()
	}
	byPlace := sync.OnceValue(func() map[string][]promise.Record { return xslices.GroupBy(of, promise.Record.Place) })
	reach := func(id string, at time.Duration) {
		if earliest, isMissing := missing[id]; isMissing && at >= earliest {
			delete(missing, id)
		}
		e.c.probe.Reach(e.name, id)
	}
	seen, progress, short, open := 0, e.c.Now(), e.shortCounter(of, p), len(missing)
	for {
		now, all, left := e.c.Now(), e.all(), open
		for _, x := range all[seen:] {
			elements, _ := promise.Elements(x.ID)
			for _, id := range elements {
				reach(id, x.At)
			}
			if x.Letter != "" && len(byPlace()[x.Letter]) > 0 {
				x.ID = byPlace()[x.Letter][0].ID()
			}
			reach(x.ID, x.At)
		}
		seen, open = len(all), len(missing)
		if open == 0 {
			open = short(all)
		}
		if open < left {
			progress = now
		}
		if open == 0 && (p == promise.AtLeastOnce || p == promise.Within) {
			return nil
		}
		idle := e.waitEnds(p, of, all, progress, within, deadline, open == 0) - now
		if idle <= 0 {
			return nil
		}
		pause := step
		if open == 0 {
			pause = promise.Heartbeats / 2 // the groups may settle
		}
		if err := e.c.runFor(min(idle, pause)); err != nil {
			return err
		}
	}
}

// waitEnds returns when the wait for effects ends, unless more happens.
func (e *Effects) waitEnds(p promise.Kind, of promise.Records, all []promise.Effect, progress, within, deadline time.Duration, complete bool) time.Duration {
	c := e.c
	defer c.own()()
	for _, r := range e.readers {
		r.Refresh()
	}
	if c.saw.Waited = 0; deadline > 0 {
		return deadline
	}
	wait := sequence.Wait{Witness: c.saw, Progress: progress, Limit: c.ownLimit()}
	if n := len(all); n > 0 {
		wait.Active = all[n-1].At
	}
	if least := cmp.Or(within, wait.Limit); least > 0 && sequence.NeedsEffects(p) {
		wait.Until = progress + least
	}
	wait.Patient = sequence.NeedsEffects(p) && !c.Failed() // one LastWait is enough for a run that has failed
	c.adjust(&wait, p, of, all, complete)
	isCut := c.attempt.Hasty && wait.AddsLastWait()
	wait.Patient = wait.Patient && !c.attempt.Hasty
	c.mu.Lock()
	defer c.mu.Unlock()
	wait.Log = c.faultLog
	_, end := wait.End(c.Now(), complete)
	if c.Now() >= end && !complete {
		if wait.GiveUp(c.Now()); isCut {
			c.seen.CutShort = cmp.Or(c.seen.CutShort, len(c.log.Script.Calls))
		}
	}
	return end
}
