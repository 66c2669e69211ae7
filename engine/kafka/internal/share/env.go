package share

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
)

// TP identifies a partition as the requests of share consumers do.
type TP struct {
	Topic     [16]byte
	Partition int32
}

// Env gives a Manager access to its broker.
type Env interface {
	engine.Host
	// Image returns the current metadata.
	Image() *image.Image
	// Settings returns the configs of a group. They change only with the image.
	Settings(group string) Settings
	// Replica returns the replica of a partition on this broker, or the error code for the client.
	Replica(tp TP) (*replica.Partition, int16)
	// OnCorruption reports that a log is damaged.
	OnCorruption(tp TP, offset int64, err error)
	// DeadLetterTopic returns a topic and its max.message.bytes, or why it must not get dead letters. The
	// topic is nil while it is being created.
	DeadLetterTopic(name string) (t *image.Topic, maxBytes int, err error)
	// Produce sends dead letters to a broker. It calls done once, in a later event.
	Produce(broker int32, req *kmsg.ProduceRequest, done func(kmsg.Response, error))
}

// Settings are the configs of a group.
type Settings struct {
	LockDuration  clock.Duration // share.record.lock.duration.ms
	DeliveryLimit int16          // share.delivery.count.limit
	MaxLocks      int64          // share.partition.max.record.locks
	ReadCommitted bool           // share.isolation.level
	Renew         bool           // share.renew.acknowledge.enable
	// Reset is share.auto.offset.reset: replica.QueryLatest, replica.QueryEarliest, or an age in milliseconds.
	Reset int64

	DeadLetterTopic string // errors.deadletterqueue.topic.name; empty: none
	CopyRecords     bool   // errors.deadletterqueue.copy.record.enable
}
