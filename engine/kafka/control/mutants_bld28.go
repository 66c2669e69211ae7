package control

import (
	"slices"

	"trial/internal/mutant"
)

// bugBLD28 is the mutant BLD-28 (KAFKA-19522): the last known leader is elected although it is fenced or
// cannot lead for another reason. It is called only for such a broker.
func (x *partitionChange) bugBLD28(last int32) bool {
	return mutant.Enabled && slices.Contains(x.replicas, last) && x.c.bug(mutant.BLD28)
}
