package allowedloss

import (
	"slices"

	"trial/checks"
)

// LastEpochLed returns the last leader epoch that the leader of this epoch ever led. A client whose
// metadata has this epoch sends its request to that broker, so the response may belong to any epoch up
// to the last one.
func (m *Metadata) LastEpochLed(key checks.Part, epoch int32) int32 {
	p := m.Partition(key)
	if p == nil {
		return epoch
	}
	leader := int32(-1)
	for i := range p.Changes {
		if p.Changes[i].LeaderEpoch == epoch {
			leader = p.Changes[i].Leader
		}
	}
	for i := range p.Changes {
		if c := &p.Changes[i]; leader >= 0 && c.Leader == leader {
			epoch = max(epoch, c.LeaderEpoch)
		}
	}
	return epoch
}

// Restored reports whether a leader of an epoch in (after, upTo] crashed between two history events
// (case S). Its log start offset is then that of the last checkpoint, and records that were deleted
// since may be back.
//
// An earlier crash counts if the broker was the last in-sync replica and led after a time without a leader.
// It has not fetched since its restart. The leader of epoch `after` may have acknowledged a deletion with the
// log start offset that the broker had reported before the crash (Partition.lowWatermarkIfLeader).
func (l *Tracker) Restored(m *Metadata, key checks.Part, after, upTo int32, since, until int64) bool {
	p := m.Partition(key)
	if p == nil || l.cfg.StoredDeletions {
		return false
	}
	responder := int32(-1) // it reports its own log start offset, so its earlier crashes do not count
	for i := range p.Changes {
		if p.Changes[i].LeaderEpoch == after {
			responder = p.Changes[i].Leader
		}
		c, from := &p.Changes[i], since
		if i > 0 && p.Changes[i-1].Leader < 0 && c.Leader != responder {
			from = 0
		}
		if c.Leader >= 0 && after < c.LeaderEpoch && c.LeaderEpoch <= upTo && l.endedUncleanlyBetween(c.Leader, from, until) {
			return true
		}
	}
	return false
}

// NonISRLeader reports whether a leader of an epoch in (after, upTo] was elected from outside the ISR:
// from the ELR, or uncleanly. It has the records that were committed when it left the ISR, and may not
// have received later deletions (case G).
func (m *Metadata) NonISRLeader(key checks.Part, after, upTo int32) bool {
	p := m.Partition(key)
	if p == nil {
		return true
	}
	for i := 1; i < len(p.Changes); i++ {
		c := &p.Changes[i]
		if c.Elected && c.Leader >= 0 && after < c.LeaderEpoch && c.LeaderEpoch <= upTo && !slices.Contains(p.Changes[i-1].ISR, c.Leader) {
			return true
		}
	}
	return false
}
