package replica

import "trial/internal/mutant"

// bugEXT06 is the mutant EXT-06 (KAFKA-6975): a replica whose empty log starts within a batch does not
// accept that batch, because it begins below the log start offset.
func (p *Partition) bugEXT06() bool { return p.bug(mutant.EXT06) }
