package plan

import (
	"maps"
	"slices"

	"trial/internal/data/xslices"
)

// The timeout of a broker's session with KRaft and with ZooKeeper. In a plan the first one sets both.
const (
	BrokerSession    = "broker.session.timeout.ms"
	ZooKeeperSession = "zookeeper.session.timeout.ms"
)

// FormerConfigs are broker configs of older releases of Kafka, besides those for ZooKeeper.
var FormerConfigs = []string{
	"auto.include.jmx.reporter",
	"control.plane.listener.name",
	"controlled.shutdown.max.retries",
	"controlled.shutdown.retry.backoff.ms",
	"delegation.token.master.key",
	"group.share.enable",
	"group.share.max.groups",
	"inter.broker.protocol.version",
	"leader.imbalance.per.broker.percentage",
	"log.message.downconversion.enable",
	"log.message.format.version",
	"log.message.timestamp.difference.max.ms",
	"offsets.commit.required.acks",
	"quota.consumer.default",
	"quota.producer.default",
}

var zooKeeperConfigs = []string{
	ZooKeeperSession, "zookeeper.connection.timeout.ms", "zookeeper.max.in.flight.requests", "zookeeper.sync.time.ms", "reserved.broker.max.id", "broker.id.generation.enable",
}

// FormerTopicConfigs are the topic configs that Kafka 4.0 has removed.
var FormerTopicConfigs = []string{"message.downconversion.enable", "message.format.version", "message.timestamp.difference.max.ms"}

// IsFormerConfig reports whether only older releases of Kafka have a broker config.
func IsFormerConfig(key string) bool {
	return slices.Contains(FormerConfigs, key) || slices.Contains(zooKeeperConfigs, key)
}

// hasFormerConfigs reports whether the engine may know such configs. It checks their values itself.
func (p *Plan) hasFormerConfigs() bool { return p.Engine != nil && !p.Engine.Since(4, 0) }

// checkedSettings returns the broker configs that must be in the table of Trial's own engine.
func (p *Plan) checkedSettings() map[string]string {
	m := p.BrokerSettings()
	maps.DeleteFunc(m, func(key, _ string) bool { return p.hasFormerConfigs() && IsFormerConfig(key) })
	return m
}

// checkedConfigs is the same for the configs of a topic.
func (p *Plan) checkedConfigs(list []Setting) []Setting {
	return xslices.Filter(list, func(s Setting) bool { return !p.hasFormerConfigs() || !slices.Contains(FormerTopicConfigs, s.Key) })
}
