package kafka

import (
	"container/list"
	"slices"

	"trial/engine"
	"trial/engine/kafka/ondemand"
	"trial/engine/timers"
)

// ruleChanges has the requests in progress that a change of the rules affects.
type ruleChanges struct {
	added     bool             // AddDisturbance was called
	installed []*ondemand.Rule // also those that affect no further request
	delayed   []delayedResponse
	fetches   list.List // of *delayedFetch, one for each connection that has fetched
}

// delayedResponse is a response that waits for the delay of a rule.
type delayedResponse struct {
	rule  *ondemand.Rule
	timer *engine.Timer
}

// Disturb replaces the rules for requests that get an error or a late response on demand. Responses that a removed rule
// delays are sent now. A broker without rules skips their checks.
func (b *Broker) Disturb(rules []*ondemand.Rule) {
	q := &b.ruleChanges
	for _, x := range rules {
		if !slices.Contains(q.installed, x) {
			b.endFetchWaits(x)
		}
	}
	for _, d := range q.delayed {
		if d.timer.Armed() && !slices.Contains(rules, d.rule) {
			b.h.SetTimer(d.timer, b.h.Now())
		}
	}
	q.installed, b.disturbances = slices.Clone(rules), slices.Clone(rules)
	b.dropEndedRules()
}

// AddDisturbance adds a rule without a delay. It affects only requests that arrive later.
func (b *Broker) AddDisturbance(x *ondemand.Rule) {
	b.disturbances, b.ruleChanges.added = append(b.disturbances, x), true
}

// Disturbed reports whether the broker has got a rule from AddDisturbance.
func (in Inspector) Disturbed() bool { return in.b.ruleChanges.added }

func (b *Broker) dropEndedRules() {
	if b.disturbances = slices.DeleteFunc(b.disturbances, (*ondemand.Rule).Over); len(b.disturbances) == 0 {
		b.disturbances = nil
	}
}

// endFetchWaits ends the waits of the fetch requests that a new rule matches, as max.wait.ms does. Otherwise they would
// return the next records without the effect of the rule.
func (b *Broker) endFetchWaits(x *ondemand.Rule) {
	for e := b.ruleChanges.fetches.Front(); e != nil; e = e.Next() {
		if f := e.Value.(*delayedFetch); f.watching && f.r.matches(x) {
			b.h.SetTimer(&f.timer, b.h.Now())
		}
	}
}

// delayed reports whether the response must wait for the delay of a rule.
func (r *request) delayed() bool {
	return r.disturbance.delay != nil && slices.Contains(r.b.ruleChanges.installed, r.disturbance.delay)
}

// startDelay sets the timer that ends the delay of the response.
func (r *request) startDelay(t *engine.Timer) {
	q, x := &r.b.ruleChanges, r.disturbance.delay
	r.disturbance.delay = nil
	q.delayed = append(q.delayed, delayedResponse{x, t})
	r.b.h.SetTimer(t, r.b.h.Now().Add(x.Delay))
}

// endDelay is called when a timer is no longer in use for a delay.
func (q *ruleChanges) endDelay(t *engine.Timer) {
	q.delayed = slices.DeleteFunc(q.delayed, func(d delayedResponse) bool { return d.timer == t })
}

// postpone delays a complete response. It reads the logs again when the time has passed.
func (f *delayedFetch) postpone() {
	f.unwatch()
	if f.conn.cancel == nil {
		f.b.metrics.DelayedFetches++
		f.conn.cancel = f.onCancel
	}
	f.timer.Parks = false
	f.r.startDelay(&f.timer)
}

// sendLater sends the response to a finished request after its delay, unless the connection ends before.
func (r *request) sendLater(buf *engine.Buf) {
	c, t := r.conn, &engine.Timer{}
	t.Class, t.Fire = timers.DelayedResponse, func() {
		c.cancel = nil
		c.b.ruleChanges.endDelay(t)
		c.b.idle.use(c)
		c.b.h.Send(c.id, buf)
	}
	c.cancel = func() {
		c.b.ruleChanges.endDelay(t)
		c.b.h.StopTimer(t)
		c.b.h.Release(buf)
	}
	r.startDelay(t)
}
