package simtest

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"trial/client"
	"trial/clock"
	"trial/sim/cluster"
	"trial/sim/cluster/run"
)

// GroupConfig is the configuration of a GroupConsumer, with the defaults of Java's consumer. [Earliest], [ReadCommitted],
// [ManualCommit], [ManualPoll], [NewProtocol], [StaticMember] and [Assignor] change it, and so can your own functions. Its main fields:
//
//	Topics                             the subscribed topics
//	Protocol                           group.protocol: classic, or client.ConsumerProtocol
//	InstanceID                         group.instance.id
//	SessionTimeout, HeartbeatInterval  45 s and 3 s; only for the classic protocol
//	MaxPollInterval                    max.poll.interval.ms, 5 minutes
//	AutoCommit, AutoCommitInterval     enable.auto.commit, every 5 s
//	ManualPoll                         you poll; otherwise the consumer polls all the time
//	Assignor                           one of Kafka's, such as client.CooperativeSticky
//	Assign, Cooperative                your own assignor, a client.AssignFunc
//	OnAssigned, OnRevoked, OnLost      optional; the last two must call their argument "then"
//	Consumer.AutoOffsetReset           auto.offset.reset, latest
//	Consumer.ReadCommitted             isolation.level
//	Consumer.MaxPollRecords            max.poll.records, 500
//
// Times are of the type clock.Duration, as in 6 * clock.Second. The other fields are those of client.GroupConfig, and
// in Consumer those of client.ConsumerConfig.
//
// Its method: Validate, which returns an error for a wrong field of [client.GroupConfig].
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

// ManualPoll makes the function poll, as a program that uses KafkaConsumer does. Without it,
// the consumer polls all the time, and a record counts as processed when it is delivered.
func ManualPoll(cfg *GroupConfig) { cfg.ManualPoll = true }

// NewProtocol sets group.protocol=consumer (KIP-848). The default is classic.
func NewProtocol(cfg *GroupConfig) { cfg.Protocol = client.ConsumerProtocol }

// StaticMember sets group.instance.id. After a restart within the session timeout the
// consumer gets its partitions again, without a rebalance.
func StaticMember(id string) func(*GroupConfig) {
	return func(cfg *GroupConfig) { cfg.InstanceID = id }
}

// GroupConsumer is a member of a consumer group. After a kill and a restart it joins again
// and continues at the committed offsets.
type GroupConsumer struct {
	c *Cluster
	g *cluster.GroupConsumer

	pollErr error // of the latest Poll
	closed  bool
}

// GroupConsumer starts a member of a group on its own node, which faults can name. It reads
// the topic together with the other members. The optional functions change its configuration,
// such as Earliest; GroupConfig.Topics takes more topics.
func (c *Cluster) GroupConsumer(name, group, topic string, change ...func(*GroupConfig)) *GroupConsumer {
	defer c.own()()
	c.script.call(c, "GroupConsumer %s of group %s, topic %s", name, group, topic)
	c.newClient(name)
	g, err := c.stage.GroupConsumer(name, group, []string{topic}, append(change, func(cfg *GroupConfig) {
		c.checkSession(name, cfg)
		for _, t := range cfg.Topics {
			if c.Partitions(t) == 0 {
				c.misuse("group consumer %s: there is no topic %s", name, t)
			}
		}
	})...)
	c.must(err)
	c.startedWorker()
	return &GroupConsumer{c: c, g: g}
}

