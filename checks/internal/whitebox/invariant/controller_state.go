package invariant

import (
	"slices"

	"trial/engine/kafka/view"
)

// decidedImage is the image of an active controller after it has appended records.
type decidedImage struct {
	view.ControllerImage
	node int
}

// checkDecided checks W15 when the first node applies the metadata below an offset: the active
// controller that wrote this metadata has the same image. It had decided by this image before the
// records were committed, and responses to brokers and clients come from it.
func (c *Checker) checkDecided(f *view.MetadataApplied) {
	for _, d := range c.decided {
		i := c.meta.committedAt(d.Offset - 1)
		if d.Offset != f.Offset || i == c.meta.committed.Len() || c.meta.committed.At(i).LeaderEpoch != d.Epoch {
			continue // another controller has overwritten these records
		}
		c.r.w15.Evaluated++
		if d.Hash != f.Hash {
			c.failAs(subject{node: c.id(d.node), fact: d.ControllerImage}, c.r.w15, "n%d, active controller of epoch %d, has metadata that differs from the committed records below offset %d (image hashes %016x and %016x)",
				c.id(d.node), d.Epoch, d.Offset, d.Hash, f.Hash)
		}
	}
	c.decided = slices.DeleteFunc(c.decided, func(d decidedImage) bool { return d.Offset <= f.Offset })
}
