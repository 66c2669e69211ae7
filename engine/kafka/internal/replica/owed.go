package replica

import "trial/engine/kafka/view"

// Owed lists the work of a replica.
func (p *Partition) Owed(o *view.Owed) {
	o.If(p.ops != 0 || p.onIdle != nil, "complete an operation of the replica", p.log.End()+p.log.StartOnDisk())
	o.If(p.pending != nil, "become the leader", int64(p.leaderEpoch))
	o.If(p.pause.active || !p.pause.queue.empty(), "resume writes", p.log.End())
	o.If(p.refetchFrom >= 0, "remove a corrupt segment", p.refetchFrom)
	o.If(p.isr.proposed != nil, "complete a change of the ISR", int64(p.partitionEpoch))
	o.If(!p.waiting.empty() || !p.pendingDuplicates.empty() || !p.ready.empty(), "acknowledge a write", p.hw)
	o.If(!p.deletions.empty() || !p.deleteReady.empty(), "complete a deletion of records", p.start)
}
