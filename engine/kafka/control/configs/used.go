package configs

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// InternalSegmentBytes sets segment.bytes below its minimum of 1 MiB, for tests that need many
// segments (LogConfig.INTERNAL_SEGMENT_BYTES_CONFIG). Only this engine also has it as a broker
// config, which is the default for topics.
const InternalSegmentBytes = "internal.segment.bytes"

// InternalMetadataSegmentBytes sets metadata.log.segment.bytes below its minimum of 8 MiB, for
// the same purpose.
const InternalMetadataSegmentBytes = "internal.metadata.log.segment.bytes"

// InternalOffsetsRetention sets offsets.retention.minutes in milliseconds, for runs that are shorter than a minute.
// Only this engine has it.
const InternalOffsetsRetention = "internal.offsets.retention.ms"

// RackAwareSelector is the only replica.selector.class that is part of Kafka.
const RackAwareSelector = "org.apache.kafka.common.replica.RackAwareReplicaSelector"

// ownDefs are broker configs that Kafka does not have. All have an effect.
var ownDefs = []Def{
	{Name: InternalOffsetsRetention, Type: kmsg.ConfigTypeInt, Null: true, Internal: true, rule: rule{kind: "Range", least: "1"}},
	{Name: InternalSegmentBytes, Type: kmsg.ConfigTypeInt, Null: true, Internal: true, rule: rule{kind: "Range", least: "1"}},
}

// nodeConfigs are the configs for the identity and the addresses of a node. The program that starts
// the broker applies them (host/serve), not the engine.
var nodeConfigs = []string{
	"advertised.listeners", "broker.id", "broker.rack", "controller.listener.names", "controller.quorum.bootstrap.servers", "controller.quorum.voters",
	"inter.broker.listener.name", "listener.security.protocol.map", "listeners", "log.dir", "log.dirs", "metadata.log.dir", "node.id", "process.roles",
}

// Place reports whether a broker config is one of nodeConfigs.
func Place(name string) bool {
	_, found := slices.BinarySearch(nodeConfigs, name)
	return found
}

// anyValue means that the engine uses every value that Kafka accepts.
const anyValue = math.MinInt64

