package replica

import (
	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

// bugEXT08 is the mutant EXT-08 (KAFKA-9617): the follower checks the size of the batches that it
// fetched. One above the current max.message.bytes ends the replication of the partition.
func (p *Partition) bugEXT08(data []byte) bool {
	if !p.bugReached(mutant.EXT08) {
		return false
	}
	limit := int(p.env.Settings(p.tp).MaxMessageBytes)
	for len(data) > 0 {
		b, rest, err := record.Next(data)
		if err != nil {
			return false
		}
		if len(b) > limit {
			p.h.Probe("mutant.infected")
			return true
		}
		data = rest
	}
	return false
}
