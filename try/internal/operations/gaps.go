package operations

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/verdict"
)

// A history can be linearizable only because it shows too little. The gaps here say what it lacks. One that is Closed in any run is not
// reported, so chance alone causes none.

// unansweredGap reports an operation whose process went on without printing a result. That result may have been the wrong one.
func (c *Checker) unansweredGap(o *operation) []verdict.Shortfall {
	m := c.w.Machine(o.machine)
	if m == nil || m.StartedAt() > o.called {
		return nil
	}
	return []verdict.Shortfall{{Code: "result-missing", Subject: "results of " + m.Service.Name, Text: fmt.Sprintf(
		`%v printed no result for "%v" before its next "invoke", so that operation was not checked. Print "ok", "fail" or "info" for each one`, o.client, o)}}
}

func (c *Checker) readinessGaps() (gaps []verdict.Shortfall) {
	for _, m := range c.w.Machines {
		if why := c.w.RestartEvents(m); (why != nil || m.Starting()) && !slices.Contains(c.w.Retired, m.Name()) {
			text := "an instance of " + m.Service.Name + " never became ready again after the faults, so only the others were checked"
			for _, e := range why {
				text += ". " + e.Text
			}
			gaps = append(gaps, verdict.Shortfall{Code: "instance-not-ready", Subject: "recovery of " + m.Service.Name, Text: text})
		}
	}
	return gaps
}

// KindGaps has a gap for each kind of operation that was invoked. A success closes it.
func (h *History) KindGaps() (gaps []verdict.Shortfall) {
	for _, f := range []string{read, write, cas} {
		if own := xslices.Filter(h.ops, func(o *operation) bool { return o.f == f }); len(own) > 0 {
			gaps = append(gaps, verdict.Shortfall{Code: "operation-never-succeeded", Subject: f + " operations", Closed: slices.ContainsFunc(own, (*operation).isOK),
				Text: "no " + f + " ever succeeded, so linearizable says nothing about that operation"})
		}
	}
	return gaps
}

// awaitProcesses waits until as many processes succeed as before the faults. It counts them, because they need not be the same ones: a
// Jepsen client takes a new number after a timeout, and a process that is tied to one instance may succeed only while that one leads.
func (c *Checker) awaitProcesses(since time.Duration) []verdict.Shortfall {
	first := c.w.Faults()[0]
	before := c.Concurrency(first.Time())
	var working []client
	recovered := c.w.Await(c.recoveryLimit(), func() bool {
		working = xslices.Distinct(xslices.Map(xslices.Filter(c.ops[c.firstAt(since):], (*operation).isOK), func(o *operation) client { return o.client }))
		return len(working) >= before
	})
	if recovered || c.w.Over() {
		return nil
	}
	stuck := c.ops[xslices.LastIndex(c.ops, func(o *operation) bool { return !slices.Contains(working, o.client) })]
	return []verdict.Shortfall{{Code: "client-stopped-succeeding", Subject: "progress of all client processes", Text: fmt.Sprintf(
		"%v stopped succeeding: only %d of %d client processes had a successful operation within %v after the faults (first: '%s'). "+
			"Check that its instance recovers, and that the client reconnects", stuck.client, len(working), before, c.recoveryLimit(), first.String())}}
}

// Concurrency returns the largest number of processes that were, at one time, between their first and their last success before a time.
func (h *History) Concurrency(before time.Duration) (most int) {
	ops := xslices.Filter(h.ops[:h.firstAt(before)], (*operation).isOK)
	last, active := map[client]*operation{}, map[client]bool{}
	for _, o := range ops {
		last[o.client] = o
	}
	for _, o := range ops {
		active[o.client] = true
		most = max(most, len(active))
		if last[o.client] == o {
			delete(active, o.client)
		}
	}
	return most
}

// crashGaps has a gap for each instance that has crashed. A later read of an earlier write closes it. An unsynced write may also survive by
// luck, so the power failures that discarded data need such a read of their own.
func (c *Checker) crashGaps() (gaps []verdict.Shortfall) {
	for _, x := range c.w.InjectedCrashes() {
		if c.IsClient(x.Machine) && !c.mayStore(x.Machine) {
			continue
		}
		add := func(subject, crash string) {
			gaps = append(gaps, verdict.Shortfall{Code: "writes-not-read", Subject: "reads after " + subject + " of " + x.Machine, Closed: c.ReadsAcross(x.At),
				Text: "the writes acknowledged before " + crash + " were overwritten or never read, so losing them would go undetected. Read more often, or use more keys"})
		}
		add("crashes", "a crash of "+x.Machine)
		if x.LostData {
			add("data loss", "a power failure that discarded unsynced data of "+x.Machine)
		}
	}
	return gaps
}

// ReadsAcross reports whether an operation after a time has found a value that only a write acknowledged before that time can explain.
func (h *History) ReadsAcross(at time.Duration) bool {
	isOld := map[[2]string]bool{} // by key and value
	for _, o := range h.ops {
		if o.isOK() && o.f != write && o.called >= at && isOld[[2]string{o.key, o.found()}] {
			return true
		}
		if o.f != read && o.result != failed && o.value != "" {
			isOld[[2]string{o.key, o.value}] = o.isOK() && o.returned <= at
		}
	}
	return false
}

// Blind returns search.Outcome.Blind.
func (c *Checker) Blind() (chance float64) {
	for _, in := range c.w.Injector.Injections {
		if c.promise != nil && in.Action == service.Watch && in.For > 0 {
			chance = max(chance, c.BlindShare(in.Due, in.Due+time.Duration(in.For)))
		}
	}
	return chance
}

// BlindShare returns the share of an interval in which a loss of all keys would not show, because no key is read before its next write.
func (h *History) BlindShare(from, to time.Duration) float64 {
	readNext, blind, until := map[string]bool{}, time.Duration(0), to
	pass := func(at time.Duration) { // backwards in time
		at = min(max(at, from), to)
		if len(readNext) == 0 {
			blind += until - at
		}
		until = at
	}
	for _, o := range slices.Backward(h.ops) {
		pass(o.called)
		if o.isOK() && o.f != write {
			readNext[o.key] = true
		} else if o.f != read && o.result != failed {
			delete(readNext, o.key)
		}
	}
	pass(from)
	return float64(blind) / float64(to-from)
}
