package cluster

import "trial/sim/cluster/run"

// Producer is a producer that you control, from Stage.Producer. Its method Send returns immediately. Open counts the
// pending records, and Acked the acknowledged ones. It gets a new producer id after a restart.
type Producer = run.Producer

// Sent is a record passed to a Producer. It completes as virtual time advances. Done reports whether it has completed,
// and OK whether it was acknowledged. On success Partition and Offset are set, and otherwise Err.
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
//	Err                      returns the fatal error that made it leave its group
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
// Durations use clock.Duration, as in 6 * clock.Second. The remaining fields come from client.GroupConfig, and those
// under Consumer from client.ConsumerConfig.
type GroupConsumerConfig = run.GroupConsumerConfig

// Polled is a pending call to GroupConsumer.Poll. Records is set once it is Done.
type Polled = run.Polled

// ShareConsumer is a member of a share group, from Stage.ShareConsumer. It either processes its Records automatically,
// or you call Poll, Acknowledge and Commit. After a restart it is a new member.
type ShareConsumer = run.ShareConsumer

// ShareConsumerConfig is the configuration of a ShareConsumer. With ManualPoll you poll. Otherwise each record takes
// the WorkTime, and with Explicit the function Handle chooses its acknowledgement. The other fields are those of
// client.ShareConfig.
type ShareConsumerConfig = run.ShareConsumerConfig

// ShareRecord is a Record that a ShareConsumer has acquired, with the number of its Deliveries.
type ShareRecord = run.ShareRecord

// SharePolled is a pending call to ShareConsumer.Poll. Records or Err is set once it is Done.
type SharePolled = run.SharePolled

// Admin is an admin client, from Stage.Admin. Its methods, such as CreateTopic, DeleteTopic, CreatePartitions,
// SetTopicConfig, DeleteRecords and AddACL, return an Asked.
type Admin = run.Admin

// Asked is a pending client operation, such as a commit. It completes as virtual time advances. Done reports whether it
// has completed, OK whether it succeeded, and Err why it failed.
type Asked = run.Asked

// Positions for Consumer.Assign. Any offset is possible, too.
const (
	FromStart = run.FromStart
	FromEnd   = run.FromEnd
)

// Errors of the clients of a Stage.
var (
	ErrDown       = run.ErrDown       // the client's process is not running
	ErrCrashed    = run.ErrCrashed    // the client crashed before the response arrived
	ErrNotInGroup = run.ErrNotInGroup // the consumer was removed from its group, or has not joined yet
)
