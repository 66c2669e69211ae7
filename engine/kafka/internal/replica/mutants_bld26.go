package replica

import "trial/internal/mutant"

// bugBLD26 is the mutant BLD-26 (KAFKA-13790): a registration is applied although its partition epoch is
// older than the one from an AlterPartition response. The leader then returns to an earlier ISR. It is
// called only for such a registration.
func (p *Partition) bugBLD26() bool { return p.bug(mutant.BLD26) }