// effectiveConfigs are the other broker configs that have an effect here, with the smallest
// value that the engine uses. Kafka accepts smaller values, with which it retries without a
// pause or fails at once.
var effectiveConfigs = map[string]int64{
	"add.partitions.to.txn.retry.backoff.max.ms": 0, "add.partitions.to.txn.retry.backoff.ms": 1,
	"connections.max.reauth.ms": anyValue, "sasl.enabled.mechanisms": anyValue, "sasl.jaas.config": anyValue, "sasl.mechanism.controller.protocol": anyValue, "sasl.mechanism.inter.broker.protocol": anyValue, "security.inter.broker.protocol": anyValue,
	"delegation.token.expiry.check.interval.ms": anyValue, "delegation.token.expiry.time.ms": anyValue, "delegation.token.max.lifetime.ms": anyValue,
	"delegation.token.secret.key": anyValue, "sasl.login.callback.handler.class": anyValue, "sasl.login.connect.timeout.ms": anyValue,
	"sasl.login.read.timeout.ms": anyValue, "sasl.login.refresh.buffer.seconds": anyValue, "sasl.login.refresh.min.period.seconds": anyValue,
	"sasl.login.refresh.window.factor": anyValue, "sasl.login.refresh.window.jitter": anyValue, "sasl.login.retry.backoff.max.ms": anyValue,
	"sasl.login.retry.backoff.ms": anyValue, "sasl.oauthbearer.assertion.algorithm": anyValue, "sasl.oauthbearer.assertion.claim.aud": anyValue,
	"sasl.oauthbearer.assertion.claim.exp.seconds": anyValue, "sasl.oauthbearer.assertion.claim.iss": anyValue, "sasl.oauthbearer.assertion.claim.jti.include": anyValue,
	"sasl.oauthbearer.assertion.claim.nbf.seconds": anyValue, "sasl.oauthbearer.assertion.claim.sub": anyValue, "sasl.oauthbearer.assertion.file": anyValue,
	"sasl.oauthbearer.assertion.private.key.file": anyValue, "sasl.oauthbearer.assertion.private.key.passphrase": anyValue,
	"sasl.oauthbearer.assertion.template.file": anyValue, "sasl.oauthbearer.client.credentials.client.id": anyValue,
	"sasl.oauthbearer.client.credentials.client.secret": anyValue, "sasl.oauthbearer.clock.skew.seconds": anyValue, "sasl.oauthbearer.expected.audience": anyValue,
	"sasl.oauthbearer.expected.issuer": anyValue, "sasl.oauthbearer.jwks.endpoint.refresh.ms": anyValue, "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms": anyValue,
	"sasl.oauthbearer.jwks.endpoint.retry.backoff.ms": anyValue, "sasl.oauthbearer.jwks.endpoint.url": anyValue, "sasl.oauthbearer.jwt.retriever.class": anyValue,
	"sasl.oauthbearer.jwt.validator.class": anyValue, "sasl.oauthbearer.scope": anyValue, "sasl.oauthbearer.scope.claim.name": anyValue,
	"sasl.oauthbearer.sub.claim.name": anyValue, "sasl.oauthbearer.token.endpoint.url": anyValue, "sasl.server.callback.handler.class": anyValue,
	"ssl.allow.dn.changes": anyValue, "ssl.allow.san.changes": anyValue, "ssl.cipher.suites": anyValue, "ssl.client.auth": anyValue, "ssl.enabled.protocols": anyValue,
	"ssl.endpoint.identification.algorithm": anyValue, "ssl.key.password": anyValue, "ssl.keystore.certificate.chain": anyValue, "ssl.keystore.key": anyValue,
	"ssl.keystore.location": anyValue, "ssl.keystore.password": anyValue, "ssl.keystore.type": anyValue, "ssl.principal.mapping.rules": anyValue, "ssl.protocol": anyValue,
	"ssl.truststore.certificates": anyValue, "ssl.truststore.location": anyValue, "ssl.truststore.password": anyValue, "ssl.truststore.type": anyValue,
	"authorizer.class.name": anyValue, "connection.failed.authentication.delay.ms": 0, "sasl.server.max.receive.size": 0,
	"auto.create.topics.enable": anyValue, "auto.leader.rebalance.enable": anyValue,
	"broker.heartbeat.interval.ms": 1, "broker.session.timeout.ms": 1,
	"compression.gzip.level": anyValue, "compression.lz4.level": anyValue, "compression.type": anyValue, "compression.zstd.level": anyValue,
	"connections.max.idle.ms": -1, "controlled.shutdown.enable": anyValue, "controller.quorum.auto.join.enable": anyValue, "controller.quorum.election.backoff.max.ms": 1,
	"controller.quorum.election.timeout.ms": 1, "controller.quorum.fetch.timeout.ms": 1, "controller.quorum.request.timeout.ms": 1, "controller.quorum.retry.backoff.ms": 1,
	"cordoned.log.dirs": anyValue, "default.replication.factor": 1, "delete.topic.enable": anyValue, "fetch.max.bytes": 1024, "follower.replication.throttled.rate": 0,
	"group.consumer.assignors": anyValue, "group.consumer.assignment.interval.ms": 0, "group.consumer.heartbeat.interval.ms": 1, "group.consumer.max.assignment.interval.ms": 0,
	"group.consumer.max.heartbeat.interval.ms": 1, "group.consumer.max.session.timeout.ms": 1, "group.consumer.max.size": 1, "group.consumer.migration.policy": anyValue,
	"group.consumer.min.assignment.interval.ms": 0, "group.consumer.min.heartbeat.interval.ms": 1, "group.consumer.min.session.timeout.ms": 1,
	"group.consumer.regex.refresh.interval.ms": 1, "group.consumer.session.timeout.ms": 1, "group.initial.rebalance.delay.ms": 0, "group.max.session.timeout.ms": 1, "group.max.size": 1, "group.min.session.timeout.ms": 1,
	"initial.broker.registration.timeout.ms": 1, InternalMetadataSegmentBytes: 1,
	"group.share.assignment.interval.ms": 0, "group.share.min.assignment.interval.ms": 0, "group.share.max.assignment.interval.ms": 0,
	"group.share.heartbeat.interval.ms": 1, "group.share.min.heartbeat.interval.ms": 1, "group.share.max.heartbeat.interval.ms": 1,
	"group.share.session.timeout.ms": 1, "group.share.min.session.timeout.ms": 1, "group.share.max.session.timeout.ms": 1,
	"group.share.initialize.retry.interval.ms": 1, "group.share.max.size": 1, "group.coordinator.rebalance.protocols": anyValue,
	"group.streams.assignment.interval.ms": 0, "group.streams.min.assignment.interval.ms": 0, "group.streams.max.assignment.interval.ms": 0,
	"group.streams.heartbeat.interval.ms": 1, "group.streams.min.heartbeat.interval.ms": 1, "group.streams.max.heartbeat.interval.ms": 1,
	"group.streams.session.timeout.ms": 1, "group.streams.min.session.timeout.ms": 1, "group.streams.max.session.timeout.ms": 1,
	"group.streams.initial.rebalance.delay.ms": 0, "group.streams.max.size": 1, "group.streams.max.standby.replicas": 0, "group.streams.num.standby.replicas": 0,
	"group.streams.acceptable.recovery.lag": 0, "group.streams.min.task.offset.interval.ms": 1, "group.streams.task.offset.interval.ms": 1, "group.streams.rack.aware.assignment.tags": anyValue,
	"leader.imbalance.check.interval.seconds": 1, "leader.replication.throttled.rate": 0,
	"log.cleaner.backoff.ms": 0, "log.cleaner.dedupe.buffer.size": 1 << 20, "log.cleaner.delete.retention.ms": 0, "log.cleaner.io.buffer.load.factor": anyValue,
	"log.cleaner.io.max.bytes.per.second": 1, "log.cleaner.max.compaction.lag.ms": 1, "log.cleaner.min.cleanable.ratio": anyValue, "log.cleaner.min.compaction.lag.ms": 0,
	"log.cleanup.policy": anyValue, "log.dir.failure.timeout.ms": 1, "log.flush.interval.messages": 1, "log.flush.interval.ms": 0,
	"log.flush.offset.checkpoint.interval.ms": 0, "log.flush.scheduler.interval.ms": 0, "log.flush.start.offset.checkpoint.interval.ms": 0,
	"log.initial.task.delay.ms": 0,
	"log.index.interval.bytes":  0, "log.index.size.max.bytes": 4, "log.message.timestamp.after.max.ms": 0, "log.message.timestamp.before.max.ms": 0,
	"log.message.timestamp.type": anyValue, "log.preallocate": anyValue, "log.retention.bytes": -1, "log.retention.check.interval.ms": 1,
	"log.retention.hours": -1, "log.retention.minutes": -1, "log.retention.ms": -1, "log.roll.hours": 1, "log.roll.jitter.hours": 0, "log.roll.jitter.ms": 0, "log.roll.ms": 1,
	"log.segment.bytes": 1, "log.segment.delete.delay.ms": 0, "max.connection.creation.rate": 0, "max.connections": 0, "max.connections.per.ip": 0, "max.connections.per.ip.overrides": anyValue,
	"max.incremental.fetch.session.cache.slots": 0, "max.decompressed.message.bytes": 1, "max.request.partition.size.limit": 1, "message.max.bytes": 0,
	"metadata.log.max.record.bytes.between.snapshots": 1, "metadata.log.max.snapshot.interval.ms": 0, "metadata.log.segment.bytes": 1, "metadata.log.segment.ms": 1,
	"metadata.max.idle.interval.ms": 0, "metadata.max.retention.bytes": -1, "metadata.max.retention.ms": -1, "min.insync.replicas": 1, "num.partitions": 1,
	"offset.metadata.max.bytes": 0, "offsets.commit.timeout.ms": 1, "offsets.load.buffer.size": 1, "offsets.retention.check.interval.ms": 1, "offsets.retention.minutes": 1,
	"offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": 1, "offsets.topic.segment.bytes": 1,
	"controller.quota.window.num": 1, "controller.quota.window.size.seconds": 1, "quota.window.num": 1, "quota.window.size.seconds": 1,
	"producer.id.expiration.check.interval.ms": 1, "producer.id.expiration.ms": 1, "replica.alter.log.dirs.io.max.bytes.per.second": 1,
	"replica.fetch.backoff.ms": 0, "replica.fetch.max.bytes": 0, "replica.fetch.min.bytes": 0, "replica.fetch.response.max.bytes": 0, "replica.fetch.wait.max.ms": 0,
	"replica.high.watermark.checkpoint.interval.ms": 1, "replica.lag.time.max.ms": 1, "replica.selector.class": anyValue, "replica.socket.timeout.ms": 1, "request.timeout.ms": 1, "socket.request.max.bytes": 1,
	"errors.deadletterqueue.auto.create.topics.enable": anyValue, "errors.deadletterqueue.topic.name.prefix": anyValue, "group.share.max.share.sessions": 1,
	"group.share.delivery.count.limit": 1, "group.share.max.delivery.count.limit": 1, "group.share.min.delivery.count.limit": 1,
	"group.share.partition.max.record.locks": 1, "group.share.max.partition.max.record.locks": 1, "group.share.min.partition.max.record.locks": 1,
	"group.share.record.lock.duration.ms": 1, "group.share.max.record.lock.duration.ms": 1, "group.share.min.record.lock.duration.ms": 1,
	"share.coordinator.cold.partition.snapshot.interval.ms": 1, "share.coordinator.load.buffer.size": 1, "share.coordinator.snapshot.update.records.per.snapshot": 0,
	"share.coordinator.state.topic.min.isr": 1, "share.coordinator.state.topic.num.partitions": 1, "share.coordinator.state.topic.prune.interval.ms": 1,
	"share.coordinator.state.topic.replication.factor": 1, "share.coordinator.state.topic.segment.bytes": 1, "share.coordinator.write.timeout.ms": 1,
	"transaction.abort.timed.out.transaction.cleanup.interval.ms": 1, "transaction.max.timeout.ms": 1, "transaction.partition.verification.enable": anyValue,
	"transaction.remove.expired.transaction.cleanup.interval.ms": 1, "transaction.state.log.load.buffer.size": 1, "transaction.state.log.min.isr": 1,
	"transaction.state.log.num.partitions": 1, "transaction.state.log.replication.factor": 1, "transaction.state.log.segment.bytes": 1,
	"transactional.id.expiration.ms": 1, "unclean.leader.election.enable": anyValue, "unclean.leader.election.interval.ms": 1,
}

