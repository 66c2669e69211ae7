package strimzi

import (
	"fmt"
	"slices"
	"strings"

	"trial/sim/cluster/plan"
)

// dropped reports whether Strimzi ignores a config in spec.kafka.config, because the operator sets it
// (KafkaClusterSpec.FORBIDDEN_PREFIXES and its exceptions).
func (l *loader) dropped(name string) bool {
	for _, x := range l.cluster.Listeners {
		if config, ok := strings.CutPrefix(name, fmt.Sprintf("listener.name.%s-%d.", x.Name, x.Port)); ok && slices.Contains(listenerExceptions, config) {
			return false
		}
	}
	lower := strings.ToLower(name)
	return !slices.Contains(forbiddenExceptions, name) && slices.ContainsFunc(forbiddenPrefixes, func(p string) bool { return strings.HasPrefix(lower, p) })
}

var listenerExceptions = []string{"connections.max.reauth.ms", "max.connections", "max.connection.creation.rate"}

var forbiddenPrefixes = []string{
	"listeners", "advertised.", "broker.", "listener.", "host.name", "port", "inter.broker.listener.name", "sasl.", "ssl.", "security.",
	"password.", "log.dir", "zookeeper.connect", "zookeeper.set.acl", "zookeeper.ssl", "zookeeper.clientcnxnsocket", "authorizer.",
	"super.user", "cruise.control.metrics.topic", "cruise.control.metrics.reporter.bootstrap.servers", "node.id", "process.roles",
	"controller.", "metadata.log.dir", "zookeeper.metadata.migration.enable", "client.quota.callback.static.kafka.admin.",
	"client.quota.callback.static.produce", "client.quota.callback.static.fetch", "client.quota.callback.static.storage.per.volume.limit.min.available.",
	"client.quota.callback.static.excluded.principal.name.list", "prometheus.metrics.reporter.", "cordoned.log.dirs",
}

var forbiddenExceptions = []string{
	"sasl.server.max.receive.size", "ssl.cipher.suites", "ssl.protocol", "ssl.enabled.protocols", "ssl.secure.random.implementation",
	"cruise.control.metrics.topic.num.partitions", "cruise.control.metrics.topic.replication.factor", "cruise.control.metrics.topic.retention.ms",
	"cruise.control.metrics.topic.auto.create.retries", "cruise.control.metrics.topic.auto.create.timeout.ms",
	"cruise.control.metrics.topic.min.insync.replicas", "controller.quorum.election.backoff.max.ms", "controller.quorum.election.timeout.ms",
	"controller.quorum.fetch.timeout.ms", "controller.socket.timeout.ms", "broker.session.timeout.ms", "broker.heartbeat.interval.ms",
	"zookeeper.connection.timeout.ms",
}

// knownToKafka reports whether the name is a broker config of an older Kafka or of a plug-in
// that Strimzi contains. Such configs are not in the table of Kafka 4.4.
func knownToKafka(name string) bool {
	return plan.IsFormerConfig(name) || slices.ContainsFunc(configFamilies, func(p string) bool { return strings.HasPrefix(name, p) })
}

// configFamilies are the prefixes of configs that belong to plug-ins.
var configFamilies = []string{"config.providers", "cruise.control.metrics.", "remote.log.", "rlmm.config.", "rsm.config.", "strimzi.", "principal.builder.", "metric.reporters", "oauth."}

// kafkaConfigs are broker configs of older versions of Kafka, sorted. Kafka 4.4 ignores them.
var kafkaConfigs = plan.FormerConfigs
