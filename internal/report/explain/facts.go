package explain

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/report/recording"
)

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
