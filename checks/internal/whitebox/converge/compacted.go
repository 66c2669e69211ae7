package converge

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/clock"
)

// Compacted has what is needed to compare the replicas of a compacted topic. Each replica is
// compacted alone, so their bytes differ, but the last record of each key must be the same.
type Compacted struct {
	Topic   checks.Topic
	EpochMs int64 // checks.Config.EpochMs, with all jumps of the clocks, and the most that timestamps can be ahead
	// Replaced reports whether a later record of the key may have existed and been lost when an era
	// ended. A replica that was compacted before the loss lacks the older record, another replica may
	// still have it. nil if no era has ended.
	Replaced func(key []byte, offset int64) bool
}

// record is one record of a replica.
type record struct {
	bytes.Record
	batch int // index in copyOf.batches
}

// records returns the records of a log, and the last offset of each key. Records of aborted
// transactions are left out, because a cleaner may have removed them, or not yet.
func (c *copyOf) records() ([]record, map[uint64]int64) {
	var list []record
	last := map[uint64]int64{} // by history.HashKey
	aborted := c.aborted()
	for i := range c.batches {
		if aborted[i] {
			continue
		}
		_ = c.batches[i].Each(func(r bytes.Record) { // what cannot be read is missing
			list = append(list, record{r, i})
			last[history.HashKey(r.Key)] = r.Offset
		})
	}
	return list, last
}

// between returns the records with the offsets [start, end). Either bound can be inside a batch, because replicas
// that have diverged have different batch boundaries.
func between(list []record, start, end int64) []record {
	index := func(offset int64) int {
		i, _ := slices.BinarySearchFunc(list, offset, func(r record, offset int64) int { return cmp.Compare(r.Offset, offset) })
		return i
	}
	return list[index(min(start, end)):index(end)]
}

// aborted returns the batches whose transaction was aborted or has no marker. An allowed loss may have
// removed the marker after a cleaner had applied it.
func (c *copyOf) aborted() map[int]bool {
	aborted, open := map[int]bool{}, map[int64][]int{}
	for i := range c.batches {
		b := &c.batches[i]
		if b.Transactional() && !b.Control() {
			open[b.ProducerID] = append(open[b.ProducerID], i)
			continue
		}
		if m, ok := bytes.DecodeEndTxn(b); ok {
			for _, k := range open[b.ProducerID] {
				aborted[k] = !m.Commit
			}
			delete(open, b.ProducerID)
		}
	}
	for _, list := range open { // unordered: all of them
		for _, k := range list {
			aborted[k] = true
		}
	}
	return aborted
}

// compareCompacted checks C1 for two replicas of a compacted log. They end at the same offset, unless
// the log still grows, and records that both have are equal. One replica may lack a record that has no
// key, that a later record of its key has replaced, or that is old enough for a later tombstone to be
// deleted already. In the last case, a follower that was down for some time may still have the old
// record.
func compareCompacted(at clock.Instant, g Group, a, b *copyOf, rule *checks.Rule) {
	about := &checks.Subject{Partition: g.Dir, Node: a.node}
	if a.end != b.end && !g.Growing {
		rule.Fail(-1, at, about, "the log of %s ends at offset %d on n%d, but at offset %d on n%d", g.Dir, a.end, a.node, b.end, b.node)
		return
	}
	mine, lastMine := a.records()
	theirs, lastTheirs := b.records()
	end := min(a.end, b.end)
	mine, theirs = between(mine, g.Start, end), between(theirs, g.Start, end)
	may := func(r *record) bool {
		key := history.HashKey(r.Key)
		newest, age := max(lastMine[key], lastTheirs[key]), g.Compacted.EpochMs+at.Ms()-r.Timestamp
		if g.Compacted.Topic.FreeTimes {
			age = at.Ms()
		}
		return r.Key == nil || newest > r.Offset || g.Compacted.Replaced != nil && g.Compacted.Replaced(r.Key, r.Offset) || age >= (g.Compacted.Topic.MinLag+g.Compacted.Topic.DeleteRetention).Ms()
	}
	only := func(r *record, has, lacks *copyOf) bool {
		if may(r) {
			return false
		}
		rule.Fail(-1, at, about, "the log of %s has the record at offset %d, the last one of its key, on n%d but not on n%d", g.Dir, r.Offset, has.node, lacks.node)
		return true
	}
	for len(mine)+len(theirs) > 0 {
		switch {
		case len(theirs) == 0 || len(mine) > 0 && mine[0].Offset < theirs[0].Offset:
			if only(&mine[0], a, b) {
				return
			}
			mine = mine[1:]
		case len(mine) == 0 || theirs[0].Offset < mine[0].Offset:
			if only(&theirs[0], b, a) {
				return
			}
			theirs = theirs[1:]
		default:
			if why := differ(a, b, &mine[0], &theirs[0]); why != nil {
				rule.Fail(-1, at, about, "the log of %s differs at offset %d: %s", g.Dir, mine[0].Offset, why)
				return
			}
			mine, theirs = mine[1:], theirs[1:]
		}
	}
}

// differ returns how two records at the same offset differ, or their batches; "" if they are equal.
func differ(a, b *copyOf, x, y *record) *checks.Sentence {
	if !slices.Equal(x.Key, y.Key) || !slices.Equal(x.Value, y.Value) || !slices.Equal(x.Identity, y.Identity) || (x.Value == nil) != (y.Value == nil) || x.Timestamp != y.Timestamp {
		return checks.Say("n%d and n%d have different records", a.node, b.node)
	}
	p, q := &a.batches[x.batch], &b.batches[y.batch]
	if p.Base != q.Base || p.Last != q.Last || p.LeaderEpoch != q.LeaderEpoch || p.ProducerID != q.ProducerID || p.ProducerEpoch != q.ProducerEpoch || p.BaseSequence != q.BaseSequence {
		return checks.Say("n%d has %s, but n%d has %s", a.node, show(p), b.node, show(q))
	}
	return nil
}