// checkSession refuses the times of a classic session with the consumer protocol, as Kafka does. Released tests may set them
// for both protocols, so a test that uses neither a Service nor faults of its members only gets a line in its log.
func (c *Cluster) checkSession(name string, cfg *GroupConfig) {
	const text = "%s: SessionTimeout and HeartbeatInterval have no effect with group.protocol=consumer: " +
		"set the broker configs group.consumer.session.timeout.ms and group.consumer.heartbeat.interval.ms, " +
		"and for short times also group.consumer.min.session.timeout.ms and group.consumer.min.heartbeat.interval.ms"
	usual := client.DefaultGroupConfig("")
	switch {
	case cfg.Protocol != client.ConsumerProtocol, cfg.SessionTimeout == usual.SessionTimeout && cfg.HeartbeatInterval == usual.HeartbeatInterval:
	case c.thread != nil || c.cfg.hitsSimulatedClients():
		c.misuse(text, name)
	default:
		c.line(text, name)
	}
}

// Name returns the name of the consumer's node, which faults can name.
func (g *GroupConsumer) Name() string { return g.g.Name() }

// Records returns the records that were delivered so far, in order of delivery, also those
// before a restart. A record that was delivered again is there again. With ManualPoll, these
// are the records that Poll has returned.
func (g *GroupConsumer) Records() []Record {
	defer g.c.own()()
	return deliveredRecords(g.g.Records())
}

// Poll returns new records. It waits until there are some, for at most the timeout. As in
// Kafka, a rebalance revokes partitions only during a poll. A consumer that does not poll for
// max.poll.interval.ms leaves its group until the next poll. Poll needs ManualPoll.
//
// Where Java's poll throws, Poll returns no records, and Err has the error. A service that polls on although its consumer has left
// the group permanently crashes with that error. The consumer of a service joins its group in its first Poll.
func (g *GroupConsumer) Poll(timeout time.Duration) []Record {
	c := g.c
	c.thread.atPoll()
	broken := g.fatalErr() != nil
	p := g.startPoll(timeout)
	err := c.until("", c.cfg.Limit+timeout, func() bool {
		defer c.own()()
		g.pollErr = p.Err
		return p.Done || broken && c.thread != nil && c.thread.stopping
	})
	var late *cluster.LimitError
	if errors.As(err, &late) {
		c.fatal(c.where(), "Poll of %s has not returned for %v of virtual time: its process is paused", g.g.Name(), c.cfg.Limit+timeout)
	}
	c.judge(err)
	if len(p.Records) == 0 {
		c.thread.atPoll()
	}
	if broken && g.fatalErr() != nil && c.thread != nil {
		c.thread.crash(g.fatalErr())
	}
	return deliveredRecords(p.Records)
}

func (g *GroupConsumer) startPoll(timeout time.Duration) *cluster.Polled {
	defer g.c.own()()
	g.c.script.call(g.c, "%s polls for %v", g.g.Name(), timeout)
	if g.closed {
		g.c.misuse("%s polls after Close; start another consumer, or call Restart in place of Close", g.g.Name())
	}
	p, err := g.g.Poll(clock.Duration(timeout))
	if err != nil {
		g.c.fatal(g.c.where(), "%s: %v (simtest.ManualPoll)", g.g.Name(), err)
	}
	return p
}

// Commit commits the offsets after the records that Records returns now (commitSync), or the positions of a later
// SeekToCommitted. A service waits for the result. The test function does not; see Operation.
func (g *GroupConsumer) Commit() *Operation {
	defer g.c.own()()
	g.c.script.call(g.c, "%s commits", g.g.Name())
	return g.c.operation(g.g.Commit())
}

// SeekToCommitted makes the consumer continue at its committed offsets, so that it gets the
// records after them again. A program does this after it has aborted a transaction.
func (g *GroupConsumer) SeekToCommitted() *Operation {
	defer g.c.own()()
	g.c.script.call(g.c, "%s seeks to its committed offsets", g.g.Name())
	return g.c.operation(g.g.SeekToCommitted())
}

// Restart replaces the consumer by a new one with the same settings, as a program does after
// an error that it cannot handle. The process continues.
func (g *GroupConsumer) Restart() {
	defer g.c.own()()
	g.c.script.call(g.c, "%s creates a new consumer", g.g.Name())
	g.pollErr = nil
	g.g.Restart()
}

