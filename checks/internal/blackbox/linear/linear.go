// Package linear checks whether the log of every partition is linearizable. Produces, offset
// queries and deliveries must have one order that agrees with real time and with their offsets.
//
// Check is exact and takes linear time, because the offsets already give the order. An append at offset
// o has position o. An offset query with result v lies between v-1 and v. A valid order exists if and
// only if every operation completes after the latest invocation of all operations that are ordered
// before it. Search checks the same independently, on slices of the history: it tries the order of the offsets as an
// example, and with porcupine all other orders.
//
// # Invariants
//
//   - only acks=all acknowledgements limit the order. Any other produce may take effect at any time
//     after its invocation, or never
//   - a response from a deposed leader is recognised by its leader epoch and ignored
//   - a search that exceeds its step budget counts as exhausted, not as passed
//   - the result does not depend on wall-clock time
//
// Not here: loss, duplicates, order per producer (partlog).
package linear

import (
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/internal/data/table"
)

// inf is stored as the completion of an operation whose completion does not limit the order.
const inf = math.MaxInt64

// send is one produced record with its position in the committed log.
type send struct {
	part       int32
	inv, comp  int64 // comp is inf unless an acks=all acknowledgement limits the order
	compByList int64 // like comp, but inf if the leader epoch of the acknowledgement is unknown
	pos        int64 // offset; -1: not in the committed log
	acked      int64
	attempts   int32
	idem       bool
	all        bool
}

// list is one successful query for the latest offset.
type list struct {
	part      int32
	inv, comp int64
	value     int64
	epoch     int32
}

// delivery is one record that a consumer received.
type delivery struct {
	seq   int64
	pos   int64
	send  int32
	epoch int32 // leader epoch of the record
}

// entry is one offset of the committed log.
type entry struct {
	send  int32 // 0 for a gap
	epoch int32 // -1 unknown
}

type part struct {
	key        checks.Part
	ends       []checks.EraEnd
	sends      table.Table[int, int32]
	lists      []list
	deliveries table.Table[int, delivery]
	committed  table.Table[int64, entry] // final read, by offset
	cur        table.Table[int64, entry] // final read in progress
	end        int64
	dumped     bool
}

// Partitions is a history, grouped by partition. Both checks use it.
type Partitions struct {
	a         *checks.Allowances
	index     map[checks.Part]int32
	last      int32
	parts     []part
	sends     table.Table[int32, send] // index 0 is unused
	opOf      table.Table[int64, int32]
	byID      table.Grid[int32]
	events    *history.History
	queries   map[int64]list
	scratch   scratch
	positions table.Table[int64, positions] // of the partition that is being checked
}

// Read reads a history.
func Read(h *history.History, a *checks.Allowances) *Partitions {
	m := &Partitions{a: a, index: map[checks.Part]int32{}, last: -1, events: h, queries: map[int64]list{}}
	m.sends.Reserve(int32(h.Ops()) + 1) // most operations are sends
	m.opOf.Reserve(h.Ops() + 1)
	m.sends.Append(send{})
	for _, e := range a.Ends {
		p := &m.parts[m.part(e.Topic, e.Partition)]
		p.ends = append(p.ends, e)
	}
	for e := range m.events.All() {
		m.on(e)
	}
	for i := range m.parts {
		m.place(&m.parts[i])
	}
	m.dropStale()
	return m
}

func (m *Partitions) part(topic history.TopicID, partition int32) int32 {
	if m.last >= 0 {
		if p := &m.parts[m.last]; p.key.Partition == partition && p.key.Topic == topic {
			return m.last
		}
	}
	key := checks.Part{Topic: topic, Partition: partition}
	i, found := m.index[key]
	if !found {
		i = int32(len(m.parts))
		m.index[key] = i
		p := part{key: key}
		m.parts = append(m.parts, p)
	}
	m.last = i
	return i
}

func (m *Partitions) on(e *history.Event) {
	switch e.Kind {
	case history.SendInvoked:
		pi := m.part(e.Topic, e.Partition)
		n := m.sends.Len()
		m.sends.Append(send{part: pi, inv: e.Seq, comp: inf, compByList: inf, pos: -1, acked: -1, idem: e.Idempotent, all: e.Acks == -1})
		m.parts[pi].sends.Append(n)
		m.opOf.Put(e.Op, n)
		if c := e.Record.Counter(); c <= uint64(m.events.Len()) {
			m.byID.Put(e.Record.Instance(), c, n)
		}
	case history.SendAttempt:
		if e.Op >= 0 && e.Op < m.opOf.Len() {
			m.sends.At(*m.opOf.At(e.Op)).attempts++
		}
	case history.SendDone:
		m.onDone(e)
	case history.Delivered:
		if s := m.find(e); s != 0 {
			p := &m.parts[m.last]
			p.deliveries.Append(delivery{e.Seq, e.Offset, s, e.LeaderEpoch})
		}
	case history.ListInvoked:
		if e.Query == -1 && !e.Committed && !m.a.Described { // else rule D3 has the offset queries
			m.queries[e.Op] = list{part: m.part(e.Topic, e.Partition), inv: e.Seq}
		}
	case history.ListDone:
		if l, found := m.queries[e.Op]; found && e.Outcome == history.OK && e.Offset >= 0 {
			l.comp, l.value, l.epoch = e.Seq, e.Offset, e.LeaderEpoch
			m.parts[l.part].lists = append(m.parts[l.part].lists, l)
		}
		delete(m.queries, e.Op)
	case history.Dumped:
		m.onDumped(e)
	case history.DumpEnd:
		if p := &m.parts[m.part(e.Topic, e.Partition)]; !e.Committed {
			if e.Why == "" {
				p.committed, p.end, p.dumped = p.cur, e.Offset, true
			}
			p.cur.Reset()
		}
	}
}

