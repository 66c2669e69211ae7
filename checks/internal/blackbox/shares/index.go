package shares

import (
	"cmp"
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
)

type event struct {
	*history.ShareEvent
	loads []*event // the reads of the state from which a request of a member may have been served, in order
}

// load returns the load that has served a request, or nil if that is not certain.
func (e *event) load() *event {
	if len(e.loads) != 1 {
		return nil
	}
	return e.loads[0]
}

func sameLoad(a, b *event) bool { return a.load() != nil && a.load() == b.load() }

type group struct {
	settings              []*Settings
	leastLimit, mostLimit int16
	leastLock             clock.Duration
	everCommitted         bool
	lost, ended           []*event // fetches and sessions
	deletions             []*event // that administrators have asked for, and that may have had an effect
	initializations       []*event // of all partitions
	outdated              bool     // see keepsOldEpoch
}

func (c *checker) group(id string) *group {
	if c.groups[id] == nil {
		c.groups[id] = &group{}
	}
	return c.groups[id]
}

func (g *group) add(s *Settings) {
	if len(g.settings) == 0 {
		g.leastLimit, g.leastLock = s.Limit, s.Lock
	}
	g.settings, g.everCommitted = append(g.settings, s), g.everCommitted || s.Committed
	g.leastLimit, g.mostLimit, g.leastLock = min(g.leastLimit, s.Limit), max(g.mostLimit, s.Limit), min(g.leastLock, s.Lock)
}

// certain returns the shortest lock, and the options that a broker has had all the time between two instants.
func (p *partition) certain(broker int32, from, to clock.Instant) (all Settings) {
	found := false
	for _, s := range slices.Backward(p.settings) {
		if s.Broker != broker || s.At > to {
			continue
		}
		if !found {
			all, found = *s, true
		}
		all.Lock, all.Committed, all.Earliest = min(all.Lock, s.Lock), all.Committed && s.Committed, all.Earliest && s.Earliest
		if s.At.Add(p.Delay) < from {
			break
		}
	}
	return all
}

// partition has the events of a share partition, each kind in the order of the history.
type partition struct {
	*checker
	*group
	Key
	name string
	log  *Log // nil if it is not known
	// lostFrom is the lowest offset at which an allowed loss may have replaced records.
	lostFrom int64
	forged   bool // a client has changed the stored state, as only brokers should

	acquired, acks, assigned, described []*event
	reads, writes, resets               []*event
	loads                               []*event // the reads that brokers have completed, by the time of their response
	absent                              *event   // the last read or write that has found no state
	fenced                              int      // the initializations that were fenced since the last other one
	records                             []record // that were delivered or are in the log, by offset
}

type record struct {
	offset         int64
	inLog          *Record
	acquired, acks []*event
	written        []written
	excusedAt      clock.Instant // since then a lost delivery explains that it is final; 0: never
}

// written is the state of a record in a write.
type written struct {
	history.ShareState
	by *event
}

func (c *checker) partition(k Key) *partition {
	p := c.partitions[k]
	if p == nil {
		p = &partition{checker: c, group: c.group(k.Group), Key: k, name: c.a.Name(k.Part), log: c.Logs[k.Part], lostFrom: math.MaxInt64}
		for _, end := range c.a.Ends {
			if end.Part == k.Part {
				p.lostFrom = min(p.lostFrom, end.Offset)
			}
		}
		if slices.ContainsFunc(c.a.Damage, func(d checks.Damage) bool { return d.Partition == p.name }) {
			p.log = nil
		}
		c.partitions[k], c.order = p, append(c.order, p)
		p.index()
	}
	return p
}

func (c *checker) add(e *event) {
	switch g := c.group(e.Group); e.Kind {
	case history.ShareFetchLost:
		g.lost = append(g.lost, e)
		return
	case history.ShareSessionEnded:
		g.ended = append(g.ended, e)
		return
	case history.ShareDeletionAsked:
		if e.Outcome != history.Fail {
			g.deletions = append(g.deletions, e)
		}
		return
	}
	p, byBroker := c.partition(Key{e.Group, checks.Part{Topic: e.Topic, Partition: e.Partition}}), e.Client <= c.Brokers
	if p.noteRefusal(e); e.Outcome == history.Fail {
		return
	}
	switch e.Kind {
	case history.ShareAcquired:
		p.acquired = append(p.acquired, e)
	case history.ShareAcked:
		p.acks = append(p.acks, e)
	case history.ShareAssigned:
		p.assigned = append(p.assigned, e)
	case history.ShareDescribed:
		p.described = append(p.described, e)
	case history.ShareStateRead:
		if p.reads, p.forged = append(p.reads, e), p.forged || !byBroker; e.Outcome == history.OK {
			p.loads = append(p.loads, e)
		}
	case history.ShareStateWritten:
		p.writes, p.forged = append(p.writes, e), p.forged || !byBroker
	case history.ShareStateInitialized, history.ShareStateDeleted:
		p.resets, p.forged = append(p.resets, e), p.forged || !byBroker
		if e.Kind == history.ShareStateInitialized {
			p.initializations = append(p.initializations, e)
		}
	}
}

