package invariant

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
)

// checkReassignment checks V12 for a reassignment: the record that adds the last missing replica to the ISR ends
// it, too (PartitionReassignmentReplicas.maybeCompleteReassignment). An unclean election, or one from the
// ELR, changes the ISR only after this step (PartitionChangeBuilder.build).
func (c *Checker) checkReassignment(p *partition, was *registration, f *view.PartitionRegistered) {
	if len(f.Adding)+len(f.Removing) == 0 || f.Unclean || f.Recovering {
		return
	}
	if missed := f.PartitionEpoch != was.partitionEpoch+1; len(f.ISR) == 1 && f.LeaderEpoch != was.leaderEpoch && (missed || has(was.elr, f.Leader)) {
		return
	}
	// After such an election the reassignment is still pending. Two records bypass PartitionChangeBuilder, and so don't end it:
	// the assignment of a directory, and the ClearElrRecord that follows a change of min.insync.replicas.
	clearsELR := len(f.ELR) == 0 && len(f.ISR) == 1 && f.LeaderEpoch == was.leaderEpoch && slices.Equal(f.Adding, was.adding) && slices.Equal(f.Removing, was.removing)
	if slices.Equal(f.ISR, was.isr) && slices.Equal(f.Replicas, was.replicas) && (clearsELR || !slices.Equal(f.Dirs, was.dirs)) {
		return
	}
	isr := slices.DeleteFunc(slices.Clone(f.ISR), func(m int32) bool { return has(f.Removing, m) })
	c.r.v12.Evaluated++
	if len(isr) == 0 || slices.ContainsFunc(f.Adding, func(m int32) bool { return !has(isr, m) }) {
		return
	}
	left := slices.DeleteFunc(slices.Clone(f.Replicas), func(m int32) bool { return has(f.Removing, m) })
	if len(f.Adding) < len(f.Removing) && len(isr) < len(left) {
		return // the replication factor decreases: all remaining replicas must be in sync
	}
	c.r.v12.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "the reassignment of %s to the replicas %v did not end at metadata offset %d, although the added replicas %v are in the ISR %v",
		p.name, left, f.Offset, f.Adding, f.ISR)
}
