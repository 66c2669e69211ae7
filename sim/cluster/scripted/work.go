package scripted

import (
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
)

// worker is an application that polls, processes the records one after the other, and commits. It exists once for
// each incarnation of a GroupConsumer that a plan has started.
type worker struct {
	l       *groupProgram
	records []Record        // of the latest poll, without the processed ones
	events  []history.Event // for OnWorked, one for each of them
	timer   engine.Timer
	closes  bool // the process ends after these records
}

// workPoll is the timeout of each poll.
const workPoll = 500 * clock.Millisecond

func (l *groupProgram) startWork() {
	if l.g.work != nil {
		l.w = &worker{l: l}
		l.w.timer.Fire = l.w.processed
		l.w.poll()
	}
}

func (w *worker) poll() {
	if w.closes {
		w.l.Stop()
		return
	}
	p := &Polled{}
	w.events = nil
	p.then = func() { w.onPolled(p) }
	w.l.startPoll(p, workPoll)
}

func (w *worker) onPolled(p *Polled) {
	w.records = p.Records
	if len(w.records) == 0 || w.l.g.cfg.AutoCommit || w.l.g.work.Commit != "before" {
		w.next()
		return
	}
	w.commit(func(err error) {
		if err != nil {
			w.records = nil // another member may process them
		}
		w.next()
	})
}

// next processes the next record, or ends the work on the records of a poll.
func (w *worker) next() {
	work := w.l.g.work
	for work.Time == 0 && len(w.records) > 0 {
		w.done()
	}
	switch {
	case len(w.records) > 0:
		w.l.h.SetTimer(&w.timer, w.l.h.Now().Add(work.Time))
	case w.l.g.cfg.AutoCommit || work.Commit != "after" || len(w.l.uncommitted()) == 0:
		w.poll()
	default:
		w.commit(func(error) { w.poll() })
	}
}

func (w *worker) processed() {
	w.done()
	w.next()
}

func (w *worker) done() {
	w.l.g.worked = append(w.l.g.worked, w.records[0])
	if node := w.l.g.node; node.Cluster.OnWorked != nil {
		e := w.events[0]
		e.At, e.Client = w.l.h.Now(), int32(node.ID)
		node.Cluster.OnWorked(e)
	}
	w.records, w.events = w.records[1:], w.events[1:]
}

// commit commits the positions after the records of the latest poll (commitSync).
func (w *worker) commit(then func(error)) {
	a := &Asked{What: "offset commit of " + w.l.g.Name(), Offset: -1}
	a.then = func() {
		if w.l.w == w {
			then(a.Err)
		}
	}
	w.l.open = append(w.l.open, a)
	w.l.commitFor(a, w.l.positions())
}

// stopWork reports whether the process must wait for the records in progress before it closes the consumer.
func (l *groupProgram) stopWork() (wait bool) {
	if l.w == nil || len(l.w.records) == 0 {
		return false
	}
	l.w.closes = true
	return true
}

// Worked returns the records that the application has processed, in order. A record that was processed again is there
// again.
func (g *GroupConsumer) Worked() []Record { return g.worked }

// Working returns the number of records that the application has received and not processed.
func (g *GroupConsumer) Working() int {
	if l := g.program(); l != nil && l.w != nil {
		return len(l.w.records)
	}
	return 0
}

// MemberState is a member of a consumer group, as the member knows it.
type MemberState struct {
	Name, Group string
	Protocol    client.Protocol
	Topics      []string
	Generation  int32             // 0: in no generation
	Owns        []PartitionOffset // with the next offset to process; -1 unknown
	Working     int               // records that it has received and not processed
	Err         error             // why it has left its group permanently
}

// StateOf returns the state of a member.
func StateOf(g *GroupConsumer) MemberState {
	m := MemberState{Name: g.Name(), Group: g.Group(), Protocol: g.cfg.Protocol, Topics: g.cfg.Topics, Working: g.Working(), Err: g.err}
	if l := g.program(); l != nil && l.m != nil {
		m.Generation = max(l.generation(), 0)
		positions := g.Positions()
		for _, tp := range slices.SortedFunc(slices.Values(l.names()), client.ByTopic) {
			o := PartitionOffset{tp.Topic, tp.Partition, -1}
			if i := slices.IndexFunc(positions, func(p PartitionOffset) bool { return p.Topic == o.Topic && p.Partition == o.Partition }); i >= 0 {
				o = positions[i]
			}
			m.Owns = append(m.Owns, o)
		}
	}
	return m
}

// Positions returns the next offset of the consumer in each partition that it owns.
func (g *GroupConsumer) Positions() []PartitionOffset {
	l := g.program()
	if l == nil {
		return nil
	}
	var list []PartitionOffset
	for _, p := range l.positions() {
		offset := p.Offset
		if l.w != nil {
			if i := slices.IndexFunc(l.w.records, func(r Record) bool { return r.Topic == p.Topic && r.Partition == p.Partition }); i >= 0 {
				offset = l.w.records[i].Offset
			}
		}
		list = append(list, PartitionOffset{p.Topic, p.Partition, offset})
	}
	return list
}

// PartitionOffset is an offset in a partition.
type PartitionOffset struct {
	Topic     string
	Partition int32
	Offset    int64
}
