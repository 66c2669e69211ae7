package kafka

import (
	"slices"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/plog/format"
	"trial/internal/mutant"
)

// bugSyn14 is the mutant SYN-14: a changed broker config, which topics inherit, reaches only the logs that are
// opened later.
func (b *Broker) bugSyn14(changed []image.ResourceKey, p *hosted, now plog.Config) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.Syn14 || slices.Contains(changed, image.ResourceKey{Type: image.ResourceTopic, Name: p.tp.Topic}) {
		return false
	}
	mutant.Infects(b.h, p.log.Config() != now)
	return true
}

// bugSyn15 is the mutant SYN-15: topics inherit the default of all brokers, not the dynamic config of the
// broker itself.
func (b *Broker) bugSyn15(l configs.Lookup) configs.Lookup {
	if mutant.Enabled && b.cfg.Mutant == mutant.Syn15 {
		mutant.Infects(b.h, len(b.image.Configs(image.ResourceBroker, image.BrokerResource(b.cfg.NodeID))) > 0)
		l.Node = -1
	}
	return l
}

// bugSyn16 is the mutant SYN-16: the checkpoint of the high watermarks contains the log end offsets.
func (b *Broker) bugSyn16(c *checkpoint, p *hosted, offset int64) int64 {
	if !mutant.Enabled || b.cfg.Mutant != mutant.Syn16 || c.name != format.HighWatermarks {
		return offset
	}
	mutant.Infects(b.h, p.log.End() > offset)
	return p.log.End()
}
