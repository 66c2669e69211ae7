package replica

import (
	"slices"

	"trial/engine/kafka/view"
	"trial/internal/must"
)

// Apply applies a registration from the metadata image (Partition.makeLeader and
// makeFollower). A registration with a lower partition epoch than the current one
// is ignored. A new leadership begins when no operation of the log is in progress,
// possibly in a later event. The loss of a leadership takes effect immediately.
func (p *Partition) Apply(reg Registration) {
	p.Opened(false, -1)
	if p.Gone() {
		return
	}
	known, knownLeader := p.partitionEpoch, p.leaderEpoch
	if p.pending != nil {
		known, knownLeader = p.pending.PartitionEpoch, p.pending.LeaderEpoch
	}
	if reg.LeaderEpoch < knownLeader || reg.PartitionEpoch < known {
		return
	}
	reg.Replicas = slices.Clone(reg.Replicas)
	reg.ISR = slices.Clone(reg.ISR)
	slices.Sort(reg.ISR)
	if reg.Leader == p.self {
		p.applyLeader(reg)
	} else {
		p.becomeFollower(reg)
	}
	p.finish()
}

func (p *Partition) applyLeader(reg Registration) {
	if p.role == RoleLeader && reg.LeaderEpoch == p.leaderEpoch {
		p.updateLeader(reg)
		return
	}
	if p.ops > 0 {
		// Records that are being written belong to the old epoch. The new epoch
		// starts after them, so its start offset is not known yet.
		p.pending = &reg
		if p.role != RoleLeader {
			p.role, p.leaderID = RoleNone, p.self
			p.wakeAll()
		}
		return
	}
	p.becomeLeader(reg)
}

// becomeLeader begins a new leader epoch. The epoch cache gets the start offset even
// before the first append (KAFKA-7415). The state of the followers is deleted:
// only a fetch in this epoch proves which records a follower has. (KIP-966; Kafka
// keeps the state if the leader does not change, which is safe only if no epoch
// was missed.)
func (p *Partition) becomeLeader(reg Registration) {
	must.Hold(p.log.Next() == p.log.End(), "%v: a leader epoch begins while appends are in progress", p.tp)
	p.role = RoleLeader
	p.leaderID, p.leaderEpoch, p.partitionEpoch = p.self, reg.LeaderEpoch, reg.PartitionEpoch
	p.refetchFrom = -1 // the next read of the corrupt records reports them again
	p.epochStart = p.log.End()
	p.log.CapCleaned()
	p.deletedBelow = p.log.Start()
	p.log.AssignEpoch(reg.LeaderEpoch, p.epochStart)
	p.replicas = reg.Replicas
	p.resetFollowers(reg.ISR)
	p.markComplete(reg.ISR, reg.ELR)
	p.isr.commit(p.h, reg.ISR)
	if p.h.Observed() {
		last, ok := p.log.BatchAt(p.log.End() - 1)
		if !ok {
			last = view.Batch{Base: -1, Last: -1, LeaderEpoch: -1}
		}
		p.h.Emit(view.BecameLeader{
			TP: p.tp, LeaderEpoch: p.leaderEpoch, PartitionEpoch: p.partitionEpoch,
			Start: p.epochStart, HW: p.hw, ISR: slices.Clone(reg.ISR), Last: last,
			LogStart: p.log.Start(), Epochs: p.log.Epochs(),
		})
		p.emitProducers()
	}
	p.wakeAll()
	p.advanceHW()
	p.runCallbacks()
}

// updateLeader applies a change within the current leader epoch. If the partition epoch
// has not changed, an ISR change with an unknown result may be in flight. Then the
// maximal ISR must not change.
func (p *Partition) updateLeader(reg Registration) {
	if reg.PartitionEpoch == p.partitionEpoch {
		p.markComplete(reg.ISR, reg.ELR)
		return
	}
	p.partitionEpoch = reg.PartitionEpoch
	p.setReplicas(reg.Replicas)
	p.markComplete(reg.ISR, reg.ELR)
	p.isr.commit(p.h, reg.ISR)
	p.emitISR()
	p.advanceHW()
}

// becomeFollower makes this replica a follower, or applies a change while it is one.
// Operations of the log may still be in progress: the fetcher waits for their end.
func (p *Partition) becomeFollower(reg Registration) {
	led := p.role == RoleLeader
	newEpoch := reg.LeaderEpoch > p.leaderEpoch || p.role != RoleFollower
	p.pending = nil
	p.role = RoleFollower
	p.leaderID, p.leaderEpoch, p.partitionEpoch = reg.Leader, reg.LeaderEpoch, reg.PartitionEpoch
	p.replicas = reg.Replicas
	p.electable = slices.Contains(reg.ISR, p.self) || slices.Contains(reg.ELR, p.self)
	p.followers = p.followers[:0]
	p.isr.clear(p.h)
	if !newEpoch {
		return
	}
	if led {
		p.stepDown()
	}
	if p.h.Observed() {
		p.h.Emit(view.BecameFollower{
			TP: p.tp, LeaderEpoch: p.leaderEpoch, PartitionEpoch: p.partitionEpoch,
			Leader: p.leaderID, End: p.log.End(), HW: p.hw,
		})
	}
	p.wakeAll()
	p.bugREP01()
	if p.ops == 0 {
		p.scheduleFetch()
	}
}

// stepDown fails every waiting produce. Its records may be truncated, and others
// may get their offsets.
func (p *Partition) stepDown() {
	if !p.waiting.empty() || !p.pendingDuplicates.empty() {
		p.h.Probe("replica.produce.step-down")
	}
	p.failWaiting(codeNotLeader)
}