// Close revokes the partitions and leaves the group. It waits for that, for at most 30 seconds. With automatic commits it first
// commits all records that Poll has returned, processed or not. A deferred Close is Java's try-with-resources.
func (g *GroupConsumer) Close() {
	g.c.closeClient(g.g.Name(), "consumer", g.g)
	defer g.c.own()()
	g.closed = true
}

// Err returns why the consumer has left its group permanently, such as FENCED_INSTANCE_ID. Otherwise it returns the error of the
// latest Poll, such as TOPIC_AUTHORIZATION_FAILED or CORRUPT_MESSAGE, after which the consumer can poll again. Otherwise it is nil.
func (g *GroupConsumer) Err() error {
	defer g.c.own()()
	return cmp.Or(g.g.Err(), g.pollErr)
}

func (g *GroupConsumer) fatalErr() error {
	defer g.c.own()()
	return g.g.Err()
}

// Assignment returns the partitions that the consumer owns, such as orders-0.
func (g *GroupConsumer) Assignment() []string {
	defer g.c.own()()
	parts, _ := g.g.Assignment()
	return parts
}

// GroupStable waits until the running members of the group are in the same generation, and
// each partition of their topics has exactly one owner. A service cannot poll while it waits, so after
// this call in a service its consumer joins and takes partitions without Poll.
func (g *GroupConsumer) GroupStable() Condition {
	if g.c.thread != nil {
		defer g.c.own()()
		run.JoinWithoutPolls(g.g)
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

// Delivered waits until n records were delivered to this consumer.
func (g *GroupConsumer) Delivered(n int) Condition {
	return Condition{
		group: true,
		what:  fmt.Sprintf("%d records delivered to %s", n, g.g.Name()),
		holds: func(*Cluster) bool { return len(g.g.Records()) >= n },
		state: func(*Cluster) string { return fmt.Sprintf("%d are%s", len(g.g.Records()), trouble(g.g)) },
	}
}

// Sender is a Producer or a TransactionalProducer. Of the latter, only the records of
// committed transactions count.
type Sender interface {
	name() string
	acks() int // changes whenever written does
	written() []*Sent
}

// missingOf returns a function that counts the acknowledged records of a producer that a group lacks. It is called after each
// event of the simulation, so news passes on only the records that the group has received since its last call.
func missingOf(p Sender, news func(got func(*cluster.Record))) func() int {
	type place struct {
		topic, value string
		partition    int
	}
	seen, acks, n := map[place]bool{}, -1, 0
	return func() int {
		changed := acks != p.acks()
		news(func(r *cluster.Record) { seen[place{r.Topic, string(r.Value), int(r.Partition)}], changed = true, true })
		if !changed {
			return n
		}
		acks, n = p.acks(), 0
		for _, s := range p.written() {
			if !seen[place{s.Topic, s.Value, int(s.s.Partition)}] {
				n++
			}
		}
		return n
	}
}

// HasAllOf waits until the members of the group together have every record that was
// acknowledged to a producer.
func (g *GroupConsumer) HasAllOf(p Sender) Condition {
	next := map[string]int{}
	missing := missingOf(p, func(got func(*cluster.Record)) {
		for _, m := range g.g.Members() {
			rs := m.Records()
			for i := next[m.Name()]; i < len(rs); i++ {
				got(&rs[i])
			}
			next[m.Name()] = len(rs)
		}
	})
	return Condition{
		group: true,
		what:  fmt.Sprintf("all acknowledged records of %s delivered to group %s", p.name(), g.g.Group()),
		holds: func(*Cluster) bool { return missing() == 0 },
		state: func(*Cluster) string {
			text := fmt.Sprintf("%d are missing", missing())
			for _, m := range g.g.Members() {
				text += trouble(m)
			}
			return text
		},
	}
}

// trouble names the usual reasons why a consumer does not get records.
func trouble(g *cluster.GroupConsumer) string {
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
