package simtest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"trial/faults"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/xslices"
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
func (e *Effects) Add(id string) {
	switch t := e.c.thread; {
	case e.c.live != nil:
		e.addLive(id)
	case t != nil:
		t.atEffect(faults.Before)
		e.add(id, t.replica.name)
		t.atEffect(faults.After)
	default:
		e.add(id, "")
	}
}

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
	return xslices.Count(e.all(), func(x promise.Effect) bool { return x.ID == id })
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
	e.c.script.call(e.c, "%s.Within %v of %d records", e.name, d, len(of))
	of = e.withoutNamelessTombstones(of)
	leave := e.c.own()
	e.c.allowed = max(e.c.allowed, d)
	leave()
	if e.c.noDeadline {
		e.awaitAndReport(promise.AtLeastOnce, promise.Within, of.inner(), d)
		return
	}
	records, from := of.inner(), e.c.calmed
	for _, r := range of {
		from = max(from, r.At)
	}
	late := func() bool {
		defer e.c.own()()
		b := e.compare(promise.Within, records)
		return b.Broken() || len(e.all()) == 0 || slices.ContainsFunc(records, func(r promise.Record) bool { return b.Compared.Lacks(r.ID()) })
	}
	for e.c.Now() < from+d && late() {
		e.c.judge(e.c.runFor(min(step, from+d-e.c.Now())))
	}
	e.report(func() *promise.Check {
		b := e.compare(promise.Within, records)
		b.Effects = slices.DeleteFunc(slices.Clone(b.Effects), func(x promise.Effect) bool { return x.At > from+d })
		b.Late = fmt.Sprintf(" %v after the faults", d)
		return b
	})
	e.keepReference(records)
	e.c.awaitCommits(records)
	e.c.awaitLoops(false)
}

func (e *Effects) check(p promise.Kind, records Records) {
	e.c.script.call(e.c, "%s.%s of %d records", e.name, p, len(records))
	e.c.outsideServices(string(p))
	of := e.withoutNamelessTombstones(records).inner()
	e.awaitAndReport(p, p, of, 0)
}

// awaitAndReport waits as long as the guarantee waitFor requires, and then checks p. within is the time that the test allows for a
// missing effect, or 0.
func (e *Effects) awaitAndReport(waitFor, p promise.Kind, of promise.Records, within time.Duration) {
	e.c.awaitSituation()
	if !e.c.hasDefaultLimit() {
		within = cmp.Or(within, e.c.cfg.Limit)
	}
	if len(of) > 0 {
		e.c.judge(e.c.exposed(func() error { return e.await(of, waitFor, within) }))
	}
	e.keepReference(of)
	e.report(func() *promise.Check { return e.compare(p, of) })
	if p != promise.AtMostOnce && p != promise.InOrderByKey {
		e.c.awaitCommits(of)
	}
	e.c.awaitLoops(false)
}

func (e *Effects) compare(p promise.Kind, of promise.Records) *promise.Check {
	b := &promise.Check{
		Name: e.name, Title: e.name + "." + string(p), Kind: p, Records: e.c.withoutVaried(of), Effects: e.counted(of), Others: len(e.c.stage.Plan().Clients) > 0,
		Sent:       e.c.everySent,
		HowToCount: "select another id with Acked(...).By(...)",
	}
	if len(of) > 0 {
		b.HowToMatch = fmt.Sprintf("The id of a record is its value, unless Acked(%q).By(func(r simtest.Record) string) selects another one", of[0].Topic)
	}
	if t := e.topic; t != nil {
		b.Output, b.IDs = t.name, func(r promise.Record) []string {
			id := t.id(Record(r))
			elements, _ := promise.Elements(id)
			return append(elements, id)
		}
	}
	e.c.mu.Lock()
	e.c.saw.Excuse(b, e.c.script.story)
	if s := e.c.situation; s != nil {
		e.c.saw.AllowResent(b, machinesOf(e.c.services), s.resent)
	}
	e.c.mu.Unlock()
	e.c.ordered = e.c.ordered || p == promise.InOrderByKey
	b.Unknown = len(of) > 0 && of[0].IsRequest() // requests without a 2xx are not among the records
	if e.c.sentOdd() {
		b.Unknown = true
	}
	if e.topic != nil {
		e.compareOutputs(b)
	}
	return b
}

// violated returns the check that compare makes, or nil if its promise holds.
func (e *Effects) violated(compare func() *promise.Check) *promise.Check {
	c := e.c
	defer c.own()()
	b := compare()
	if s := c.situation; s != nil {
		s.work = append(s.work, rounds.WorkOn(b.Records, b.Effects)...)
	}
	if len(b.Records) > 0 && b.Broken() {
		return b
	}
	if !c.sentOdd() && len(b.AmbiguousIDs()) > 0 {
		e.noteTombstoneGap(false)
	}
	excused, note := b.Excused()
	c.bookPromise(b, excused)
	c.measureStandstill(b)
	c.noteWindows(b)
	c.noteOutputs(b)
	c.measurePace(b)
	if note != "" {
		c.line("%s: %s", b.Title, note)
	}
	return nil
}

