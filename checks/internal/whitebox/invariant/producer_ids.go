package invariant

import (
	"slices"

	"trial/checks"
	"trial/engine/kafka/view"
)

// assignedIDs is the range [first, end) of producer ids that one broker has assigned.
type assignedIDs struct {
	first, end int64
	by         int32
}

// onProducerID checks W28: no producer id is assigned twice. If two producers shared an id, brokers could drop new
// batches as duplicates.
func (c *Checker) onProducerID(n int, f *view.ProducerIDAssigned) {
	c.r.w28.Evaluated++
	if i := slices.IndexFunc(c.producerIDs, func(a assignedIDs) bool { return a.first <= f.ID && f.ID < a.end }); i >= 0 {
		c.r.w28.Fail(-1, c.now, &checks.Subject{Node: c.id(n)}, "n%d assigned the producer id %d, but n%d had assigned it before", c.id(n), f.ID, c.producerIDs[i].by)
	} else if i := slices.IndexFunc(c.producerIDs, func(a assignedIDs) bool { return a.end == f.ID && a.by == c.id(n) }); i >= 0 {
		c.producerIDs[i].end++
	} else {
		c.producerIDs = append(c.producerIDs, assignedIDs{f.ID, f.ID + 1, c.id(n)})
	}
}
