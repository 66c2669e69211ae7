package simtest

import (
	"fmt"
	"strings"

	"trial/client"
	"trial/sim/cluster"
	"trial/sim/cluster/scripted"
)

// GroupConfig is the configuration of a GroupConsumer, with the defaults of Java's consumer. [Earliest],
// [ReadCommitted], [ManualCommit], [ManualPoll], [NewProtocol], [StaticMember] and [Assignor] change it, and so can
// your own option functions. Its main fields:
//
//	Topics                             the subscribed topics
//	Protocol                           group.protocol: classic, or client.ConsumerProtocol
//	InstanceID                         group.instance.id
//	SessionTimeout, HeartbeatInterval  45 s and 3 s; only for the classic protocol
//	MaxPollInterval                    max.poll.interval.ms, 5 minutes
//	AutoCommit, AutoCommitInterval     enable.auto.commit, every 5 s
//	ManualPoll                         you poll; otherwise the consumer polls all the time
//	Assignor                           one of Kafka's, such as client.CooperativeSticky; see client.DefaultAssignor
//	Assign, Cooperative                your own assignor, a client.AssignFunc
//	OnAssigned, OnRevoked, OnLost      optional; see below
//	Consumer.AutoOffsetReset           auto.offset.reset, latest
//	Consumer.ReadCommitted             isolation.level
//	Consumer.MaxPollRecords            max.poll.records, 500
//
// Durations use clock.Duration, as in 6 * clock.Second. The remaining fields come from client.GroupConfig, and those
// under Consumer from client.ConsumerConfig.
//
// In a service, OnAssigned, OnRevoked and OnLost run inside its call of Poll or Close, as in Java. They may block, so
// OnAssigned can read offsets with [Cluster.Transaction] and call Seek, and OnRevoked can Commit. Their time counts towards
// MaxPollInterval. OnRevoked and OnLost hold up the member until they call their argument "then".
//
// All other callbacks, and those of the test function's consumers, run inside the client and must not block. In "Live"
// they must not call the cluster or its clients, except to report a failure. In "Run", OnRevoked can call Commit and "then"
// in turn: the member keeps its partitions until the commit finishes. The fields "CheckCRCs" and "IDsFromNames" keep their
// defaults, because the checkers need them.
//
// Its method: Validate, which returns an error for an invalid field of [client.GroupConfig].
type GroupConfig = cluster.GroupConsumerConfig

// Earliest sets auto.offset.reset=earliest: a group without committed offsets starts at the
// first record. With Kafka's default, latest, it starts at the end of the log.
func Earliest(cfg *GroupConfig) { cfg.Consumer.AutoOffsetReset = client.ResetEarliest }

// ReadCommitted sets isolation.level=read_committed: the consumer gets only records of
// committed transactions, and records without a transaction.
func ReadCommitted(cfg *GroupConfig) { cfg.Consumer.ReadCommitted = true }

// ManualCommit sets enable.auto.commit=false. Offsets are then committed by
// GroupConsumer.Commit or TransactionalProducer.SendOffsets.
func ManualCommit(cfg *GroupConfig) { cfg.AutoCommit = false }

// ManualPoll makes your code responsible for calling Poll, as with Java's KafkaConsumer. Without it, the consumer polls
// continuously, and a record counts as processed once it is delivered.
func ManualPoll(cfg *GroupConfig) { cfg.ManualPoll = true }

// NewProtocol sets group.protocol=consumer (KIP-848). The default is classic.
func NewProtocol(cfg *GroupConfig) { cfg.Protocol = client.ConsumerProtocol }

// StaticMember sets group.instance.id. After a restart within the session timeout the
// consumer gets its partitions again, without a rebalance.
func StaticMember(id string) func(*GroupConfig) {
	return func(cfg *GroupConfig) { cfg.InstanceID = id }
}

// GroupConsumer is a simulated consumer group member. After a kill and restart, it rejoins and resumes from the
// committed offsets. As in Kafka, a member whose request is lost in a power failure rejoins after 5 minutes. [Process]
// compares it with Java's consumer.
type GroupConsumer struct {
	consumer
	topics []string
}

// GroupConsumer starts a consumer group member that subscribes to topic. It runs on its own node, which faults can
// target by name. Options such as [Earliest] change its configuration; set GroupConfig.Topics to subscribe to more
// topics.
func (c *Cluster) GroupConsumer(name, group, topic string, change ...func(*GroupConfig)) *GroupConsumer {
	defer c.own()()
	c.call("GroupConsumer %s of group %s, topic %s", name, group, topic)
	c.newClient(name)
	var topics []string
	g, err := c.stage.GroupConsumer(name, group, []string{topic}, append(watchDurations(c, change), func(cfg *GroupConfig) {
		c.checkSession(name, cfg)
		topics = cfg.Topics
		for _, t := range cfg.Topics {
			if c.Partitions(t) == 0 {
				c.misuse("group consumer %s: there is no topic %s", name, t)
			}
		}
	})...)
	c.must(err)
	c.startedWorker()
	return &GroupConsumer{consumer{c: c, g: g}, topics}
}

// checkSession refuses the times of a classic session with the consumer protocol, as Kafka does.
func (c *Cluster) checkSession(name string, cfg *GroupConfig) {
	const text = "%s: SessionTimeout and HeartbeatInterval have no effect with group.protocol=consumer: " +
		"set the broker configs group.consumer.session.timeout.ms and group.consumer.heartbeat.interval.ms, " +
		"and for short times also group.consumer.min.session.timeout.ms and group.consumer.min.heartbeat.interval.ms"
	usual := client.DefaultGroupConfig("")
	if cfg.Protocol == client.ConsumerProtocol && (cfg.SessionTimeout != usual.SessionTimeout || cfg.HeartbeatInterval != usual.HeartbeatInterval) {
		c.misuse(text, name)
	}
}