// index finds the loads of each request, and the events of each record.
func (p *partition) index() {
	slices.SortStableFunc(p.loads, func(a, b *event) int { return cmp.Compare(a.Done, b.Done) })
	var offsets []int64
	for _, e := range p.acquired {
		for _, r := range e.Records {
			offsets = append(offsets, r.Offset)
		}
	}
	var inLog []Record
	if p.log != nil && len(p.loads) > 0 {
		inLog = p.log.Records
	}
	for i := range inLog {
		offsets = append(offsets, inLog[i].Offset)
	}
	slices.Sort(offsets)
	offsets = slices.Compact(offsets)
	p.records = make([]record, len(offsets))
	for i, offset := range offsets {
		if p.records[i].offset = offset; len(inLog) > 0 && inLog[0].Offset == offset {
			p.records[i].inLog, inLog = &inLog[0], inLog[1:]
		}
	}
	for _, e := range p.acquired {
		e.loads = p.loadsOf(e)
		p.each(e.First, e.Last, func(r *record) { r.acquired = append(r.acquired, e) })
	}
	for _, e := range p.acks {
		e.loads = p.loadsOf(e)
		p.each(e.First, e.Last, func(r *record) { r.acks = append(r.acks, e) })
	}
	for _, e := range p.writes {
		for _, s := range e.States {
			p.each(s.First, s.Last, func(r *record) { r.written = append(r.written, written{s, e}) })
		}
	}
}

func (p *partition) loadsOf(e *event) (loads []*event) {
	for _, l := range p.loads {
		if l.Client == e.Broker && l.Incarnation == e.Incarnation && l.Done <= e.Done {
			if l.Done < e.At {
				loads = loads[:0]
			}
			loads = append(loads, l)
		}
	}
	return loads
}

// each calls f for the records of a range.
func (p *partition) each(first, last int64, f func(*record)) {
	i, _ := slices.BinarySearchFunc(p.records, first, func(r record, o int64) int { return cmp.Compare(r.offset, o) })
	for ; i < len(p.records) && p.records[i].offset <= last; i++ {
		f(&p.records[i])
	}
}

// stateOf returns the state of an offset in a read. An offset without one is available, and was never delivered.
func stateOf(read *event, offset int64) history.ShareState {
	for _, s := range read.States {
		if s.First <= offset && offset <= s.Last {
			return s
		}
	}
	return history.ShareState{}
}

// unanswered is how long a share coordinator may still apply a request that it has not confirmed.
const unanswered = 5 * clock.Second

// resetBetween reports whether the stored state may have been initialized or deleted between two instants. An administrator
// does that, and so does a late repetition of the first initialization, which Kafka does not reject.
func (p *partition) resetBetween(from, to clock.Instant) bool {
	return slices.ContainsFunc(p.resets, func(e *event) bool { return e.At <= to && p.latestEffect(e) >= from })
}

// latestEffect returns the last instant at which a share coordinator may have applied a request.
func (c *checker) latestEffect(e *event) clock.Instant {
	switch {
	case e.Done == clock.Never:
		return e.At.Add(unanswered + c.Delay)
	case e.Outcome != history.OK:
		return e.Done.Add(unanswered)
	}
	return e.Done
}

// fail reports a violation at an offset by a broker.
func (p *partition) fail(r *checks.Rule, at clock.Instant, broker int32, offset int64, events []*event, format string, args ...any) {
	about := &checks.Subject{Partition: p.name, Node: max(broker, 0), Group: p.Group}
	if offset >= 0 {
		about.Offset = &offset
	}
	var lines []string
	for _, e := range events {
		lines = append(lines, e.String())
	}
	r.FailWith(-1, at, about, checks.Lines(lines...), "share group %q: %s", p.Group, checks.Say(format, args...))
}

func (c *checker) complete(k checks.LogKind) bool { return c.logs[k] == checks.Complete }
