// Package background checks that background work and retriable errors end (V14, V15), and that a restart then changes
// nothing (C4).
//
// Each broker lists the work that it has begun or owes (view.Work). The checker knows no kind of work. It only follows how long
// each entry stays without progress.
//
// # Invariants
//
//   - only time in an idle cluster after the faults counts for a violation
//   - earlier lists only decide whether the run must continue
//
// Not here: timeouts that must be enforced during faults (invariant).
package background

import (
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

const (
	// limit is how long work may stay without progress after it is due. A lost request times out after 30 s.
	limit = clock.Minute
	// suspicious is the time after which such work keeps a run from ending.
	suspicious = 2 * clock.Second
)

// List is the work of one process.
type List struct {
	Node        int32
	Incarnation engine.Incarnation
	Work        []view.Work
}

// Checker is the checker. The zero value is ready to use.
type Checker struct {
	Retries clock.Duration // see checks.Timeouts

	f         checks.Findings
	entries   []entry
	spare     []entry // memory for the next entries
	index     map[key]int
	now       clock.Instant
	idleSince clock.Instant // 0: the cluster is not idle
}

type key struct {
	node                int32
	incarnation         engine.Incarnation
	what, partition, of string
}

type entry struct {
	key
	step   int64
	wait   clock.Duration
	listed clock.Instant // since when it was in each list
	due    clock.Instant // of its next step
}

// Findings returns the results so far.
func (c *Checker) Findings() *checks.Findings { return &c.f }

// Observe takes the lists of all running nodes. idle means that the cluster has recovered from all faults, and that no
// client writes.
func (c *Checker) Observe(now clock.Instant, lists []List, idle bool) {
	entries := c.spare[:0]
	for _, l := range lists {
		for _, w := range l.Work {
			e := entry{key: key{l.Node, l.Incarnation, w.What, w.Partition, w.Of}, step: w.Step, wait: clock.Ms(w.WaitMs), listed: now}
			e.due = now.Add(e.wait)
			if i, known := c.index[e.key]; known {
				was := &c.entries[i]
				if e.listed = was.listed; e.step == was.step && e.wait <= was.wait {
					e.due = min(e.due, was.due)
				}
			}
			entries = append(entries, e)
		}
	}
	if !slices.EqualFunc(entries, c.entries, func(a, b entry) bool { return a.key == b.key }) {
		c.index = make(map[key]int, len(entries))
		for i := range entries {
			c.index[entries[i].key] = i
		}
	}
	c.now, c.entries, c.spare = now, entries, c.entries
	if !idle {
		c.idleSince = 0
		return
	}
	if c.idleSince == 0 {
		c.idleSince = now
	}
	c.check()
}

// check reports the overdue work that was due first. The rest often waits for it.
func (c *Checker) check() {
	rule := c.f.Rule("V14")
	rule.Evaluated++
	var first *entry
	var all []string
	for i := range c.entries {
		if e := &c.entries[i]; c.now > max(e.due, c.idleSince.Add(e.wait)).Add(limit+c.Retries) {
			if all = append(all, e.say().String()); first == nil || e.due < first.due {
				first = e
			}
		}
	}
	if first != nil && rule.Failed == 0 {
		rule.FailWith(-1, c.now, &checks.Subject{Partition: first.partition, Node: first.node}, checks.Lines(all...), "%v: this was due at %v and makes no progress, although the cluster has been idle since %v",
			first.say(), first.due, c.idleSince)
	}
}

func (e *entry) say() *checks.Sentence {
	s := checks.Say("n%d must %v", e.node, checks.Words(string(e.what)))
	if e.of != "" {
		s = checks.Say("%v %q", s, e.of)
	}
	if e.partition != "" {
		s = checks.Say("%v (%s)", s, e.partition)
	}
	return s
}

// Stalled reports whether work is late. The run must continue until it makes progress or violates the rule.
func (c *Checker) Stalled() bool {
	return slices.ContainsFunc(c.entries, func(e entry) bool { return c.now > e.due.Add(suspicious) })
}

// Owes reports whether work is in progress, or is due up to an instant. Work that has just begun does not count, because even an idle
// cluster sends heartbeats and appends metadata.
func (c *Checker) Owes(until clock.Instant) bool {
	return slices.ContainsFunc(c.entries, func(e entry) bool {
		if e.wait == 0 {
			return e.listed < c.now
		}
		return e.due <= until
	})
}
