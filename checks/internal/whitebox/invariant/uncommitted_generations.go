package invariant

import (
	"slices"

	"trial/engine/kafka/view"
)

// noteUncommitted notes a generation of a classic group that a coordinator has loaded from an uncommitted batch, and has confirmed to a
// member. The response to SyncGroup in a stable group does not wait for the high watermark (GroupMetadataManager.classicGroupSync).
func (c *Checker) noteUncommitted(p *partition, n int, recordAt int64) {
	r := p.rep(n)
	if b, there := batchAt(r.log, recordAt); there && recordAt >= p.trueHW && recordAt < r.epochStart && !slices.Contains(p.uncommittedGenerations, b) {
		p.uncommittedGenerations = append(p.uncommittedGenerations, b)
	}
}

// noteLostGenerations notes the first time at which a new leader lacks such a batch. After that time a group can use
// a generation number twice.
func (c *Checker) noteLostGenerations(p *partition, r *replica) {
	p.uncommittedGenerations = slices.DeleteFunc(p.uncommittedGenerations, func(b view.Batch) bool {
		i := p.committedAt(b.Base)
		if i < p.committed.Len() && p.committed.At(i).Batch == b {
			return true
		}
		if own, _ := batchAt(r.log, b.Base); own != b && c.generationLost == 0 {
			c.generationLost = c.now
		}
		return false
	})
}
