package client

import (
	"errors"

	"trial/clock"
)

// Reset is the policy for a consumer without a valid position.
type Reset int8

// The values of auto.offset.reset.
const (
	ResetEarliest Reset = iota
	ResetLatest
	ResetNone
)

// ConsumerConfig is the configuration of a Consumer, with Kafka's names.
type ConsumerConfig struct {
	Config

	FetchMinBytes          int32          // fetch.min.bytes
	FetchMaxWait           clock.Duration // fetch.max.wait.ms
	FetchMaxBytes          int32          // fetch.max.bytes
	MaxPartitionFetchBytes int32          // max.partition.fetch.bytes
	AutoOffsetReset        Reset          // auto.offset.reset
	ReadCommitted          bool           // isolation.level
	CheckCRCs              bool           // check.crcs
	MaxPollRecords         int            // records delivered in one event
	Rack                   string         // client.rack
	// ResetRecreated applies AutoOffsetReset when a topic was deleted and created again. Kafka's
	// consumer does not: see Consumer.recreated.
	ResetRecreated bool

	// OnRecord is called for every record, in offset order within a partition. The record is valid
	// only during the call.
	OnRecord func(r *Record)
	// OnPosition, if set, is called when a position is set by anything but reading. why is one of
	// the constants of package history.
	OnPosition func(topic string, id TopicID, partition int32, offset int64, why string)
	// OnFetch, if set, is called for each partition of a fetch: when the request is sent and when
	// the response arrives. The Fetch is the same.
	OnFetch func(f *Fetch)
	// ReuseFetches saves memory and time: a Fetch is valid only until the second call of OnFetch returns, and
	// calls for idle partitions may be omitted. If such a partition gets records, its Fetch is that of an earlier
	// request with the same offset.
	ReuseFetches bool
	// OnError, if set, is called for errors that a retry alone may not resolve.
	OnError func(topic string, partition int32, offset int64, err error)
}

// Record is one consumed record. Key and Value alias a buffer of the consumer.
type Record struct {
	Topic       string
	TopicID     TopicID
	Partition   int32
	Offset      int64
	LeaderEpoch int32
	TimestampMs int64
	Key, Value  []byte
	Headers     []Header
}

// Fetch is one partition of a fetch request and, if Done, of its response.
type Fetch struct {
	Topic       string
	TopicID     TopicID
	Partition   int32
	Offset      int64
	LeaderEpoch int32 // in the request; a response without an error was sent by the leader of this epoch
	Tag         int64 // set by the program, kept from request to response
	// FromFollower: the request went to a follower, so the response may be out of date.
	FromFollower bool

	Done          bool
	Stale         bool // the response came too late to be used
	Redirected    bool // it names a preferred read replica, so the leader hasn't read its log at Offset
	Err           error
	Code          int16
	HighWatermark int64
	LogStart      int64
}

// DefaultConsumerConfig returns Kafka's defaults, except for auto.offset.reset, which is earliest.
func DefaultConsumerConfig(bootstrap ...string) ConsumerConfig {
	cfg := ConsumerConfig{
		Config:                 DefaultConfig(bootstrap...),
		FetchMinBytes:          1,
		FetchMaxWait:           500 * clock.Millisecond,
		FetchMaxBytes:          50 << 20,
		MaxPartitionFetchBytes: 1 << 20,
		AutoOffsetReset:        ResetEarliest,
		CheckCRCs:              true,
		MaxPollRecords:         500,
	}
	cfg.Stream = "consumer"
	return cfg
}

// Validate reports the first invalid setting.
func (c ConsumerConfig) Validate() error {
	if err := c.Config.Validate(); err != nil {
		return err
	}
	switch {
	case c.FetchMinBytes < 0 || c.FetchMaxBytes < 0 || c.MaxPartitionFetchBytes < 0:
		return errors.New("fetch sizes must not be negative")
	case c.FetchMaxWait < 0 || c.FetchMaxWait >= c.RequestTimeout:
		return errors.New("fetch.max.wait.ms must lie between 0 and request.timeout.ms")
	case c.MaxPollRecords < 1:
		return errors.New("max.poll.records must be positive")
	case c.AutoOffsetReset < ResetEarliest || c.AutoOffsetReset > ResetNone:
		return errors.New("auto.offset.reset must be earliest, latest or none")
	case c.OnRecord == nil:
		return errors.New("OnRecord is not set")
	}
	return nil
}
