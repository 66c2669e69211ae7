package run

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/view"
)

// rollbacks finds the partitions in which a new leader lacked committed records. The allowed losses cannot tell that for an
// unclean election: its winner may have had all records.
type rollbacks struct {
	committed map[view.TP]int64 // the highest high watermark of a leader
	found     []view.TP
}

func (b *rollbacks) fact(f engine.Fact) {
	if b.committed == nil {
		b.committed = map[view.TP]int64{}
	}
	switch f := f.(type) {
	case *view.HWMoved:
		if f.Leader {
			b.committed[f.TP] = max(b.committed[f.TP], f.To)
		}
	case view.BecameLeader:
		if f.Start < b.committed[f.TP] {
			b.committed[f.TP], b.found = f.Start, append(b.found, f.TP)
		}
	}
}

// confirm removes the unclean elections that lost no record.
func (b *rollbacks) confirm(losses []PartitionLoss) []PartitionLoss {
	return slices.DeleteFunc(losses, func(l PartitionLoss) bool {
		return l.Case == "D" && !slices.ContainsFunc(b.found, func(tp view.TP) bool { return tp.Topic == l.Topic && tp.Partition == l.Partition })
	})
}
