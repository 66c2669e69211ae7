package recording

import (
	"cmp"
	"maps"
	"slices"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
)

// Progress is what a consumer group has done with the records of a partition.
type Progress struct {
	Partition *Partition
	Repeated  int    // records that it has processed more than once
	Skipped   []Skip // records that it is past and has not processed, by offset

	start, next int64 // its first position, and the one after its work so far
}

// Skip is a record that a group has left out.
type Skip struct {
	Record *Record
	Offset int64
	At     clock.Instant // when the group moved past it
}

type group struct {
	number   int32
	progress []*Progress
	reports  bool // its members report what they process; those that write in transactions don't
}

// Progress returns the progress of a group in each partition that it has read. It is nil if that is unknown.
func (x *Index) Progress(group int32) []*Progress {
	if g := x.groups[group]; g != nil && g.reports {
		return g.progress
	}
	return nil
}

// Groups returns the numbers of the consumer groups, in order.
func (x *Index) Groups() []int32 { return slices.Sorted(maps.Keys(x.groups)) }

// Lost returns the skipped records without those from before the group's start, which auto.offset.reset=latest leaves out on purpose.
func (p *Progress) Lost() []Skip {
	first, _ := slices.BinarySearchFunc(p.Skipped, p.start, func(s Skip, offset int64) int { return cmp.Compare(s.Offset, offset) })
	return p.Skipped[first:]
}

func (x *Index) group(number int32) *group {
	if x.groups[number] == nil {
		x.groups[number] = &group{number: number}
	}
	return x.groups[number]
}

// in returns the progress in the partition of an event. The first event is where the group starts.
func (x *Index) in(g *group, e *history.Event) *Progress {
	p := x.Partition(e.Topic, e.Partition)
	if i := slices.IndexFunc(g.progress, func(o *Progress) bool { return o.Partition == p }); i >= 0 {
		return g.progress[i]
	}
	g.progress = append(g.progress, &Progress{Partition: p, start: e.Offset})
	return g.progress[len(g.progress)-1]
}

// move sets the position of a group to the offset of an event.
func (x *Index) move(g *group, e *history.Event) {
	p := x.in(g, e)
	if e.Offset < p.next {
		p.Skipped = xslices.Filter(p.Skipped, func(s Skip) bool { return s.Offset < e.Offset })
	}
	for offset := p.next; offset < min(e.Offset, p.Partition.end); offset++ {
		if r := p.Partition.log[offset]; r != nil && x.processed[work{g.number, r.ID}] == 0 && (r.txn == 0 || x.committed[r.txn]) {
			p.Skipped = append(p.Skipped, Skip{r, offset, e.At})
		}
	}
	p.next = e.Offset
}

// advance applies a Processed event, for a record that the group had processed some times before.
func (x *Index) advance(g *group, e *history.Event, before int) {
	p := x.in(g, e)
	if g.reports = true; before == 1 {
		p.Repeated++
	}
	if e.Offset < p.next { // a former owner finishes its work
		p.Skipped = slices.DeleteFunc(p.Skipped, func(s Skip) bool { return s.Record.ID == e.Record })
		return
	}
	x.move(g, e)
	p.next++
}
