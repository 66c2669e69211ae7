package scenario

import (
	"slices"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// drawnElsewhere is the reason for configs that are in plans although drawConfigs does not set them.
const drawnElsewhere = "its value must fit the clients, nodes or faults, so it is drawn together with them"

// excludedConfigs have an effect, but drawConfigs never sets them. A name that ends with a dot is a prefix.
var excludedConfigs = []struct{ why, names string }{
	{drawnElsewhere, `broker.heartbeat.interval.ms broker.session.timeout.ms connections.max.idle.ms connections.max.reauth.ms
		controller.quorum.auto.join.enable controller.quorum.election.timeout.ms controller.quorum.fetch.timeout.ms
		group.consumer.assignment.interval.ms group.consumer.heartbeat.interval.ms group.consumer.min.heartbeat.interval.ms
		group.consumer.min.session.timeout.ms group.consumer.session.timeout.ms group.initial.rebalance.delay.ms group.min.session.timeout.ms
		group.share.heartbeat.interval.ms group.share.initialize.retry.interval.ms group.share.min.heartbeat.interval.ms
		group.share.min.record.lock.duration.ms group.share.min.session.timeout.ms group.share.record.lock.duration.ms
		group.share.session.timeout.ms share.coordinator.state.topic.num.partitions
		delegation.token.secret.key internal.offsets.retention.ms internal.segment.bytes log.cleaner.io.buffer.load.factor offsets.topic.num.partitions
		producer.id.expiration.ms replica.fetch.backoff.ms replica.fetch.wait.max.ms replica.lag.time.max.ms
		transaction.abort.timed.out.transaction.cleanup.interval.ms transaction.state.log.num.partitions
		transactional.id.expiration.ms unclean.leader.election.enable`},
	{"the fault budget needs three copies of the state of coordinators, and most clusters have three brokers",
		`offsets.topic.replication.factor share.coordinator.state.topic.min.isr share.coordinator.state.topic.replication.factor
		transaction.state.log.min.isr transaction.state.log.replication.factor`},
	{"the run derives it from the users of the plan, or only a real host has it", "authorizer.class.name sasl. security. ssl."},
	{"it can only be set at run time, which the operator does for reassignments", "follower.replication.throttled.rate leader.replication.throttled.rate"},
	{"it only rejects records, and the clients of a plan expect that of message.max.bytes alone", "max.decompressed.message.bytes"},
	{"it names the paths or addresses of single nodes", "cordoned.log.dirs max.connections.per.ip.overrides"},
	{"compaction needs clients that write keys, so it is drawn for each topic", "log.cleanup.policy"},
}

// configLimit narrows the legal values of configs to those with which a correct cluster makes progress.
type configLimit struct {
	why, names  string
	least, most int64                 // 0: the end of the legal range
	words       []string              // in place of a range
	unless      func(*plan.Plan) bool // plans that keep the default
}

const (
	tooOften     = "a task that runs more often takes most of the CPU time of a run"
	tooSlow      = "followers and cleaners must be faster than the producers"
	tooLate      = "a longer wait would outlast the timeouts of the clients or the deadlines after the faults"
	noResponse   = "responses need time to arrive, and " + tooLate
	noRoom       = "the clients of a plan need this much"
	withinBounds = "two other configs bound it"
	notAnyRange  = "Kafka's table has no range of integers for it"
)

// configLimits are the configs that are not drawn from their whole legal range.
var configLimits = []configLimit{
	{why: tooOften, least: 100, names: `delegation.token.expiry.check.interval.ms
		log.cleaner.backoff.ms log.flush.offset.checkpoint.interval.ms log.flush.scheduler.interval.ms
		log.flush.start.offset.checkpoint.interval.ms log.retention.check.interval.ms offsets.retention.check.interval.ms
		producer.id.expiration.check.interval.ms replica.high.watermark.checkpoint.interval.ms
		share.coordinator.cold.partition.snapshot.interval.ms share.coordinator.state.topic.prune.interval.ms
		transaction.remove.expired.transaction.cleanup.interval.ms unclean.leader.election.interval.ms`},
	{why: tooOften, least: 500, names: "metadata.log.max.record.bytes.between.snapshots metadata.log.max.snapshot.interval.ms metadata.max.idle.interval.ms"},
	{why: tooSlow, least: 1000, names: "internal.metadata.log.segment.bytes log.roll.ms metadata.log.segment.ms"},
	{why: tooSlow, least: 120, names: "log.index.size.max.bytes"},
	{why: tooSlow, least: 8, names: "log.flush.interval.messages"},
	{why: tooSlow, least: 4000, names: "fetch.max.bytes replica.fetch.max.bytes replica.fetch.response.max.bytes"},
	{why: tooSlow, least: 30_000, names: "log.cleaner.io.max.bytes.per.second replica.alter.log.dirs.io.max.bytes.per.second"},
	{why: tooSlow + ", and the lags of a topic must not contradict it", least: 1000, unless: hasCompactionLags, names: "log.cleaner.max.compaction.lag.ms"},
	{why: "the lags of a topic must not contradict it", unless: hasCompactionLags, names: "log.cleaner.min.compaction.lag.ms"},
	{why: "consumers must find records to read", least: 3000, names: "log.retention.bytes log.retention.ms"},
	{why: tooLate, most: 200, names: "add.partitions.to.txn.retry.backoff.ms controller.quorum.retry.backoff.ms"},
	{why: tooLate, most: 1000, names: "add.partitions.to.txn.retry.backoff.max.ms connection.failed.authentication.delay.ms controller.quorum.election.backoff.max.ms"},
	{why: tooLate, most: 2000, names: "group.share.assignment.interval.ms"},
	{why: "with 0, followers fetch without a pause, and " + tooLate, least: 1, most: 2000, names: "replica.fetch.min.bytes"},
	{why: tooLate, most: 3, names: "controller.quota.window.size.seconds quota.window.size.seconds"},
	{why: tooLate, most: 20, names: "controller.quota.window.num quota.window.num"},
	{why: noResponse, least: 1000, most: 3000, names: "controller.quorum.request.timeout.ms"},
	{why: noResponse, least: 1000, most: 30_000, names: "offsets.commit.timeout.ms replica.socket.timeout.ms request.timeout.ms share.coordinator.write.timeout.ms"},
	{why: "a broker that gives up is restarted only once after the faults", least: 60_000, names: "initial.broker.registration.timeout.ms"},
	{why: noRoom, least: 6, names: "group.consumer.max.size group.max.size group.share.max.size"},
	{why: noRoom, least: 30, names: "max.connection.creation.rate"},
	{why: noRoom + ", and simulated nodes share one address", least: 300, names: "max.connections max.connections.per.ip"},
	{why: noRoom, least: 60_000, names: "group.max.session.timeout.ms transaction.max.timeout.ms"},
	{why: noRoom, least: 1 << 15, unless: func(p *plan.Plan) bool { return len(p.Names) > 0 }, names: "message.max.bytes"},
	{why: noRoom, least: roomForAnyRequest, names: plan.RequestMaxBytes},
	{why: "a record may wait for its whole delivery timeout, and members retry a rejected output without end", least: 300_000,
		unless: wrongTimes, names: "log.message.timestamp.after.max.ms log.message.timestamp.before.max.ms"},
	{why: "a group that loses its offsets cannot process exactly once", least: int64(2 * plan.MaxFor / clock.Minute), names: "offsets.retention.minutes"},
	{why: "Kafka starts with less, but then refuses to create the topic", least: 1 << 20, names: "offsets.topic.segment.bytes share.coordinator.state.topic.segment.bytes transaction.state.log.segment.bytes"},
	{why: withinBounds, least: 5000, most: 15_000, names: "group.streams.heartbeat.interval.ms"},
	{why: withinBounds, least: 45_000, most: 60_000, names: "group.streams.session.timeout.ms"},
	{why: "topics with these defaults must fit the cluster", most: 3, names: "default.replication.factor num.partitions"},
	{why: "operators keep only as many replicas as the topics of the plan need", most: 2, names: "min.insync.replicas",
		unless: func(p *plan.Plan) bool { return p.MinISR(p.Topics[0].Name) < 2 }},
	{why: "with a small load factor the offset map would have no room for a key", names: "log.cleaner.dedupe.buffer.size",
		unless: func(p *plan.Plan) bool { return p.Setting("log.cleaner.io.buffer.load.factor") != "" }},
	{why: "members of both protocols must be able to join their group", unless: hasBothProtocols, names: "group.consumer.migration.policy"},
	{why: "members need their protocol", words: []string{"classic", "classic,consumer"}, names: "group.coordinator.rebalance.protocols",
		unless: func(p *plan.Plan) bool { return p.Setting("group.consumer.session.timeout.ms") != "" }},
	{why: "transactions of version 1 hang without it (KIP-890)", unless: hasOldTransactions, names: "transaction.partition.verification.enable"},
	{why: notAnyRange, words: []string{"0", "0.01", "0.3", "0.9", "1"}, names: "log.cleaner.min.cleanable.ratio"},
	{why: notAnyRange, words: []string{"range", "uniform", "range,uniform"}, names: "group.consumer.assignors"},
	{why: notAnyRange, words: []string{"zone", "zone,cluster"}, names: "group.streams.rack.aware.assignment.tags"},
	{why: notAnyRange, words: []string{"dlq", "dlq.s"}, names: "errors.deadletterqueue.topic.name.prefix"},
	{why: notAnyRange, words: []string{configs.RackAwareSelector}, names: "replica.selector.class"},
	{why: notAnyRange, least: -1, most: 9, names: "compression.gzip.level"},
}

func hasCompactionLags(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Topics, func(t plan.Topic) bool {
		return p.Config(&t, plan.MinCompactionLag)+p.Config(&t, "max.compaction.lag.ms") != ""
	})
}

func hasBothProtocols(p *plan.Plan) bool {
	all := p.ClientVersions()
	return slices.ContainsFunc(all, func(a plan.Client) bool {
		return a.Protocol == client.ConsumerProtocol && slices.ContainsFunc(all, func(b plan.Client) bool {
			return b.Role == workload.Worker && b.Group == a.Group && b.Protocol != a.Protocol
		})
	})
}

func hasOldTransactions(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Clients, func(c plan.Client) bool {
		return c.Transacts() && c.Release != 0 || c.Role == workload.Requester || c.Role == workload.Zombie
	})
}
