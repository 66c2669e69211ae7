package coord

import (
	"math"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/internal/mutant"
)

// BugPartial is New for mutants: the state machine gets only the records below an offset of the
// log.
func BugPartial(h engine.Host, p *replica.Partition, leaderEpoch int32, below int64, settings func() Settings, make func(w Writer) StateMachine) *Shard {
	s := newShard(h, p, leaderEpoch, settings, make)
	s.loadLimit = below
	if below < p.Log().Next() {
		h.Probe("mutant.infected")
	}
	s.startLoading()
	return s
}

// noLimit is the value of loadLimit for a shard that loads its whole log.
const noLimit = math.MaxInt64

// bugLoadLimit is the end of the part of the log that is loaded: end, the end of the log, except
// with BugPartial.
func (s *Shard) bugLoadLimit(end int64) int64 {
	if mutant.Enabled {
		return min(end, max(s.loadLimit, s.next))
	}
	return end
}

// bugOFF06 is the mutant OFF-06 (KAFKA-9065): loading continues after the last record that was
// read. If a read returns only a batch from which compaction has removed all records, the shard
// reads that batch again and again.
func (s *Shard) bugOFF06() bool {
	if !mutant.Enabled || s.settings().Mutant != mutant.OFF06 {
		return false
	}
	s.h.Probe("mutant.reached")
	if s.lastLoaded > s.next {
		return false
	}
	s.h.Probe("mutant.infected")
	s.h.SetTimer(&engine.Timer{Fire: s.load}, s.h.Now().Add(100*clock.Millisecond))
	return true
}

// bugSyn29 is the mutant SYN-29: a marker gets no response if the shard ends before the marker is committed.
func (s *Shard) bugSyn29() bool {
	if !mutant.Enabled || s.settings().Mutant != mutant.Syn29 {
		return false
	}
	return mutant.Infects(s.h, true)
}