// brokers returns Kafka's broker configs and those of this engine, sorted, with Inert and minUsed
// set.
func brokers() []Def {
	defs := slices.Concat(read("broker"), read("quota"))
	for i := range defs {
		floor, effective := effectiveConfigs[defs[i].Name]
		defs[i].Inert = !effective && !Place(defs[i].Name)
		if effective {
			defs[i].minUsed = floor
		}
	}
	defs = append(defs, ownDefs...)
	slices.SortStableFunc(defs, func(a, b Def) int { return strings.Compare(a.Name, b.Name) })
	return defs
}

// IsInert reports whether a broker, topic or group config of Kafka has no effect on this engine.
func IsInert(name string) bool {
	if d := Broker(name); d != nil {
		return d.Inert
	}
	d := cmp.Or(Topic(name), Group(name))
	if d == nil {
		return false
	}
	isTiered := strings.HasPrefix(name, "remote.")
	return isTiered || len(d.Synonyms) > 0 && Broker(d.Synonyms[0].Name).Inert
}

// UsedRange returns the smallest and the largest value of an integer config that Kafka accepts and the engine uses.
func (d *Def) UsedRange() (least, most int64) {
	least, most = d.bounds()
	return max(least, d.minUsed), most
}

// Words returns the valid values of a config that has a list of them. Read only.
func (d *Def) Words() []string {
	if d.Type == kmsg.ConfigTypeBoolean {
		return []string{"false", "true"}
	}
	return d.rule.words
}
