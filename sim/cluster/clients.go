package cluster

import "trial/sim/cluster/run"

// Producer is a producer that you control, from Stage.Producer. Its method Send returns at once. The methods Open and
// Acked count the records without a result and the acknowledged ones. After a restart it has a new producer id.
type Producer = run.Producer

// Sent is a record of a Producer. It gets its result while virtual time passes: Done reports whether it has one, and OK
// whether it was acknowledged. Then it has a Partition and an Offset, or else an Err.
type Sent = run.Sent

// TransactionalProducer is a producer with a transactional.id, from Stage.TransactionalProducer. A transaction consists
// of Begin, Send, SendOffsets and End. After an error, Restart replaces the producer, which ends its open transaction.
type TransactionalProducer = run.TransactionalProducer

// Consumer reads the partitions that you Assign to it, and collects their Records. It comes from Stage.Consumer. After
// a restart it reads them again.
type Consumer = run.Consumer

// Record is a record that a consumer has received at the time At, with its Topic, Partition, Offset, Key and Value.
type Record = run.Record

// GroupConsumer is a member of a consumer group, from Stage.GroupConsumer. After a restart it continues at the
// committed offsets. Its main methods:
//
//	Records, Poll            return all records so far, and ask for more
//	Commit, SeekToCommitted  commit the offsets after them, and go back to the committed ones
//	Assignment, Stable       return its partitions, and whether each partition has one owner
//	Err                      tells why it has left its group permanently
type GroupConsumer = run.GroupConsumer

// GroupConsumerConfig is the configuration of a GroupConsumer, with the defaults of Java's consumer. Its main fields:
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
type GroupConsumerConfig = run.GroupConsumerConfig

// Polled is a call of GroupConsumer.Poll. It has its Records when it is Done.
type Polled = run.Polled

// ShareConsumer is a member of a share group, from Stage.ShareConsumer. It processes its Records by itself, or you use
// Poll, Acknowledge and Commit. After a restart it is a new member.
type ShareConsumer = run.ShareConsumer

// ShareConsumerConfig is the configuration of a ShareConsumer. With ManualPoll you poll. Otherwise each record takes
// the WorkTime, and with Explicit the function Handle chooses its acknowledgement. The other fields are those of
// client.ShareConfig.
type ShareConsumerConfig = run.ShareConsumerConfig

// ShareRecord is a Record that a ShareConsumer has acquired, with the number of its Deliveries.
type ShareRecord = run.ShareRecord

// SharePolled is a call of ShareConsumer.Poll. It has its Records or an Err when it is Done.
type SharePolled = run.SharePolled

// Admin is an admin client, from Stage.Admin. Its methods, such as CreateTopic, DeleteTopic, CreatePartitions,
// SetTopicConfig, DeleteRecords and AddACL, return an Asked.
type Admin = run.Admin

// Asked is an operation of a client, such as a commit. It gets its result while virtual time passes: Done reports
// whether it has one, OK whether it has succeeded, and Err why not.
type Asked = run.Asked

// Positions for Consumer.Assign. Any offset is possible, too.
const (
	FromStart = run.FromStart
	FromEnd   = run.FromEnd
)

// Errors of the clients of a Stage.
var (
	ErrDown       = run.ErrDown       // the client's process is not running
	ErrCrashed    = run.ErrCrashed    // it ended before the response arrived
	ErrNotInGroup = run.ErrNotInGroup // the consumer was removed from its group, or has not joined yet
)
