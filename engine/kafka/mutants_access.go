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
	return mutant.Infects(b.h, len(im.Credentials()) < len(b.accessImage.Credentials()))
}