func (m *Partitions) onDone(e *history.Event) {
	if e.Op < 0 || e.Op >= m.opOf.Len() || *m.opOf.At(e.Op) == 0 || e.Outcome != history.OK {
		return
	}
	s := m.sends.At(*m.opOf.At(e.Op))
	if !s.all || e.Offset < 0 {
		return
	}
	s.comp, s.acked = e.Seq, e.Offset
	if !s.idem || s.attempts <= 1 {
		s.compByList = e.Seq
	}
}

// find returns the send of an intact record that was read from its own partition, else 0.
func (m *Partitions) find(e *history.Event) int32 {
	pi := m.part(e.Topic, e.Partition)
	if s := m.byID.Get(e.Record.Instance(), e.Record.Counter()); s != 0 && e.Bad == "" && e.Offset >= 0 && m.sends.At(s).part == pi {
		return s
	}
	return 0
}

func (m *Partitions) onDumped(e *history.Event) {
	s := m.find(e)
	p := &m.parts[m.last]
	if s == 0 || e.Committed || e.Offset < p.cur.Len() || e.Offset > m.events.Len()*16+1<<20 {
		return
	}
	p.cur.Extend(e.Offset, entry{0, -1})
	p.cur.Append(entry{s, e.LeaderEpoch})
}

// place sets the position of every send: the acknowledged offset if it limits the order, else the first
// offset in the committed log. A record that an era end removed has no position.
func (m *Partitions) place(p *part) {
	m.addDeleted(p)
	for o, x := range p.committed.All() {
		if x.send != 0 && m.sends.At(x.send).pos < 0 {
			m.sends.At(x.send).pos = o
		}
	}
	for _, n := range p.sends.All() {
		s := m.sends.At(*n)
		if s.comp == inf {
			continue
		}
		at := s.acked
		if x := p.committed.Get(at); x.send == *n {
			if s.pos = at; s.attempts > 1 && p.restores(at, x.epoch) {
				s.comp, s.compByList = inf, inf // the acknowledgement may be for another attempt in a log that is lost
			}
			continue
		}
		if m.removed(p, at) || s.pos >= 0 {
			// Either the era ended, or the record is elsewhere in the log, which partlog reports.
			s.comp, s.compByList = inf, inf
			continue
		}
		s.pos = at
		if !p.dumped {
			s.compByList = inf // the run ended early, so the leader epoch of the record is unknown
		}
	}
}

// addDeleted adds deleted records to the committed log if an acknowledgement or a delivery shows their
// offset. Retention deletes them at the start of the log, compaction anywhere. Package partlog checks
// whether they may be gone.
func (m *Partitions) addDeleted(p *part) {
	if !p.dumped {
		return
	}
	first := p.end
	for o, x := range p.committed.All() {
		if x.send != 0 {
			first = o
			break
		}
	}
	if m.a.Topic(p.key.Topic).Compacted {
		first = p.end
	}
	p.committed.Extend(min(p.end, m.events.Len()*16+1<<20), entry{0, -1}) // the last records may be missing, too
	if first <= 0 {
		return
	}
	single, known := p.singleEpoch(), p.epochsKnownBelow()
	put := func(o int64, n, epoch int32) {
		if o < 0 || o >= min(first, p.committed.Len()) || m.removed(p, o) {
			return
		}
		if x := p.committed.At(o); x.send == 0 {
			*x = entry{n, epoch}
			if epoch < 0 && (!single || o >= known) {
				m.sends.At(n).compByList = inf // responses of older leaders cannot be recognised
			}
		}
	}
	for _, d := range p.deliveries.All() {
		put(d.pos, d.send, d.epoch)
	}
	for _, n := range p.sends.All() {
		if s := m.sends.At(*n); s.comp != inf {
			put(s.acked, *n, -1)
		}
	}
}

func (m *Partitions) removed(p *part, offset int64) bool {
	return slices.ContainsFunc(p.ends, func(e checks.EraEnd) bool { return offset >= e.Offset })
}

// restores reports whether a record of the final log may have been lost and then restored: its leader epoch is older than
// an allowed loss that includes its offset.
func (p *part) restores(offset int64, epoch int32) bool {
	return slices.ContainsFunc(p.ends, func(e checks.EraEnd) bool { return offset >= e.Offset && epoch < e.Epoch })
}
