package plog

import "trial/internal/mutant"

// bug reports whether the mutant id is enabled, which has an effect at every call.
func (l *Log) bug(id string) bool {
	if !mutant.Enabled || l.cfg.Mutant != id {
		return false
	}
	return mutant.Infects(l.h, true)
}

// bugTXN01 is mutant TXN-01 (KIP-890, KAFKA-12671): any batch may begin a transaction, even a
// late one whose transaction has completed. It is also mutant TXN-18 (KAFKA-14884): the
// coordinator verifies the transaction, but the log does not notice that it has ended since.
func (l *Log) bugTXN01() bool { return l.bug(mutant.TXN01) || l.bug(mutant.TXN18) }

// bugTXN17 is mutant TXN-17 (KAFKA-18575): the next transaction of a producer, which has its
// own producer epoch, counts as open while the previous one waits for its marker.
func (l *Log) bugTXN17(p *producer, epoch int16) bool {
	return epoch > p.epoch && l.bug(mutant.TXN17)
}

// bugTXN16 is mutant TXN-16 (KAFKA-9144): the time of the last batch or marker of a producer is
// taken from its stored batches. A producer whose new epoch began with a transaction marker has
// none, and counts as inactive. right is the time without the bug.
func (l *Log) bugTXN16(p *producer, right int64) int64 {
	if !mutant.Enabled || l.cfg.Mutant != mutant.TXN16 {
		return right
	}
	l.h.Probe("mutant.reached")
	ms := int64(0)
	if p.n > 0 {
		ms = p.batches[p.n-1].Timestamp
	}
	if ms < right {
		l.h.Probe("mutant.infected")
	}
	return ms
}
