package client

import (
	"errors"

	"trial/clock"
)

// ShareConfig is the configuration of a ShareConsumer, with Kafka's names. The start offset, the isolation level, the
// duration of locks and the limit of deliveries are configs of the group, not of its members.
type ShareConfig struct {
	Config

	GroupID string   // group.id
	Topics  []string // subscribed
	// Explicit is share.acknowledgement.mode=explicit: the program acknowledges each record. Without it a poll or a
	// commit accepts the records of the last poll.
	Explicit bool
	// RecordLimit is share.acquire.mode=record_limit: a poll has at most MaxPollRecords. Without it a poll may have
	// more, to complete a batch (KIP-1206).
	RecordLimit bool

	MaxPollRecords  int            // max.poll.records
	MaxPollInterval clock.Duration // max.poll.interval.ms
	FetchMinBytes   int32          // fetch.min.bytes
	FetchMaxBytes   int32          // fetch.max.bytes
	FetchMaxWait    clock.Duration // fetch.max.wait.ms
	APITimeout      clock.Duration // default.api.timeout.ms: the time limit of a commit with all its retries
	Rack            string         // client.rack

	// OnAcknowledged, if set, gets the result of all acknowledgements (AcknowledgementCommitCallback).
	OnAcknowledged func(ShareResult)
	// OnAssigned, if set, is called with all partitions of the member when they have changed.
	OnAssigned func(parts []TopicPartition)
	// OnError, if set, is called for errors that Java's poll throws. After a fatal one the consumer has ended as with Kill.
	OnError func(err error, fatal bool)
}

// DefaultShareConfig returns Kafka's defaults. The caller sets Topics.
func DefaultShareConfig(group string, bootstrap ...string) ShareConfig {
	k, g := DefaultConsumerConfig(bootstrap...), DefaultGroupConfig(group)
	k.Stream = "share"
	return ShareConfig{
		Config: k.Config, GroupID: group, MaxPollRecords: k.MaxPollRecords, MaxPollInterval: g.MaxPollInterval,
		FetchMinBytes: k.FetchMinBytes, FetchMaxBytes: k.FetchMaxBytes, FetchMaxWait: k.FetchMaxWait, APITimeout: g.APITimeout,
	}
}

// Validate reports the first invalid setting.
func (c ShareConfig) Validate() error {
	if err := c.Config.Validate(); err != nil {
		return err
	}
	switch {
	case c.GroupID == "":
		return errors.New("group.id is empty")
	case len(c.Topics) == 0:
		return errors.New("no topics are subscribed")
	case c.MaxPollRecords < 1:
		return errors.New("max.poll.records must be positive")
	case c.MaxPollInterval <= 0 || c.APITimeout <= 0:
		return errors.New("max.poll.interval.ms and default.api.timeout.ms must be positive")
	case c.FetchMinBytes < 0 || c.FetchMaxBytes < 0:
		return errors.New("fetch sizes must not be negative")
	case c.FetchMaxWait < 0 || c.FetchMaxWait >= c.RequestTimeout:
		return errors.New("fetch.max.wait.ms must lie between 0 and request.timeout.ms")
	}
	return nil
}
