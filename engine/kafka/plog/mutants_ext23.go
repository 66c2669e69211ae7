package plog

import (
	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

// bugEXT23 is the mutant EXT-23 (KAFKA-19446): every marker is checked as with transaction version 1, so one with the
// current producer epoch is accepted. If it is late, it ends the next transaction. It returns the version for the check.
func (l *Log) bugEXT23(b record.Batch, version int16) int16 {
	if !mutant.Enabled || l.cfg.Mutant != mutant.EXT23 {
		return version
	}
	mutant.Infects(l.h, l.producers.checkMarker(b, version) != l.producers.checkMarker(b, 1))
	return 1
}
