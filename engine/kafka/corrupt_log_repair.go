package kafka

import (
	"errors"
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// corruption describes corrupt records that were found in the log of a replica. Data that was written and
// synced may still change later, by bit rot or misdirected writes. In Kafka, clients have
// to handle that, and a follower of such a leader cannot fetch past the corruption. Here a
// corrupt follower, and with trial.weaknesses.repaired a leader, too, is repaired from another replica:
//
//   - first the controller learns that the replica is lost (KIP-858 has that for failed
//     directories): the replica leaves the ISR and the ELR, and another one becomes leader
//   - then the replica deletes the corrupt segment and everything after it, and fetches
//     these records again
//   - a leader that no other replica can replace stays leader: fetches of corrupt records
//     get CORRUPT_MESSAGE, all other records are served
type corruption struct {
	found     bool
	offset    int64 // of the first corrupt batch that is known, or below it
	truncated bool  // recovery has truncated the log there
	checking  bool
	served    bool // the leader has found it, and goes on as Kafka does
}

// onCorruption records corruption that a read has found.
func (b *Broker) onCorruption(p *hosted, offset int64, err error) {
	if p.phase != online || p.corruption.found && p.corruption.offset <= offset {
		return
	}
	if p.reg.Leader == b.cfg.NodeID && !p.corruption.found && b.imitates(view.Weakness{Kind: weakness.CorruptLeader, TP: p.tp, Replica: b.cfg.NodeID}) {
		if !p.corruption.served {
			p.corruption.served = true
			b.logCorruption(p, offset, err)
		}
		return
	}
	b.logCorruption(p, offset, err)
	p.corruption.found, p.corruption.offset = true, offset
	b.repair(p)
	if !p.corruption.found {
		b.addToFetcher(p, p.reg)
		return
	}
	if !b.countsAsLost(p) && p.reg.Leader == b.cfg.NodeID {
		b.h.Probe("broker.damage.only-copy")
		b.h.Logf(engine.Error, "log %s: no other replica can replace the damaged records: consumers that read them get CORRUPT_MESSAGE. Stop the broker and restore the segment file from a copy, or set the consumers to an offset after the damage", p.dir)
	}
}

func (b *Broker) logCorruption(p *hosted, offset int64, err error) {
	b.h.Probe("broker.damage")
	b.h.Logf(engine.Error, "log %s is corrupt at or after offset %d: %v", p.dir, offset, err)
	if b.h.Observed() {
		b.h.Emit(view.DamageFound{Of: p.dir})
	}
	b.metrics.DamagedReplicas++
}

// repair restores a corrupt replica as far as that is possible now. A new registration of the
// partition is the next attempt. Until the repair, the replica does not fetch: its leader
// would treat it as complete.
func (b *Broker) repair(p *hosted) {
	if !p.corruption.found || p.phase != online {
		return
	}
	b.removeFromFetcher(p)
	follows := p.reg.Leader >= 0 && p.reg.Leader != b.cfg.NodeID
	if !b.countsAsLost(p) && (follows || p.corruption.truncated) {
		if !p.corruption.truncated {
			b.h.Probe("broker.damage.repaired")
			b.h.Logf(engine.Warn, "log %s: replacing the records from offset %d on with those of the leader", p.dir, p.log.SegmentBase(p.corruption.offset))
			p.part.Refetch(p.corruption.offset)
		}
		p.corruption.found, p.corruption.truncated, p.uncleanable = false, false, false
		b.maybeReady()
	}
	b.assignments.check(p)
}

// corruptionDeleted reports whether retention or DeleteRecords has deleted the corrupt segment of a leader that no other
// replica could replace.
func (b *Broker) corruptionDeleted(p *hosted) bool {
	c := &p.corruption
	return c.found && !c.truncated && p.reg.Leader == b.cfg.NodeID && !b.countsAsLost(p) && c.offset < p.log.SegmentBase(p.log.Start())
}

// forgetDeletedCorruption lets such a log count as intact again. Reads find any later damage.
func (b *Broker) forgetDeletedCorruption(p *hosted) {
	if b.corruptionDeleted(p) {
		b.h.Logf(engine.Info, "log %s: the corrupt segment was deleted", p.dir)
		p.corruption.found, p.uncleanable = false, false
	}
}

// countsAsLost reports whether the controller must treat a replica as lost: it is corrupt, and
// another replica can lead, or the replica is in the ISR or ELR, or its leader may be adding it to the ISR.
func (b *Broker) countsAsLost(p *hosted) bool {
	if !p.corruption.found {
		return false
	}
	if len(p.reg.ISR) > 1 && slices.Contains(p.reg.ISR, b.cfg.NodeID) || slices.Contains(p.reg.ELR, b.cfg.NodeID) {
		return true
	}
	if p.reg.Leader >= 0 && p.reg.Leader != b.cfg.NodeID && !p.corruption.truncated {
		// The leader may have proposed to add this replica to the ISR. The report raises the partition epoch, so that proposal fails.
		return b.assignedDir(p.reg) != image.LostDir
	}
	return p.reg.Leader == b.cfg.NodeID && slices.ContainsFunc(p.reg.ELR, func(id int32) bool { return b.image.Broker(id).Active() })
}

// hasUnreportedLoss reports whether the controller does not know yet that a replica here has lost
// records. Until it knows, this broker must not be elected as leader.
func (b *Broker) hasUnreportedLoss() bool {
	return slices.ContainsFunc(b.parts.list, func(p *hosted) bool { return p.phase == online && p.corruption.truncated && b.countsAsLost(p) })
}

// checkRefetched checks the batches at an offset that a client fetches again, as clients do after
// a wrong checksum. A follower rejects a whole response if one batch is corrupt, so all
// batches of the response are checked.
func (b *Broker) checkRefetched(p *hosted, offset int64, bytes int) {
	if p.corruption.checking || p.corruption.found || p.corruption.served || p.phase != online {
		return
	}
	s, err := p.log.Locate(offset, min(bytes, maxRefetchCheck), p.log.End(), true)
	if err != nil || s.Len == 0 {
		return
	}
	p.corruption.checking = true
	buf := make([]byte, s.Len)
	p.log.ReadChecked(s, buf, func(_ int, err error) {
		p.corruption.checking = false
		if errors.Is(err, plog.ErrDamaged) {
			b.onCorruption(p, s.Base, err)
		}
	})
}

// maxRefetchCheck limits the bytes that are checked in one event.
const maxRefetchCheck = 1 << 20
