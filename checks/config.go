package checks

import (
	"cmp"

	"trial/checks/history"
	"trial/clock"
)

// The internal topics whose leaders coordinate groups and transactions. Coordinators write to them
// whenever a member or a transaction times out, so these logs are never idle.
const (
	GroupTopic = "__consumer_offsets"
	TxnTopic   = "__transaction_state"
)

// ShareTopic has the states of share partitions. Its coordinators write to it when a lock expires, and delete its old records.
const ShareTopic = "__share_group_state"

// Config is the part of a run's configuration that checkers need. It comes from the plan, never from
// the engine.
type Config struct {
	Brokers []int32 // node ids
	Voters  []int32 // initial voters of the metadata quorum
	// StaticVoters means that the nodes have Voters in controller.quorum.voters.
	StaticVoters bool
	// VotersChange means that the set of voters may change during the run (KIP-853).
	VotersChange bool
	Topics       []Topic // by name
	// Default is the configuration of topics that are missing in Topics, because they are created on
	// demand.
	Default Topic
	// Later, if not nil, returns the configuration of topics that are created during the run.
	Later func(name string) (Topic, bool)
	// ELR means that eligible leader replicas (KIP-966) are enabled. Without them, the last ISR member
	// stays in the ISR even if it lost data.
	ELR bool
	// StoredDeletions means that a successful DeleteRecords response is sent only after the log start
	// offset is on the disks of all live replicas (trial.delete.records.stored). Without it, see case
	// S.
	StoredDeletions bool
	// AwaitedMinISR means that the controller waits until the leader has applied a larger
	// min.insync.replicas (trial.min.insync.replicas.awaited). Without it, see case N.
	AwaitedMinISR bool
	// AwaitedMarkers means that transaction coordinators wait until a partition has a leader that can
	// write the marker (trial.transaction.markers.awaited). Without it, see case T.
	AwaitedMarkers bool
	// Repaired means that brokers repair corrupt logs and avoid the weaknesses of trial.weaknesses.repaired.
	Repaired bool
	// LooseHW means that the high watermark may advance while the ISR is smaller than
	// min.insync.replicas, as before KAFKA-15583.
	LooseHW bool
	// FirstAlone means that every idempotent producer waits for the response to its first batch in a
	// partition before it sends the next one. Brokers accept any first sequence number (KAFKA-14359).
	// So only with FirstAlone can checkers demand that the first batch of a producer in a log has the
	// first sequence number.
	FirstAlone bool
	// EpochMs is the wall clock of all nodes at the start of the simulated time, in milliseconds.
	// Record timestamps are relative to it.
	EpochMs int64
	// ClockSkew is the largest difference between two wall clocks, or between a wall clock and the right time. The times
	// in Topics, OffsetsKept and Timeouts allow for it already.
	ClockSkew clock.Duration
	// FirstOffset is the first offset of the topics that exist at the start. They are empty then.
	FirstOffset int64
	// ConsumerSession is group.consumer.session.timeout.ms: the session timeout of members of consumer
	// groups (KIP-848).
	ConsumerSession clock.Duration
	// Migrating lists the groups that have members of both protocols, by their numbers in the history.
	// After such a group was empty, its generations may start from the beginning again.
	Migrating []int32
	// FirstSequences are the sequence numbers, in addition to 0, with which idempotent producers may
	// start.
	FirstSequences []int32
	// OffsetsKept, if not nil, returns the shortest time for which a group without members keeps its
	// offsets. 0 means Kafka's default, one week.
	OffsetsKept func(group int32) clock.Duration
	Timeouts    Timeouts
}

// SentAt returns when a record was sent, or the time of its timestamp if that is earlier. Retention and
// compaction compare timestamps, so a record with an old timestamp may be deleted early.
func SentAt(e *history.Event, epochMs int64) clock.Instant {
	if epochMs == 0 || e.Timestamp == 0 || e.Timestamp >= epochMs+e.At.Ms() {
		return e.At
	}
	const longAgo = -100 * 366 * 24 * 3600_000 // a century, which an Instant can express
	return clock.Instant(clock.Ms(max(e.Timestamp, epochMs+longAgo) - epochMs))
}

// Topic is the configuration of one topic.
type Topic struct {
	Name        string
	Partitions  int32
	Replication int32
	// MinISR is min.insync.replicas; if it changes during the run, the lowest value.
	MinISR int32
	// MinISRChanges means that min.insync.replicas may be set during the run. Eligible leader replicas
	// (KIP-966) then give no guarantee.
	MinISRChanges bool
	// Unclean means that unclean.leader.election.enable is set, or that an administrator may request
	// unclean elections.
	Unclean bool
	// FlushEach means that every message is synced before it is acknowledged (flush.messages=1), which
	// excludes the loss cases C1 and E.
	FlushEach bool
	// Lossless means that no election on another engine may lose a committed record, for example because a store has it.
	Lossless bool
	// Compacted and Transactional mean that offsets may be missing in the final log although no record
	// was lost.
	Compacted, Transactional bool
	// FirstOffset is the first offset of a topic that exists at the start.
	FirstOffset int64
	// FreeTimes means that the timestamp of a record does not show when it was sent.
	FreeTimes bool
	// Retention is when records at the start of the log may be deleted.
	Retention Retention
	// MinLag and DeleteRetention are min.compaction.lag.ms and delete.retention.ms of a
	// compacted topic.
	MinLag, DeleteRetention clock.Duration
	// CompactedFrom is for a topic that was created without compaction: the earliest time at which
	// compaction may start. Records without a key are then deleted.
	CompactedFrom clock.Instant
	// CompressionChanges means that compression.type or a compression level may change during the run. A
	// leader then encodes a retry of a batch differently than the original.
	CompressionChanges bool
	// AppendTime means message.timestamp.type=LogAppendTime: the leader sets the timestamps of records
	// from its own clock.
	AppendTime bool
	// TimeTypeChanges means that message.timestamp.type may change during the run.
	TimeTypeChanges bool
}

