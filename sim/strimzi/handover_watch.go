package strimzi

import (
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// handoverWatch finds the first change of a leader after the start of a clean shutdown. A record is lost then if the old leader
// acknowledges it when the new one has stopped fetching.
type handoverWatch struct {
	since   clock.Instant
	leaders map[view.TP]engine.NodeID

	partition         view.TP
	from              engine.NodeID // the old leader; 0 if there is no change
	resigned, resumed clock.Instant // by the old and by the new leader
}

func newHandoverWatch(since clock.Instant) *handoverWatch {
	return &handoverWatch{since: since, leaders: map[view.TP]engine.NodeID{}}
}

func (h *handoverWatch) onFact(at clock.Instant, node engine.NodeID, _ engine.Incarnation, fact engine.Fact) {
	note := func(tp view.TP, instant *clock.Instant) {
		if h.from == 0 && at > h.since {
			h.partition, h.from = tp, h.leaders[tp]
		}
		if h.from != 0 && h.partition == tp && *instant == 0 {
			*instant = at
		}
	}
	switch f := fact.(type) {
	case view.BecameLeader:
		if h.leaders[f.TP] != node {
			note(f.TP, &h.resumed)
		}
		h.leaders[f.TP] = node
	case view.BecameFollower:
		if node == h.leaders[f.TP] || node == h.from {
			note(f.TP, &h.resigned)
		}
	}
}

// delay returns the time from the start of the shutdown to the middle of the handover.
func (h *handoverWatch) delay() (d clock.Duration, ok bool) {
	if h.resigned == 0 || h.resigned.Sub(h.resumed) > briefExposure { // the old leader has exited before it saw the change
		return h.resumed.Sub(h.since), h.resumed != 0
	}
	return ((h.resigned + h.resumed) / 2).Sub(h.since), h.resumed != 0
}
