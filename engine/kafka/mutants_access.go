package kafka

import (
	"trial/engine/kafka/control/image"
	"trial/internal/mutant"
)

// bugSynA4 is the mutant SYN-A4: a broker keeps its credentials as long as the metadata has fewer.
func (b *Broker) bugSynA4(im *image.Image) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.SynA4 {
		return false
	}
	b.h.Probe("mutant.reached")
	if len(im.Credentials()) >= len(b.accessImage.Credentials()) {
		return false
	}
	b.h.Probe("mutant.infected")
	return true
}
