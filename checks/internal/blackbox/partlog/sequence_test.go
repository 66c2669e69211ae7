package partlog_test

import (
	"math"
	"testing"

	. "trial/checks/internal/histest"
)

func TestASequenceNumberIsUsedOnce(t *testing.T) {
	two := func(first, second int64) func(h *H) {
		return func(h *H) {
			how := All
			how.Number = first
			h.Sent(a, how, 0)
			how.Number = second
			h.Sent(b, how, 1)
			h.Dump(At(a, 0), At(b, 0))
		}
	}
	const epoch = 1 << 32
	for _, s := range []testCase{
		{name: "the next number", events: two(5, 6)},
		{name: "the numbers wrap around", events: two(epoch|math.MaxInt32, epoch)},
		{name: "a new producer epoch", events: two(5, epoch)},
		{name: "the same number", want: []string{"L3"}, events: two(5, 5)},
		{name: "the numbers start again", want: []string{"L3"}, events: two(epoch|5, epoch)},
	} {
		run(t, s)
	}
}
