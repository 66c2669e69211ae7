package clean

import (
	"trial/internal/kafka/record"
	"trial/internal/mutant"
)

// Planted counts how often a mutant was reached since Start, and how often it changed the
// result. This package has no host to which it could report a probe.
type Planted struct{ Reached, Infected int64 }

// Bugs returns the counts for Round.Mutant since Start.
func (f *Filter) Bugs() Planted { return f.mutantCounts }

func (f *Filter) bugCount(differs bool) {
	f.mutantCounts.Reached++
	if differs {
		f.mutantCounts.Infected++
	}
}

// bugLOG15 is mutant LOG-15: at the start of a new segment the cleaner loses the list of
// transactions with data in earlier segments (KAFKA-8351). Their markers then count as markers
// without data and are removed after the delete horizon.
func (f *Filter) bugLOG15() {
	if !mutant.Enabled || f.mutant != mutant.LOG15 {
		return
	}
	f.bugCount(len(f.txns.aborted)+len(f.txns.committed) > 0)
	clear(f.txns.aborted)
	clear(f.txns.committed)
}

// bugLOG16 is mutant LOG-16: the last batch of a producer is identified by its last sequence
// number (KAFKA-8335), computed from the number of remaining records. So an empty batch is
// never the last one of a producer.
func (f *Filter) bugLOG16(b record.Batch, last LastRecord, ends bool) bool {
	if !mutant.Enabled || f.mutant != mutant.LOG16 || b.Control() {
		return ends
	}
	told := b.NumRecords() > 0 && record.AddSequence(b.BaseSequence(), b.NumRecords()-1) == last.Sequence
	f.bugCount(ends && !told)
	return told
}

// bugLOG17 is mutant LOG-17: the last batch of a round may be removed like any other
// (KAFKA-17076).
func (f *Filter) bugLOG17(b record.Batch) bool {
	if !mutant.Enabled || f.mutant != mutant.LOG17 || b.NextOffset() != f.end {
		return false
	}
	f.bugCount(true)
	return true
}

// bugSynW17 is mutant SYN-W17: a tombstone is removed in the round after the one that set its
// delete horizon, whatever delete.retention.ms is.
func (f *Filter) bugSynW17(passed bool) bool {
	if !mutant.Enabled || f.mutant != mutant.SynW17 {
		return passed
	}
	f.bugCount(!passed)
	return true
}
