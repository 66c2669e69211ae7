package linear

import (
	"trial/checks"
	"trial/checks/internal/blackbox/partlog"
)

// Check checks all partitions in linear time. Each pair of operations whose real-time order contradicts
// their offsets violates rule LIN.
func (m *Partitions) Check() *checks.Findings {
	f := &checks.Findings{Described: m.a.Described}
	rule := f.Rule("LIN")
	for i := range m.parts {
		m.check(&m.parts[i], rule)
	}
	return f
}

func (m *Partitions) check(p *part, rule *checks.Rule) {
	size := int64(0)
	for _, n := range p.sends.All() {
		size = max(size, m.sends.At(*n).pos+1)
	}
	for _, l := range p.lists {
		size = max(size, l.value+1)
	}
	for _, d := range p.deliveries.All() {
		size = max(size, d.pos+1)
	}
	if size > m.events.Len()*16+1<<20 {
		return // an impossible offset: partlog reports it
	}
	m.sort(p, size)
	m.scan(p, rule)
	for _, d := range p.deliveries.All() {
		rule.Evaluated++
		if s := m.sends.At(d.send); d.seq < s.inv {
			rule.As("read-before-send").FailWith(d.seq, m.events.At(d.seq).At, m.object(p, d.pos), []checks.Evidence{m.event(d.seq), m.event(s.inv)},
				"the record in %s at offset %d was delivered before it was sent", m.a.Name(p.key), d.pos)
		}
	}
}

// position summarizes the appends, or the offset queries, at one position.
type position struct {
	inv    int64 // latest invocation; -1 if none
	comp   int64 // earliest completion that limits the order; inf if none
	byList int64 // the same for the comparison with offset queries
}

// positions are the operations at one position.
type positions struct{ appends, lists position }

// sort fills m.positions.
func (m *Partitions) sort(p *part, size int64) {
	m.positions.Truncate(0)
	m.positions.Extend(size, positions{position{-1, inf, inf}, position{-1, inf, inf}})
	for _, n := range p.sends.All() {
		s := m.sends.At(*n)
		if s.pos < 0 {
			continue
		}
		a := &m.positions.At(s.pos).appends
		a.inv = max(a.inv, s.inv)
		a.comp = min(a.comp, s.comp)
		a.byList = min(a.byList, s.compByList)
	}
	for _, d := range p.deliveries.All() {
		if p.inFinalLog(d) {
			a := &m.positions.At(d.pos).appends // at this time the log contained the record and all records below it
			a.comp = min(a.comp, d.seq)
		}
	}
	for _, l := range p.lists {
		a := &m.positions.At(l.value).lists
		a.inv = max(a.inv, l.inv)
		a.comp = min(a.comp, l.comp)
	}
}

// inFinalLog reports whether the delivered copy of a record is in the final log. An unclean election may
// have removed that copy, while a resent copy got the same offset by chance. The leader epoch
// distinguishes the two copies.
func (p *part) inFinalLog(d *delivery) bool {
	x := p.committed.Get(d.pos)
	return x.send == d.send && (d.epoch < 0 || x.epoch < 0 || x.epoch == d.epoch)
}

func (m *Partitions) scan(p *part, rule *checks.Rule) {
	lateAppend, lateList := int64(-1), int64(-1)
	fail := func(comp, inv, pos int64) {
		rule.As("order").FailWith(comp, m.events.At(comp).At, m.object(p, pos), []checks.Evidence{m.event(comp), m.event(inv)},
			"an operation at offset %d of %s completed%v before an operation at a lower offset was invoked%v",
			pos, m.a.Name(p.key), checks.Citation(comp), checks.Citation(inv))
	}
	for o, x := range m.positions.All() {
		l, a := &x.lists, &x.appends
		if l.inv >= 0 {
			rule.Evaluated++
			if late := max(lateAppend, lateList); l.comp <= late {
				fail(l.comp, late, o)
			}
			lateList = max(lateList, l.inv)
		}
		if a.inv < 0 {
			continue
		}
		rule.Evaluated++
		switch {
		case a.comp <= lateAppend:
			fail(a.comp, lateAppend, o)
		case a.byList <= lateList:
			fail(a.byList, lateList, o)
		}
		lateAppend = max(lateAppend, a.inv)
	}
}

func (m *Partitions) object(p *part, o int64) *checks.Subject {
	return checks.AtOffset(m.a.Name(p.key), o)
}

func (m *Partitions) event(seq int64) checks.Evidence { return partlog.Describe(m.events.At(seq)) }
