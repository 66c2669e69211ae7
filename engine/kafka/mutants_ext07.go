package kafka

import (
	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
)

// bugEXT07 is the mutant EXT-07 (KAFKA-13198): only the deletion of a topic ends the replicas of its
// partitions. If a partition is reassigned to other brokers, its replica here keeps its last role, and
// its coordinator continues. reg is nil for a deleted partition.
func (b *Broker) bugEXT07(reg *image.Partition) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.EXT07 || reg == nil {
		return false
	}
	return mutant.Infects(b.h, true)
}
