package timeline

import (
	"cmp"
	"slices"

	"trial/checks/history"
)

// shareReads adds the deliveries to share groups. A delivery count above 1 shows as a repetition.
func (o *observations) shareReads() {
	before := len(o.reads)
	for i := range o.b.r.Result.Shares {
		e := &o.b.r.Result.Shares[i]
		n, p := o.b.node(e.Client), o.b.partition(partID{e.Topic, e.Partition})
		if e.Kind != history.ShareAcquired || n < 0 || p < 0 {
			continue
		}
		for _, r := range e.Records {
			o.reads = append(o.reads, read{at: us(e.Done), client: n, partition: p, offset: r.Offset, count: 1, again: e.Deliveries > 1})
		}
	}
	if len(o.reads) > before {
		slices.SortStableFunc(o.reads, func(x, y read) int { return cmp.Compare(x.at, y.at) })
	}
}

// shareGroups adds the members of share groups, and their partitions. Several members may have one partition. A member
// has it until its next assignment, or until its process ends.
func (b *builder) shareGroups(of func(name string) *Group) {
	type client struct {
		group string
		node  int
	}
	last, open := map[client]*history.ShareEvent{}, map[client][]int{} // its assignment, and the positions in Owned
	for i := range b.r.Result.Shares {
		e := &b.r.Result.Shares[i]
		c, p, at := client{e.Group, b.node(e.Client)}, b.partition(partID{e.Topic, e.Partition}), us(e.Done)
		if e.Kind != history.ShareAssigned || c.node < 0 || p < 0 {
			continue
		}
		g := of(e.Group)
		if was := last[c]; was == nil || was.Done != e.Done {
			for _, k := range open[c] {
				g.Owned[k][1] = min(g.Owned[k][1], at)
			}
			if was != nil && was.Member != e.Member {
				b.left(g, at, was.Member)
			}
			b.joined(g, at, int32(len(g.Generations))+1, e.Member)
			last[c], open[c] = e, nil
		}
		open[c], g.Owned = append(open[c], len(g.Owned)), append(g.Owned, [4]int64{at, b.endOfProcess(c.node, at), int64(c.node), int64(p)})
	}
}
