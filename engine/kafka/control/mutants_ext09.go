package control

import (
	"trial/engine/kafka/control/image"
	"trial/internal/must"
	"trial/internal/mutant"
)

// bugEXT09 is the mutant EXT-09 (KAFKA-13173). If the sessions of several brokers have expired, the
// changes for each of them are computed from the state before this decision. So the records for the
// second broker can undo those for the first one.
func (c *controller) bugEXT09(d *decision, b *image.Broker) bool {
	if !mutant.Enabled || c.cfg.Mutant != mutant.EXT09 {
		return false
	}
	mutant.Infects(c.h, len(d.records) > 0)
	alone := c.decide()
	c.fence(alone, b)
	for _, value := range alone.records {
		r, err := image.Decode(value)
		must.Hold(err == nil, "the controller has written a record that it cannot read: %v", err)
		d.addEncoded(r, value)
	}
	return true
}
