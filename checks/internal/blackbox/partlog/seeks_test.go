package partlog_test

import (
	"testing"

	"trial/checks/history"
	. "trial/checks/internal/histest"
)

func TestAConsumerFollowsItsLatestSeekAndItsPauses(t *testing.T) {
	const end, beginning = -1, -2
	seeks := func(position int64, targets ...int64) func(h *H) {
		return func(h *H) {
			for _, to := range targets {
				h.Seek(1, to)
			}
			h.Reset(1, position, history.WhySeek, 0)
		}
	}
	for _, s := range []testCase{
		{name: "end after beginning", events: seeks(2, beginning, end)},
		{name: "beginning after end", events: seeks(0, end, beginning)},
		{name: "offset after end", events: seeks(1, end, 1)},
		{name: "stale beginning", want: []string{"L8"}, events: seeks(0, beginning, end)},
		{name: "stale end", want: []string{"L6"}, events: seeks(2, end, beginning)},
		{name: "stale end in place of an offset", want: []string{"L6"}, events: seeks(2, end, 1)},
		{name: "record during a seek", want: []string{"L6"}, events: func(h *H) { h.Seek(1, end); h.Deliver(1, 0, a, 0) }},
		{name: "record during a pause", want: []string{"L6"}, events: func(h *H) { h.Pause(1); h.Deliver(1, 0, a, 0) }},
		{name: "record after a pause", events: func(h *H) { h.Pause(1); h.Resume(1); h.Deliver(1, 0, a, 0) }},
	} {
		events := s.events
		s.events = func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			events(h)
			h.Dump(At(a, 0), At(b, 0))
		}
		run(t, s)
	}
}

// Java's consumer trusts a follower if its preferred read replica has expired during the fetch.
func TestAConsumerMayResetAfterTheResponseOfAFollower(t *testing.T) {
	run(t, testCase{events: func(h *H) {
		h.Sent(a, All, 0)
		h.Deliver(1, 0, a, 4)
		h.ResetByFollower(1, 0, 4)
		h.Deliver(1, 0, a, 4)
		h.Dump(At(a, 4))
	}})
}
