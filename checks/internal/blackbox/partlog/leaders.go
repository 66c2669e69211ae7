package partlog

import (
	"slices"

	"trial/checks"
	"trial/clock"
)

// changes returns the number of leader epochs of the partition after its first.
func (p *part) changes() int {
	if n := len(p.Epochs); n > 0 {
		return int(p.Epochs[n-1].Epoch - p.Epochs[0].Epoch)
	}
	return 0
}

// mayHaveMoved reports whether the partition may have had several leaders. A described engine need not show that in its epochs.
func (c *checker) mayHaveMoved(p *part) bool { return p.changes() > 0 || c.a.Described && c.faulty }

// stuck reports whether damage may have stopped the partition for good.
func (p *part) stuck() bool { return p.Stuck || p.Missing }

// leader returns the leader of an epoch; -1 if it is unknown or there was none.
func (p *part) leader(epoch int32) int32 {
	if i := slices.IndexFunc(p.Epochs, func(e checks.LeaderEpoch) bool { return e.Epoch == epoch }); i >= 0 {
		return p.Epochs[i].Leader
	}
	return -1
}

// lastEpochLed returns the last leader epoch that the leader of this epoch ever led. A client whose
// metadata has this epoch sends its request to that broker, so the response may belong to any epoch up
// to the last one.
func (p *part) lastEpochLed(epoch int32) int32 {
	leader := p.leader(epoch)
	for _, e := range p.Epochs {
		if leader >= 0 && e.Leader == leader {
			epoch = max(epoch, e.Epoch)
		}
	}
	return epoch
}

// nonISRLeader reports whether a leader of an epoch in (after, upTo] may have been elected from outside the ISR. It has
// the records that were committed when it left the ISR, and may not have received later deletions (case G).
func (p *part) nonISRLeader(after, upTo int32) bool {
	return p.Missing || slices.ContainsFunc(p.Epochs, func(e checks.LeaderEpoch) bool { return e.NonISR && after < e.Epoch && e.Epoch <= upTo })
}

// mayHaveMissed reports whether a leader of an epoch in (after, upTo] may never have learned of a deletion (case S).
//
// For example, n2 is fenced, so n1 acknowledges DeleteRecords without it. n2 restarts and fetches at the log end, which
// puts it into the ISR. The response has the new log start offset, but is lost. n2 is elected and serves the records.
func (c *checker) mayHaveMissed(p *part, after, upTo int32, requested clock.Instant) bool {
	return !c.a.StoredDeletions && slices.ContainsFunc(p.Epochs, func(e checks.LeaderEpoch) bool {
		return after < e.Epoch && e.Epoch <= upTo && e.Rejoined > requested
	})
}

// mayRestore reports whether a leader of an epoch in (after, upTo] crashed between two history events
// (case S). Its log start offset is then that of the last checkpoint, and records that were deleted
// since may be back.
//
// An earlier crash counts if the broker was the last in-sync replica and led after a time without a leader.
// It has not fetched since its restart. The leader of epoch `after` may have acknowledged a deletion with the
// log start offset that the broker had reported before the crash (Partition.lowWatermarkIfLeader).
func (c *checker) mayRestore(p *part, after, upTo int32, since, until int64) bool {
	if c.a.StoredDeletions {
		return false
	}
	responder := p.leader(after) // it reports its own log start offset, so its earlier crashes do not count
	for i, e := range p.Epochs {
		from := since
		if i > 0 && p.Epochs[i-1].Leader < 0 && e.Leader != responder {
			from = 0
		}
		if e.Leader >= 0 && after < e.Epoch && e.Epoch <= upTo && c.endedUncleanly(e.Leader, from, until) {
			return true
		}
	}
	return false
}

// endedUncleanly reports whether a broker ended without the marker of a clean shutdown between two history events: it
// crashed, or its disk failed in an incarnation that was to end with a clean shutdown.
func (c *checker) endedUncleanly(broker int32, since, until int64) bool {
	stopped, failed := false, false
	for i := range c.a.Faults {
		e := &c.a.Faults[i]
		if e.Node != broker {
			continue
		}
		switch e.Kind {
		case checks.Restart:
			stopped, failed = false, false
		case checks.Stop:
			stopped = true
		case checks.DiskFail:
			failed = true
		}
		if (e.Crash() || stopped && failed) && since <= e.Seq && e.Seq <= until {
			return true
		}
	}
	return false
}
