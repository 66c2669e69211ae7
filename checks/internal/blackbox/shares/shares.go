// Package shares checks share groups (KIP-932) by the frames that brokers have received and sent.
//
// A leader serves a share partition from a load: one read of the stored state, and what it then keeps in memory. A deposed
// leader continues with its load until a write is fenced, and a new load forgets all locks. So locks and delivery counts are
// compared only within one load, and loads are compared through the stored state.
//
// # Invariants
//
//   - a request takes effect at some instant between its arrival and its response, and any such instant is allowed
//   - a request with an unknown outcome may have had its effect
//   - no request is a violation, however wrong it is
//
// Not here: members and epochs of the group coordinator; the content of dead letters.
package shares

import (
	"trial/checks"
	"trial/checks/history"
	"trial/clock"
)

// Run is what the checker knows of the share groups of a run.
type Run struct {
	Events   []history.ShareEvent
	Brokers  int32      // their node ids begin at 1
	Settings []Settings // in the order of time
	// Delay is how long a broker may take to act on a changed config, or on the end of a connection.
	Delay clock.Duration
	// StateExpired means that retention may have deleted stored states: their topic inherits log.retention.bytes.
	StateExpired bool
	// Logs are the logs at the end. Without its log, a partition is checked only for what the events show.
	Logs map[checks.Part]*Log
	// Due are the share partitions whose records must be final at the time At.
	Due []Key
	At  clock.Instant
	// Missed are the share partitions whose owner may not know of them, because its heartbeat was delayed.
	Missed []Key
}

// Key identifies a share partition.
type Key struct {
	Group string
	checks.Part
}

// Settings are the configs that a broker has for a group from some time on.
type Settings struct {
	At        clock.Instant
	Broker    int32
	Group     string
	Limit     int16          // share.delivery.count.limit
	Lock      clock.Duration // share.record.lock.duration.ms
	Committed bool           // share.isolation.level=read_committed
	Earliest  bool           // share.auto.offset.reset=earliest
}

// Log is the log of a partition at its leader.
type Log struct {
	Records   []Record // without markers
	Start     int64    // the highest log start offset that any replica has had
	HW, End   int64
	Stable    int64 // the first offset of the oldest open transaction, or End
	Compacted bool
}

// Record is a record of a log.
type Record struct {
	history.ShareRecord
	Aborted bool
	// Marker is the offset at which its transaction ends: Log.End if that is open, and 0 without one.
	Marker int64
	// Obsolete means that compaction may remove it. Another replica may have done so already.
	Obsolete bool
}

type checker struct {
	*Run
	a        *checks.Allowances
	findings checks.Findings

	skipped, again, holders, counts, stored, uncommitted, limit, lag, progress *checks.Rule

	groups     map[string]*group
	partitions map[Key]*partition
	order      []*partition
	logs       checks.LogStates
}

// Check checks the share groups of a run.
func Check(r *Run, a *checks.Allowances) *checks.Findings {
	c := newChecker(r, a)
	for _, p := range c.order {
		if p.forged {
			continue
		}
		p.checkResponses()
		p.checkSkipped()
		p.checkStored()
		p.checkLags()
		for i := range p.records {
			p.checkDeliveries(&p.records[i])
		}
	}
	for _, k := range r.Due {
		c.partition(k).checkProgress()
	}
	return &c.findings
}

// Unfinished returns the number of records in Run.Due that are not final yet, and the excuses of those that it leaves out.
func Unfinished(r *Run, a *checks.Allowances) (n int, excused checks.Excused) {
	c := newChecker(r, a)
	for _, k := range r.Due {
		n += len(c.partition(k).unfinished())
	}
	return n, c.findings.Excused
}

func newChecker(r *Run, a *checks.Allowances) *checker {
	c := &checker{Run: r, a: a, groups: map[string]*group{}, partitions: map[Key]*partition{}}
	f := &c.findings
	c.skipped, c.again, c.holders, c.counts, c.stored = f.Rule("S1"), f.Rule("S2"), f.Rule("S3"), f.Rule("S4"), f.Rule("S5")
	c.uncommitted, c.limit, c.lag, c.progress = f.Rule("S6"), f.Rule("S7"), f.Rule("S8"), f.Rule("S9")
	c.logs = a.LogStates()
	if r.StateExpired {
		c.logs.Lower(checks.ShareLog, checks.Shortened)
	}
	for i := range r.Settings {
		c.group(r.Settings[i].Group).add(&r.Settings[i])
	}
	for i := range r.Events {
		c.add(&event{ShareEvent: &r.Events[i]})
	}
	for _, p := range c.order {
		p.index()
		p.outdated = p.outdated || p.keepsOldEpoch()
	}
	return c
}
