package plog

import "trial/internal/mutant"

// bugREP15 is mutant REP-15: a truncation to the log end counts as one without any effect,
// and the leader epochs that start there stay (KAFKA-10706).
func (l *Log) bugREP15(newNext, offset int64) bool {
	if !mutant.Enabled || l.cfg.Mutant != mutant.REP15 || newNext < l.next {
		return false
	}
	l.h.Probe("mutant.reached")
	if e, ok := l.epochs.last(); ok && e.Start >= offset {
		l.h.Probe("mutant.infected")
	}
	return true
}

// bugSynW19 is mutant SYN-W19: recovery uses the leader epoch of a segment's first batch for
// all its batches. It is also mutant LOG-13: leader epoch 0 counts as no epoch (KAFKA-10432).
func (r *recovery) bugSynW19(e *entry, first bool) bool {
	if mutant.Enabled && r.l.cfg.Mutant == mutant.LOG13 && e.epoch == 0 {
		return mutant.Infects(r.l.h, true)
	}
	if !mutant.Enabled || r.l.cfg.Mutant != mutant.SynW19 || first {
		return false
	}
	mutant.Infects(r.l.h, e.epoch != r.scan.epoch)
	return true
}

// bugEpochFile keeps the effects of these mutants: otherwise checkEpochs would repair them.
func (r *recovery) bugEpochFile() bool {
	if !mutant.Enabled {
		return false
	}
	switch r.l.cfg.Mutant {
	case mutant.REP15, mutant.SynW19, mutant.LOG13, mutant.LOG03:
		return true
	}
	return false
}

// bugLOG03 is mutant LOG-03: after a truncation the leader epoch file is renamed without a sync
// (KAFKA-16541). The steps are those of epochSteps. Their last four sync the file, close it,
// rename it and sync the directory.
func (l *Log) bugLOG03(steps []step) []step {
	if !mutant.Enabled || l.cfg.Mutant != mutant.LOG03 || !l.epochFile.afterTruncation {
		return steps
	}
	l.h.Probe("mutant.reached")
	l.epochFile.afterTruncation = false
	n := len(steps)
	return append(steps[:n-4], steps[n-3], steps[n-2])
}

// bugLOG03Accept is the second part of LOG-03: a leader epoch file is accepted even if it is
// incomplete.
func (r *recovery) bugLOG03Accept(bad error) bool {
	if !mutant.Enabled || r.l.cfg.Mutant != mutant.LOG03 || bad == nil {
		return false
	}
	r.l.h.Probe("mutant.infected")
	return true
}
