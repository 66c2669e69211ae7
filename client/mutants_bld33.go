package client

import "trial/internal/mutant"

// bugBLD33 is the mutant BLD-33 (KAFKA-5340): the parts of a split batch are not marked as transactional. If
// they are the first records of the transaction in their partition, they are appended outside of it.
func (p *Producer) bugBLD33() bool { return p.bug(mutant.BLD33) }