// Retention is what cleanup.policy=delete may remove during the run. The zero value keeps every record.
type Retention struct {
	ByTime, BySize bool
	Time           clock.Duration // retention.ms
	Bytes          int64          // retention.bytes
}

// Any reports whether records may disappear without a DeleteRecords request.
func (r Retention) Any() bool { return r.ByTime || r.BySize }

// Contiguous reports whether every offset from log start to log end has a record that a consumer can
// read.
func (t Topic) Contiguous() bool { return !t.Compacted && !t.Transactional }

// Needed is the number of replicas that must have a record before it is committed: min.insync.replicas,
// limited by the replication factor.
func (t Topic) Needed() int32 {
	n := max(t.MinISR, 1)
	if t.Replication > 0 {
		n = min(n, t.Replication)
	}
	return n
}

// Topic returns the configuration of the topic with that name.
func (c *Config) Topic(name string) Topic {
	for i := range c.Topics {
		if c.Topics[i].Name == name {
			return c.Topics[i]
		}
	}
	if c.Later != nil {
		if t, ok := c.Later(name); ok {
			return t
		}
	}
	t := c.Default
	t.Name = name
	return t
}

// Timeouts are the configured durations from which liveness deadlines are computed. A zero field means
// Kafka's default.
type Timeouts struct {
	ElectionMax   clock.Duration // controller.quorum.election.timeout.ms plus its jitter
	FetchTimeout  clock.Duration // controller.quorum.fetch.timeout.ms
	BrokerSession clock.Duration // broker.session.timeout.ms
	Recovery      clock.Duration // longest log recovery after a restart, with the heartbeats that follow it
	ReplicaLag    clock.Duration // replica.lag.time.max.ms
	CatchUp       clock.Duration // missing bytes / bandwidth
	Request       clock.Duration // request.timeout.ms of clients
	LongestClient clock.Duration // delivery.timeout.ms or the longest other client timeout
	Transaction   clock.Duration // transaction.timeout.ms plus the interval at which coordinators check it
	// TransactionCheck is transaction.abort.timed.out.transaction.cleanup.interval.ms.
	TransactionCheck clock.Duration
	Group            clock.Duration // session.timeout.ms plus the rebalance timeout of group members plus two heartbeats
	Slack            clock.Duration
	// Retries is what unusually long backoffs and timeouts between brokers, such as replica.fetch.backoff.ms, add to the time
	// until followers fetch and writes complete. Share is the same for the configs of share groups. Both are 0 by default.
	Retries, Share clock.Duration
	// Elections is the number of consecutive split votes that the deadline of V1 allows for.
	Elections int64
	// Patience is for a described engine, and otherwise 0. Its leases and sessions do not follow these timeouts, so its
	// guarantees of progress get this much more time.
	Patience clock.Duration
}

// Longer returns t with the longer of each pair of cluster timeouts.
func (t Timeouts) Longer(o Timeouts) Timeouts {
	t.ElectionMax, t.FetchTimeout = max(t.ElectionMax, o.ElectionMax), max(t.FetchTimeout, o.FetchTimeout)
	t.BrokerSession, t.ReplicaLag = max(t.BrokerSession, o.BrokerSession), max(t.ReplicaLag, o.ReplicaLag)
	t.TransactionCheck, t.Recovery = max(t.TransactionCheck, o.TransactionCheck), max(t.Recovery, o.Recovery)
	t.Retries, t.Share = max(t.Retries, o.Retries), max(t.Share, o.Share)
	return t
}

// WithDefaults replaces zero fields by Kafka's defaults.
func (t Timeouts) WithDefaults() Timeouts {
	def := func(d *clock.Duration, v clock.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	def(&t.ElectionMax, 2*clock.Second)
	def(&t.FetchTimeout, 2*clock.Second)
	def(&t.BrokerSession, 9*clock.Second)
	def(&t.Recovery, 5*clock.Second)
	def(&t.ReplicaLag, 30*clock.Second)
	def(&t.CatchUp, 5*clock.Second)
	def(&t.Request, 30*clock.Second)
	def(&t.LongestClient, 120*clock.Second)
	def(&t.Transaction, 70*clock.Second)
	def(&t.TransactionCheck, 10*clock.Second)
	def(&t.Group, 45*clock.Second+5*clock.Minute+6*clock.Second)
	def(&t.Slack, 2*clock.Second)
	t.Elections = cmp.Or(t.Elections, 10)
	return t
}

// Part identifies a partition in the checkers that read histories. Topic names for messages come from
// the metadata log.
type Part struct {
	Topic     history.TopicID
	Partition int32
}