// report fails the test if the promise of the check that compare makes is broken.
func (e *Effects) report(compare func() *promise.Check) {
	compare = e.c.withoutTolerated(compare)
	c, b := e.c, e.violated(compare)
	if b == nil {
		c.reviewOutage(compare)
		return
	}
	b.Crashes, b.Transactions, b.RolledBack = crashesOf(c.hosted()), c.db.committed(), c.db.rolledBack()
	defer c.own()()
	c.mu.Lock()
	faults := c.script.story
	c.mu.Unlock()
	where := c.where()
	found := b.Explain(c.saw, faults)
	c.broke(found.Key()+" "+where, b.Title, found, b.Crashes)
	c.tellVaried(found)
	c.saw.TellWait(found, "Config.Limit")
	c.mu.Lock()
	c.seen.WaitedInVain, c.saw.Waited = c.seen.WaitedInVain || c.saw.Waited > 0, 0
	c.mu.Unlock()
	if c.found == nil && found.Record.Topic != "" {
		c.found = found
	}
	code := ""
	if found.Weakness == nil {
		code = c.codeOf(found, b.Crashes)
	}
	for _, f := range found.Suspects() {
		c.note(note{Kind: noteSuspect, At: f.At, Text: f.Text})
	}
	c.violate(found.Key()+" "+where, where+": ", found, code)
}

// step is the time between two checks for missing effects.
const step = 250 * time.Millisecond

// await waits until every record has an effect or nothing changes anymore, and then for repetitions. It has a limit
// that counts from the last record that got its effect. The error says why the run has ended.
func (e *Effects) await(of promise.Records, p promise.Kind, within time.Duration) error {
	missing, ids, earliest := map[string]bool{}, map[string]string{}, map[string]time.Duration{}
	for _, r := range of {
		id := r.ID()
		missing[id], ids[promise.Place(r)], earliest[id] = true, id, r.EarliestEffect()
	}
	seen, progress, short, open := 0, e.c.Now(), e.shortCounter(of, p), len(missing)
	for {
		now, all, left := e.c.Now(), e.all(), open
		for _, x := range all[seen:] {
			elements, _ := promise.Elements(x.ID)
			for _, id := range append(elements, cmp.Or(ids[x.Letter], x.ID)) {
				if x.At >= earliest[id] {
					delete(missing, id)
				}
				e.noteReached(id)
			}
		}
		seen, open = len(all), len(missing)
		if open == 0 {
			open = short(all)
		}
		if open < left {
			progress = now
		}
		if open == 0 && p == promise.AtLeastOnce {
			return nil
		}
		idle := e.waitEnds(p, of, all, progress, within, open == 0) - now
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
func (e *Effects) waitEnds(p promise.Kind, of promise.Records, all []promise.Effect, progress, within time.Duration, complete bool) time.Duration {
	defer e.c.own()()
	for _, r := range e.readers {
		r.Refresh()
	}
	wait := rounds.Wait{Witness: e.c.saw, Progress: progress, Limit: e.c.limitForEffects(complete)}
	if e.c.live == nil {
		wait.Limit, wait.Hasty = e.c.limitForGroups(), p == promise.AtMostOnce // that promise expects missing effects
	}
	if wait.Limit > 0 && e.c.hasDefaultLimit() { // the default limit assumes client timeouts of at most five minutes
		wait.Limit += 2 * max(e.c.saw.Tap.Timeout()-defaultLimit, 0)
	}
	if !complete && e.c.saw.Tap.Connected() && (p != promise.AtMostOnce || len(all) == 0) {
		wait.Assumed = e.c.assumedPace(of, all)
		wait.Limit += wait.Assumed.Slack()
	}
	if n := len(all); n > 0 {
		wait.Active = all[n-1].At
	}
	if p != promise.AtMostOnce && p != promise.InOrderByKey { // those allow missing effects
		// One such wait is enough for a run that has failed. Without services, only the function of Run itself could add an effect.
		wait.Patient = within == 0 && wait.Assumed.Effects == 0 && !e.c.hasty && !e.c.Failed() && (e.c.live != nil || len(e.c.hosted()) > 0)
		if within > 0 {
			wait.Until = progress + within
		}
	}
	_, end := wait.End(e.c.Now(), complete)
	e.c.saw.Waited = 0
	if now := e.c.Now(); now >= end && !complete && wait.Patient {
		e.c.saw.Waited = now - progress
	}
	return end
}
