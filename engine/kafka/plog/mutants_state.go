package plog

import (
	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

// bugSyn08 is mutant SYN-08: a duplicate counts as activity of its producer, but only on the leader
// that rejects it. So the replicas delete the producer at different times.
func (l *Log) bugSyn08(a *Append) {
	if l.bug(mutant.Syn08) {
		l.producers.byID[record.Batch(a.Data).ProducerID()].lastMs = l.h.WallMs()
	}
}
