package timeline

import (
	"cmp"
	"slices"

	"trial/checks/history"
	"trial/sim/report/recording"
)

// withShareReads returns the deliveries, with those to share groups. A delivery count above 1 shows as a repetition.
func (b *builder) withShareReads() []recording.Read {
	reads := slices.Clone(b.index.Reads)
	for _, e := range b.r.Result.Shares {
		for i := 0; i < len(e.Records) && e.Kind == history.ShareAcquired; i++ {
			reads = append(reads, recording.Read{At: e.Done, Client: e.Client, Partition: b.index.Partition(e.Topic, e.Partition), Offset: e.Records[i].Offset, Again: e.Deliveries > 1})
		}
	}
	slices.SortStableFunc(reads, func(x, y recording.Read) int { return cmp.Compare(x.At, y.At) })
	return reads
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
		c, p, at := client{e.Group, b.node(e.Client)}, b.partition(e.Topic, e.Partition), us(e.Done)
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
