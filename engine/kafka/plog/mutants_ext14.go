package plog

import (
	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

// bugEXT14 is the mutant EXT-14 (KAFKA-6003): a follower checks the sequence numbers of fetched batches
// like a leader before KIP-360. After records were deleted here, it rejects a producer that it does not
// know if its batch does not have sequence number 0.
func (l *Log) bugEXT14(data []byte) bool {
	if !mutant.Enabled || l.cfg.Mutant != mutant.EXT14 || l.producers.stale || l.start == 0 {
		return false
	}
	l.h.Probe("mutant.reached")
	seen := map[int64]bool{}
	for len(data) > 0 {
		b, rest, err := record.Next(data)
		if err != nil {
			return false
		}
		id := b.ProducerID()
		if id >= 0 && b.BaseSequence() > 0 && l.producers.byID[id] == nil && !seen[id] {
			l.h.Probe("mutant.infected")
			return true
		}
		seen[id], data = true, rest
	}
	return false
}
