package invariant

import (
	"testing"

	"trial/engine/kafka/view"
)

func TestAReplayOfGroupsContinuesOnlyTheSameLog(t *testing.T) {
	a, b, c := view.Batch{Base: 0, Last: 1}, view.Batch{Base: 2, Last: 3}, view.Batch{Base: 4, Last: 5}
	g := &groupReplay{batches: 2, last: b}
	for _, row := range []struct {
		name string
		log  []view.Batch
		end  int64
		want bool
	}{
		{"grown", []view.Batch{a, b, c}, 6, true},
		{"the same", []view.Batch{a, b}, 4, true},
		{"an earlier end", []view.Batch{a, b, c}, 3, false},
		{"truncated", []view.Batch{a}, 6, false},
		{"without its first batch", []view.Batch{b, c}, 6, false},
		{"written again", []view.Batch{a, {Base: 2, Last: 3, LeaderEpoch: 1}}, 6, false},
	} {
		if got := g.continues(row.log, row.end); got != row.want {
			t.Errorf("%s: %v, want %v", row.name, got, row.want)
		}
	}
}
