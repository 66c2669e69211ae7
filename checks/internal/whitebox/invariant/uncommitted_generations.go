package invariant

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
)

type uncommittedGeneration struct {
	view.Batch
	group      string
	generation int32
}

// noteUncommitted notes a generation of a classic group that a coordinator has loaded from an uncommitted batch, and has confirmed to a
// member. The response to SyncGroup in a stable group does not wait for the high watermark (GroupMetadataManager.classicGroupSync).
func (c *Checker) noteUncommitted(p *partition, n int, f *view.GroupMemberConfirmed, recordAt int64) {
	r := p.rep(n)
	if b, there := batchAt(r.log, recordAt); there && recordAt >= p.trueHW && recordAt < r.epochStart {
		p.uncommittedGenerations = xslices.AppendNew(p.uncommittedGenerations, uncommittedGeneration{b, f.Group, f.Generation})
	}
}

// noteLostGenerations notes the groups whose batch a new leader lacks. They can use a generation number twice until they have passed it.
func (c *Checker) noteLostGenerations(n int, p *partition) {
	p.uncommittedGenerations = slices.DeleteFunc(p.uncommittedGenerations, func(g uncommittedGeneration) bool {
		if i := p.committedAt(g.Base); i < p.committed.Len() && p.committed.At(i).Batch == g.Batch {
			return true
		}
		own, _ := batchAt(p.rep(n).log, g.Base)
		if own != g.Batch {
			c.note(n, nil, checks.Weakness{Kind: weakness.ReusedGeneration, Group: g.group, Generation: g.generation})
		}
		return own != g.Batch
	})
}
