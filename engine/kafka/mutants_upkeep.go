package kafka

import "trial/internal/mutant"

// bugSyn25 is the mutant SYN-25: retention skips a log whose start has been deleted before.
func (b *Broker) bugSyn25(p *hosted) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.Syn25 {
		return false
	}
	return mutant.Infects(b.h, p.log.Start() > 0)
}

// bugSyn26 is the mutant SYN-26: the log cleaner stays busy after a compaction, like a cleaner thread that has died.
func (b *Broker) bugSyn26() bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.Syn26 {
		return false
	}
	return mutant.Infects(b.h, true)
}
