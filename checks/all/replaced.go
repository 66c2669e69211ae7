package all

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/whitebox/allowedloss"
)

// replaced returns converge.Compacted.Replaced for a partition; nil if none of its eras has ended.
// It uses the offsets that clients saw. The history does not have the records of coordinators, so
// any of these may have been replaced.
func replaced(h *history.History, b *allowedloss.Losses, key checks.Part, internal bool) func([]byte, int64) bool {
	if !slices.ContainsFunc(b.Entries, func(l checks.Loss) bool { return l.Part == key }) {
		return nil
	}
	var last map[uint64]int64 // highest offset of a record, by key
	return func(k []byte, offset int64) bool {
		if last == nil {
			last = lastOffsets(h, key)
		}
		return internal || last[history.HashKey(k)] > offset
	}
}

func lastOffsets(h *history.History, part checks.Part) map[uint64]int64 {
	keys, last := map[int64]uint64{}, map[uint64]int64{}
	for e := range h.All() {
		switch e.Kind {
		case history.SendInvoked:
			if e.Topic == part.Topic && e.Partition == part.Partition {
				keys[e.Op] = e.Key
			}
		case history.SendDone:
			if k, ours := keys[e.Op]; ours && e.Outcome == history.OK {
				last[k] = max(last[k], e.Offset)
			}
		}
	}
	return last
}
