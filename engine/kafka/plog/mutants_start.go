package plog

import "trial/internal/mutant"

// bugLOG12 is mutant LOG-12: after a restart a log without records ends at 0, wherever it
// ended before (KAFKA-8306).
func (r *recovery) bugLOG12() bool {
	if !mutant.Enabled || r.l.cfg.Mutant != mutant.LOG12 {
		return false
	}
	return mutant.Infects(r.l.h, r.next != 0 && r.l.Size() <= 0)
}

// bugIDM07 is mutant IDM-07: when the last record of a producer leaves the log, its
// state is removed, too. Its retry then counts as a new batch (KAFKA-7190, KIP-360).
func (l *Log) bugIDM07() {
	if !mutant.Enabled || l.cfg.Mutant != mutant.IDM07 {
		return
	}
	l.h.Probe("mutant.reached")
	for _, id := range l.producers.ids() {
		if p := l.producers.byID[id]; p.n > 0 && p.batches[p.n-1].Last < l.start {
			l.h.Probe("mutant.infected")
			delete(l.producers.byID, id)
		}
	}
}
