package timeline

import (
	"slices"

	"trial/engine/kafka/view"
)

// inside adds what the replicas of the story's partition know: leader epoch caches, the fetch offsets that the leader
// has recorded for its followers, and transactions. Other partitions do not have it, because it is large.
func (b *builder) inside() {
	if b.doc.Story.Partition < 0 {
		return
	}
	in := inside{b: b, p: b.parts[b.doc.Story.Partition], caches: map[int]Cache{}}
	for _, x := range b.r.Facts {
		if n := b.node(x.Node); n >= 0 {
			in.fact(us(x.At), n, x.Fact)
		}
	}
}

type inside struct {
	b      *builder
	p      *part
	epoch  int32         // of the newest leader
	caches map[int]Cache // by node, the last one
}

func (in *inside) fact(at int64, n int, f any) {
	if x, ok := f.(view.PartitionFact); !ok || x.About() != in.p.of.TP {
		return
	}
	switch f := f.(type) {
	case view.LogOpened:
		in.p.Opened = append(in.p.Opened, [2]int64{at, int64(n)})
		in.cache(at, n, f.Epochs)
	case view.Truncated:
		in.cache(at, n, f.Epochs)
	case view.BecameLeader:
		if f.LeaderEpoch >= in.epoch {
			in.epoch = f.LeaderEpoch
			in.cache(at, n, f.Epochs)
			in.leads(at, f.Start)
		}
	case view.FollowerFetched:
		if f.LeaderEpoch == in.epoch {
			in.knows(at, in.b.node(f.Follower), f.Offset)
		}
	case view.Appended:
		in.appended(at, n, &f)
	case view.TxnEnded:
		if f.AsLeader {
			in.ended(at, &f)
		}
	}
}

// cache notes the leader epoch cache of a replica, if it has changed.
func (in *inside) cache(at int64, node int, epochs []view.EpochStart) {
	c := Cache{At: at, Node: node, Epochs: [][2]int64{}}
	for _, e := range epochs {
		c.Epochs = append(c.Epochs, [2]int64{int64(e.Epoch), e.Start})
	}
	if last, known := in.caches[node]; !known || !slices.Equal(last.Epochs, c.Epochs) {
		in.caches[node] = c
		in.p.Caches = append(in.p.Caches, c)
	}
}

// knows notes the fetch offset that the leader has recorded for a follower; -1 none.
func (in *inside) knows(at int64, follower int, offset int64) {
	if follower >= 0 {
		l := in.p.log(follower)
		l.KnownT, l.KnownV = set(l.KnownT, l.KnownV, at, offset)
	}
}

// leads applies a change of the leader. The new one has no transaction records at or above its log end.
func (in *inside) leads(at, end int64) {
	for _, n := range in.p.Replicas {
		in.knows(at, n, -1)
	}
	for i := range in.p.Txns {
		t := &in.p.Txns[i]
		if t.First >= end && (t.To < 0 || t.Marker >= end) {
			t.To, t.Marker = at, -1
		} else if t.Marker >= end {
			t.To, t.Marker = -1, -1
		}
	}
}

func (in *inside) appended(at int64, node int, f *view.Appended) {
	c, known := in.caches[node]
	if n := len(c.Epochs); known && (n == 0 || int64(f.LeaderEpoch) > c.Epochs[n-1][0]) {
		in.caches[node] = Cache{At: at, Node: node, Epochs: append(slices.Clone(c.Epochs), [2]int64{int64(f.LeaderEpoch), f.Base})}
		in.p.Caches = append(in.p.Caches, in.caches[node])
	}
	if !f.AsLeader || !f.Producer.Transactional || f.Control {
		return
	}
	open := func(t PartTxn) bool { return t.Producer == f.Producer.ID && t.To < 0 }
	if !slices.ContainsFunc(in.p.Txns, open) {
		in.p.Txns = append(in.p.Txns, PartTxn{From: at, To: -1, First: f.Base, Marker: -1, Producer: f.Producer.ID, Client: in.b.node(in.b.r.Producer(f.Producer.ID, f.Producer.Epoch))})
	}
}

func (in *inside) ended(at int64, f *view.TxnEnded) {
	for i := range in.p.Txns {
		if t := &in.p.Txns[i]; t.Producer == f.Producer && t.To < 0 {
			t.To, t.Marker, t.Committed = at, f.Offset, f.Commit
		}
	}
}
