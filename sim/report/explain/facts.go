package explain

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/sim/report/recording"
)

type fact = recording.Fact

// partitionOf returns the partition that a fact names, or nil.
func partitionOf(f engine.Fact) *view.TP {
	switch f := f.(type) {
	case view.Appended:
		return &f.TP
	case view.AppendDuplicate:
		return &f.TP
	case view.AppendRefused:
		return &f.TP
	case view.LogOpened:
		return &f.TP
	case view.LogSynced:
		return &f.TP
	case view.LogStartMoved:
		return &f.TP
	case view.Truncated:
		return &f.TP
	case view.BecameLeader:
		return &f.TP
	case view.BecameFollower:
		return &f.TP
	case view.HWMoved:
		return &f.TP
	case view.FollowerFetched:
		return &f.TP
	case view.ISRProposed:
		return &f.TP
	case view.ISRRefused:
		return &f.TP
	case view.ProduceAcked:
		return &f.TP
	case view.FetchServed:
		return &f.TP
	case view.FetchApplied:
		return &f.TP
	case view.ProducerStates:
		return &f.TP
	case view.ProducersExpired:
		return &f.TP
	case view.TxnEnded:
		return &f.TP
	case view.LastStableOffsetMoved:
		return &f.TP
	case view.LogOpening:
		return &f.TP
	case view.OffsetFound:
		return &f.TP
	case view.PartitionRegistered:
		return &f.TP
	case view.AlterPartitionAccepted:
		return &f.TP
	}
	return nil
}

// factsUntil returns the facts up to an instant, with those of the instant itself.
func factsUntil(facts []recording.Fact, at clock.Instant) []recording.Fact {
	end, _ := slices.BinarySearchFunc(facts, at+1, func(f recording.Fact, at clock.Instant) int { return cmp.Compare(f.At, at) })
	return facts[:end]
}

// latest returns the last fact of type F in a list for which ok is true.
func latest[F engine.Fact](facts []recording.Fact, ok func(node int32, f *F) bool) (found F, at clock.Instant, node int32) {
	for _, x := range slices.Backward(facts) {
		if f, is := x.Fact.(F); is && ok(int32(x.Node), &f) {
			return f, x.At, int32(x.Node)
		}
	}
	return found, -1, 0
}

// committed returns the highest high watermark that a leader of the partition has reached.
func committed(facts []recording.Fact, p part) int64 {
	hw := int64(0)
	for i := range facts {
		if f, ok := facts[i].Fact.(view.HWMoved); ok && f.Leader && p.is(&f.TP) {
			hw = max(hw, f.To)
		}
	}
	return hw
}