// Name returns the name of the consumer's node, which faults can target.
func (g *GroupConsumer) Name() string { return g.g.Name() }

// Records returns all records delivered so far in delivery order, including redeliveries and records from before a
// restart. With ManualPoll, these are the records that Poll returned.
func (g *GroupConsumer) Records() []Record {
	defer g.c.own()()
	return deliveredRecords(g.g.Records())
}

// Commit commits the offsets of all records delivered so far, like commitSync. After a seek, it commits the positions of
// that seek. In a service, Commit blocks until it has a result. In the test function it returns immediately; see
// [Operation].
//
// A cooperative member's Poll returns records during a rebalance, but Commit then fails with kerr.RebalanceInProgress.
// The next owner gets these records again, unless OnRevoked commits them.
func (g *GroupConsumer) Commit() *Operation {
	defer g.c.own()()
	g.c.call("%s commits", g.g.Name())
	g.c.noteStep()
	g.c.noteCommit()
	return g.c.operation(g.g.Commit())
}

// SeekToCommitted rewinds the consumer to its committed offsets, so that uncommitted records are delivered again. Call
// it after aborting a transaction.
func (g *GroupConsumer) SeekToCommitted() *Operation {
	defer g.c.own()()
	g.c.call("%s seeks to its committed offsets", g.g.Name())
	return g.c.operation(g.g.SeekToCommitted())
}

// Restart replaces the consumer with a new one that has the same settings, as an application does after a fatal error.
// The process keeps running.
func (g *GroupConsumer) Restart() {
	defer g.c.own()()
	g.c.call("%s creates a new consumer", g.g.Name())
	g.pollErr = nil
	g.g.Restart()
}

// Assignment returns the names of AssignedPartitions, such as orders-0.
func (g *GroupConsumer) Assignment() []string {
	defer g.c.own()()
	parts, _ := g.g.Assignment()
	return parts
}

// GroupStable holds when the group's running members are in the same generation, and each subscribed partition has
// exactly one owner. A service can't poll while it waits, so once a service calls GroupStable, its consumer joins and
// takes partitions without Poll.
func (g *GroupConsumer) GroupStable() Condition {
	if g.c.thread != nil {
		defer g.c.own()()
		scripted.JoinWithoutPolls(g.g)
		g.attended = true
	}
	return Condition{
		group: true,
		what:  "one owner for each partition in group " + g.g.Group(),
		holds: func(*Cluster) bool { return g.g.Stable() },
		state: func(*Cluster) string {
			var members []string
			for _, m := range g.g.Members() {
				parts, generation := m.Assignment()
				members = append(members, fmt.Sprintf("%s has %v in generation %d%s", m.Name(), parts, generation, trouble(m)))
			}
			return strings.Join(members, ", ")
		},
	}
}

// Delivered holds once n records have been delivered to this consumer.
func (g *GroupConsumer) Delivered(n int) Condition {
	return Condition{
		group: true,
		what:  fmt.Sprintf("%d records delivered to %s", n, g.g.Name()),
		holds: func(*Cluster) bool { return len(g.g.Records()) >= n },
		state: func(*Cluster) string { return fmt.Sprintf("%d are%s", len(g.g.Records()), trouble(g.g)) },
		blame: g.withheld,
	}
}

// HasAllOf holds once the group as a whole has received every record that was acknowledged to p.
func (g *GroupConsumer) HasAllOf(p Sender) Condition {
	b, next := newBacklog(p), map[string]int{}
	missing := func() *backlog {
		for _, m := range g.g.Members() {
			rs := m.Records()
			for i := next[m.Name()]; i < len(rs); i++ {
				b.seen.add(&rs[i])
			}
			next[m.Name()] = len(rs)
		}
		return b
	}
	return Condition{
		group: true,
		what:  fmt.Sprintf("all acknowledged records of %s delivered to group %s", p.name(), g.g.Group()),
		holds: func(*Cluster) bool { return missing().isEmpty() },
		blame: g.withheld,
		state: func(*Cluster) string {
			text := fmt.Sprintf("%d are missing", missing().size())
			for _, m := range g.g.Members() {
				text += trouble(m)
			}
			return text
		},
	}
}

// trouble names the usual reasons why a consumer does not get records.
func trouble(g *scripted.GroupConsumer) string {
	text := ""
	if err := g.Err(); err != nil {
		text += fmt.Sprintf("; %s has left its group: %v", g.Name(), err)
	}
	if s := g.Skipped(); len(s) > 0 {
		text += fmt.Sprintf("; %s skipped the first records of %s, because the group had no committed offsets and auto.offset.reset is latest (simtest.Earliest)",
			g.Name(), strings.Join(s, ", "))
	}
	if g.ManualPoll() {
		text += fmt.Sprintf("; %s gets records only when the function calls Poll", g.Name())
	}
	return text
}

// ClientRack sets client.rack. The consumer then fetches from a replica in its rack (KIP-392), if the brokers have
// Config.Racks and replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector. Unlike Java's, a
// member of a classic group doesn't tell the assignor its rack (KIP-881).
func ClientRack(rack string) func(*GroupConfig) {
	return func(cfg *GroupConfig) { cfg.Consumer.Rack = rack }
}
