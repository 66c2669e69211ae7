package client

import (
	"slices"

	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

// bugBLD13 is the mutant BLD-13 (librdkafka 140eb1169): an abort marker always ends the next aborted
// transaction of its producer. If the marker belongs to a transaction without records in this partition,
// the consumer then delivers the records of a later aborted transaction.
func (k *Consumer) bugBLD13(c *completedFetch, b record.Batch) {
	if !mutant.Enabled || k.cfg.Mutant != mutant.BLD13 {
		return
	}
	if m, ok := b.EndTxn(); !ok || m.Commit || slices.Contains(c.inTxn, b.ProducerID()) {
		return
	}
	k.h.Probe("mutant.reached")
	if i := slices.IndexFunc(c.aborted, func(t abortedTxn) bool { return t.producer == b.ProducerID() }); i >= 0 {
		k.h.Probe("mutant.infected")
		c.aborted = slices.Delete(c.aborted, i, i+1)
	}
}
