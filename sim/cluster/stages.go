package cluster

import (
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
)

// Stage is the run behind a simtest.Cluster, from its method Stage or from LiveCluster.Do. Virtual time passes only
// while you wait. Use it from one goroutine; the same calls always give the same run. Its main methods:
//
//	AwaitReady                              waits until the topics have leaders and are in sync
//	RunFor, Await                           let time pass; they return an error if a rule is violated
//	Producer, TransactionalProducer, Admin  start a client on a node that faults can name
//	Consumer, GroupConsumer, ShareConsumer  do the same for consumers
//	Fault                                   injects a fault, as in "kill leader of t-0 for 2s"
//	Kill, Stop, PowerFail, Pause, Cut       inject faults without an end
//	Start, Resume, Heal, Calm               end one of them, or all
//	Now, Leader, ISR, Controller, Up        return the state of the cluster
type Stage = run.Stage

// GroupConsumerConfig is the configuration of a simtest.GroupConsumer, with Java's defaults. Its main fields:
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
type GroupConsumerConfig = scripted.GroupConsumerConfig

// ShareConsumerConfig is the configuration of a simtest.ShareConsumer. With ManualPoll you poll. Otherwise each record
// takes the WorkTime, and with Explicit the function Handle chooses its acknowledgement. The other fields are those of
// client.ShareConfig.
type ShareConsumerConfig = scripted.ShareConsumerConfig

// ShareRecord is the record that ShareConsumerConfig.Handle gets, with the number of its Deliveries.
type ShareRecord = scripted.ShareRecord

// Errors of the simulated clients.
var (
	ErrDown       = scripted.ErrDown       // the client's process is not running
	ErrCrashed    = scripted.ErrCrashed    // the client crashed before the response arrived
	ErrNotInGroup = scripted.ErrNotInGroup // the consumer was removed from its group, or has not joined yet
)
