package plog

import (
	"cmp"
	"slices"

	"trial/engine/kafka/view"
)

// epochCache maps leader epochs to their start offsets, strictly increasing in
// both (LeaderEpochFileCache).
type epochCache struct{ entries []view.EpochStart }

func (c *epochCache) last() (view.EpochStart, bool) {
	if len(c.entries) == 0 {
		return view.EpochStart{Epoch: -1, Start: -1}, false
	}
	return c.entries[len(c.entries)-1], true
}

// assign records the start offset of an epoch and removes the entries that contradict it: later
// epochs, and epochs that start at or above this offset. It reports whether the cache changed.
func (c *epochCache) assign(epoch int32, start int64) bool {
	if epoch < 0 || start < 0 {
		return false
	}
	if e, ok := c.last(); ok && e.Epoch == epoch && start >= e.Start {
		return false
	}
	n := len(c.entries)
	for n > 0 && (c.entries[n-1].Epoch >= epoch || c.entries[n-1].Start >= start) {
		n--
	}
	c.entries = append(c.entries[:n], view.EpochStart{Epoch: epoch, Start: start})
	return true
}

// insert inserts an entry between two others, unless it contradicts one of them. If the next entry
// has the same epoch, its start offset is lowered instead.
func (c *epochCache) insert(e view.EpochStart) {
	i, _ := slices.BinarySearchFunc(c.entries, e.Start, func(x view.EpochStart, start int64) int { return cmp.Compare(x.Start, start) })
	switch {
	case i > 0 && c.entries[i-1].Epoch >= e.Epoch, i < len(c.entries) && (c.entries[i].Epoch < e.Epoch || c.entries[i].Start == e.Start):
	case i < len(c.entries) && c.entries[i].Epoch == e.Epoch:
		c.entries[i].Start = e.Start
	default:
		c.entries = slices.Insert(c.entries, i, e)
	}
}

// truncateFromEnd removes the epochs that start at or above an offset.
func (c *epochCache) truncateFromEnd(offset int64) {
	n := len(c.entries)
	for n > 0 && c.entries[n-1].Start >= offset {
		n--
	}
	c.entries = c.entries[:n]
}

func (c *epochCache) endOffsetFor(epoch int32, logEnd int64) (int32, int64) {
	last, ok := c.last()
	if !ok || epoch == -1 || epoch > last.Epoch {
		return -1, -1
	}
	if epoch == last.Epoch {
		return epoch, max(logEnd, last.Start) // its first append may be in progress
	}
	lo, hi := 0, len(c.entries)-1 // the first entry above epoch
	for lo < hi {
		if mid := (lo + hi) / 2; c.entries[mid].Epoch > epoch {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	if lo == 0 {
		return epoch, c.entries[0].Start
	}
	return c.entries[lo-1].Epoch, c.entries[lo].Start
}

// truncateFromStart removes the epochs that end at or below an offset. The first remaining
// epoch then starts at this offset (LeaderEpochFileCache.truncateFromStart).
func (c *epochCache) truncateFromStart(offset int64) bool {
	n := 0
	for n < len(c.entries) && c.entries[n].Start <= offset {
		n++
	}
	if n == 0 || n == 1 && c.entries[0].Start == offset {
		return false
	}
	c.entries = append(c.entries[:0:0], c.entries[n-1:]...)
	c.entries[0].Start = offset
	return true
}

// at returns the leader epoch of the record at an offset, if the log has one there.
func (c *epochCache) at(offset int64) (int32, bool) {
	for i := len(c.entries) - 1; i >= 0; i-- {
		if c.entries[i].Start <= offset {
			return c.entries[i].Epoch, true
		}
	}
	return -1, false
}
