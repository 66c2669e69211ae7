package replica

import "trial/internal/mutant"

// bugBLD16 is the mutant BLD-16 (KAFKA-13091): the leader does not advance its high watermark when the
// controller confirms a smaller ISR. before is the size of the previous ISR.
func (p *Partition) bugBLD16(before int) bool {
	if !mutant.Enabled || len(p.isr.committed) >= before || !p.bugReached(mutant.BLD16) {
		return false
	}
	if p.hw < p.log.End() && !p.underMinISR() {
		p.h.Probe("mutant.infected")
	}
	return true
}

// bugBLD17 is the mutant BLD-17 (KAFKA-14010): after a retriable error the leader does not send its ISR
// change again. The change stays pending, so the leader proposes no other one.
func (p *Partition) bugBLD17() bool { return p.bug(mutant.BLD17) }
