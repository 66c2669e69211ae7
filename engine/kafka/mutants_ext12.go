package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/mutant"
)

// bugEXT12 is the mutant EXT-12 (KAFKA-5610). If this broker does not have the partition, it returns the
// error for partitions without transactional records. The transaction coordinator then does not send the
// marker again. right is the correct code.
func (b *Broker) bugEXT12(right int16) int16 {
	if !mutant.Enabled || b.cfg.Mutant != mutant.EXT12 {
		return right
	}
	mutant.Infects(b.h, true)
	return kerr.UnsupportedForMessageFormat.Code
}
