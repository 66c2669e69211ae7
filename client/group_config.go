package client

import (
	"errors"
	"slices"

	"trial/client/assignor"
	"trial/clock"
)

// TopicPartition names a partition, with the fields Topic (a string) and Partition (an int32).
type TopicPartition = assignor.Partition

// GroupOffset is an offset to commit: the offset of the next record to read, with the leader epoch
// of the last record read, -1 if unknown.
type GroupOffset struct {
	TopicPartition
	Offset      int64
	LeaderEpoch int32
	Metadata    string
}

// Protocol is the group protocol.
type Protocol uint8

// The protocols (group.protocol).
const (
	ClassicProtocol  Protocol = iota // a member, the group leader, computes the assignment
	ConsumerProtocol                 // the coordinator computes it (KIP-848)
)

var protocolNames = [...]string{"classic", "consumer"}

// String returns Kafka's name.
func (p Protocol) String() string { return protocolNames[p] }

// ParseProtocol parses Kafka's name.
func ParseProtocol(s string) (Protocol, bool) {
	i := slices.Index(protocolNames[:], s)
	return Protocol(max(i, 0)), i >= 0
}

// GroupConfig is the configuration of a Member, with Kafka's names.
type GroupConfig struct {
	GroupID           string         // group.id
	Protocol          Protocol       // group.protocol
	InstanceID        string         // group.instance.id; "" for a dynamic member
	SessionTimeout    clock.Duration // session.timeout.ms, for the classic protocol only, as the next one: else the broker sets both
	HeartbeatInterval clock.Duration // heartbeat.interval.ms
	MaxPollInterval   clock.Duration // max.poll.interval.ms: how long a rebalance waits for this member
	APITimeout        clock.Duration // default.api.timeout.ms: the time limit of a commit with all its retries
	Topics            []string       // subscribed
	Pattern           bool           // with the consumer protocol: it sends a regular expression that matches Topics, not their names
	Assignor          Assignor       // partition.assignment.strategy, or group.remote.assignor: range, or uniform for the others
	OffsetRetention   clock.Duration // in OffsetCommit, as clients before Kafka 2.1 set it; 0: the cluster decides

	// Assign, if not nil, is the program's own assignor, in place of Assignor. It needs the classic protocol, and all members
	// of the group need it.
	Assign AssignFunc
	// Cooperative lets a member with Assign keep its partitions during a rebalance (KIP-429). Assign still returns all
	// partitions. The group leader holds back those that move, and calls it again when their owners have revoked them.
	Cooperative bool

	// OnAssigning, if not nil, is called before the group leader of the classic protocol runs its assignor. Heartbeats
	// continue until the program calls then.
	OnAssigning func(then func())
	// OnAssigned is called with new partitions, before their first record, and with none if only the
	// generation is new.
	OnAssigned func(parts []TopicPartition)
	// OnRevoked is called with partitions that the member must revoke. They still belong to this
	// member, so the program can commit its progress. No record of them follows. The revocation ends
	// when the program calls then.
	OnRevoked func(parts []TopicPartition, then func())
	// OnLost is called with partitions that another member may own by now. The member joins again
	// when the program calls then. A commit in progress must have ended before: the coordinator may
	// identify the new member with the old one.
	OnLost func(parts []TopicPartition, then func())
	// OnError is called when the member has left its group permanently because of an error.
	OnError func(err error)
}

// DefaultGroupConfig returns Kafka's defaults.
func DefaultGroupConfig(group string, topics ...string) GroupConfig {
	return GroupConfig{
		GroupID: group, Topics: topics, SessionTimeout: 45 * clock.Second, HeartbeatInterval: 3 * clock.Second,
		MaxPollInterval: 5 * clock.Minute, APITimeout: clock.Minute, Assignor: Range,
	}
}

// Validate reports the first invalid setting.
func (c GroupConfig) Validate() error {
	switch {
	case c.GroupID == "":
		return errors.New("group.id is empty")
	case len(c.Topics) == 0:
		return errors.New("no topics are subscribed")
	case c.HeartbeatInterval <= 0 || c.HeartbeatInterval >= c.SessionTimeout:
		return errors.New("heartbeat.interval.ms must be positive and below session.timeout.ms")
	case c.MaxPollInterval <= 0 || c.APITimeout <= 0:
		return errors.New("max.poll.interval.ms and default.api.timeout.ms must be positive")
	case c.Protocol > ConsumerProtocol:
		return errors.New("group.protocol must be classic or consumer")
	case c.Assignor > DefaultAssignor:
		return errors.New("partition.assignment.strategy must be range, roundrobin, cooperative-sticky or sticky")
	case c.Assign != nil && c.Protocol != ClassicProtocol:
		return errors.New("your own assignor (Assign) needs group.protocol=classic: with group.protocol=consumer the brokers assign the partitions")
	case c.Assign != nil && c.Assignor != Range && c.Assignor != DefaultAssignor:
		return errors.New("set either Assign or Assignor; Cooperative makes Assign cooperative")
	case c.Assign == nil && c.Cooperative:
		return errors.New("the field Cooperative is for your own assignor (Assign); Kafka's cooperative Assignor is CooperativeSticky")
	case c.OnAssigned == nil || c.OnRevoked == nil || c.OnLost == nil:
		return errors.New("OnAssigned, OnRevoked and OnLost must be set")
	}
	return nil
}
