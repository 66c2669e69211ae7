package replica

import (
	"slices"

	"trial/engine/kafka/view"
)

// minISR is the effective min.insync.replicas: at most the number of replicas.
func (p *Partition) minISR() int { return p.minISROf(p.env.Settings(p.tp)) }

func (p *Partition) minISROf(s Settings) int { return min(int(s.MinISR), len(p.replicas)) }

// advanceHW raises the high watermark of a leader
// (Partition.maybeIncrementLeaderHW). The new value is the lowest log end offset of
// the maximal ISR and of the followers that are about to join it, because they are
// caught up and eligible. If the ISR has fewer members than the effective
// min.insync.replicas, the high watermark does not change (KIP-966): members of the
// ELR must be complete.
func (p *Partition) advanceHW() {
	if p.role != RoleLeader || p.Offline() || p.hw == p.log.End() {
		return
	}
	settings := p.env.Settings(p.tp)
	if len(p.isr.committed) < p.minISROf(settings) {
		p.h.Probe("replica.hw.min-isr")
		return
	}
	isr, end, now := p.isr.maximal(), p.log.End(), p.h.Now()
	to := end
	for i := range p.followers {
		f := &p.followers[i]
		if f.leo < to && (slices.Contains(isr, f.id) || f.caughtUp(end, now, settings.LagTimeMax) && p.eligible(f)) {
			to = f.leo
		}
	}
	if to > p.hw {
		p.setHW(max(to, p.log.Start()))
	}
}

// applyLeaderHW applies the high watermark of the leader, within the log start and the
// log end of this replica. It may fall, if a new leader has a lower one.
func (p *Partition) applyLeaderHW(leaderHW int64) {
	p.recordLeaderHW(leaderHW)
	to := max(min(leaderHW, p.log.End()), p.log.Start())
	if to != p.hw {
		p.setHW(to)
	}
}

// applyLeaderStart applies the log start offset of the leader. Records that were deleted
// there are deleted here, up to the high watermark.
func (p *Partition) applyLeaderStart(leaderStart int64) {
	p.raiseStart(min(leaderStart, p.hw))
}

func (p *Partition) setHW(to int64) {
	from, stable := p.hw, p.LSO()
	p.hw = to
	p.log.Committed(to)
	if p.h.Observed() {
		l := &p.lent().moved
		l.fact = view.HWMoved{TP: p.tp, LeaderEpoch: p.leaderEpoch, From: from, To: to, End: p.log.End()}
		if p.role == RoleLeader {
			l.fact.Leader, l.fact.MaximalISR, l.fact.MinISR = true, p.isr.maximal(), int32(p.minISR())
		}
		l.emit(p.h)
	}
	if p.role == RoleLeader {
		p.completeCovered()
	}
	p.emitStable()
	if p.LSO() != stable { // then the high watermark has changed, too, unless the log start has risen
		p.wake(StableChange)
	} else {
		p.wake(HWChange)
	}
}
