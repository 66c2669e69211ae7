package plog

import (
	"trial/internal/mutant"
)

// bugLOG05 is mutant LOG-05: recovery counts the records that it keeps as durable without
// a sync. After a kill they may be only in the page cache (KAFKA-10101).
func (r *recovery) bugLOG05(s *segment) bool {
	if !mutant.Enabled || r.l.cfg.Mutant != mutant.LOG05 {
		return false
	}
	mutant.Infects(r.l.h, s.size > 0)
	return true
}

// bugLOG06 is mutant LOG-06: the producer snapshot is created, but its bytes are not synced
// (KAFKA-9892). The steps are those of writeSmallFile. Their last two sync the file and close it.
func (l *Log) bugLOG06(steps []step) []step {
	if !mutant.Enabled || l.cfg.Mutant != mutant.LOG06 {
		return steps
	}
	l.h.Probe("mutant.reached")
	return append(steps[:len(steps)-2], steps[len(steps)-1])
}

// bugLOG06Accept is the second part of LOG-06: an incomplete snapshot counts as one without
// producers.
func (l *Log) bugLOG06Accept() bool {
	if !mutant.Enabled || l.cfg.Mutant != mutant.LOG06 {
		return false
	}
	l.h.Probe("mutant.infected")
	return true
}
