package client

import (
	"errors"

	"trial/clock"
)

// Acks is the setting acks of a producer.
type Acks int16

// The values of acks.
const (
	AcksNone   Acks = 0
	AcksLeader Acks = 1
	AcksAll    Acks = -1
)

// ProducerConfig is the configuration of a Producer, with Kafka's names.
type ProducerConfig struct {
	Config

	Acks              Acks
	EnableIdempotence bool
	BatchSize         int            // batch.size
	Linger            clock.Duration // linger.ms
	MaxInFlight       int            // max.in.flight.requests.per.connection
	MaxRequestSize    int            // max.request.size
	BufferMemory      int            // buffer.memory; Send returns ErrBufferFull above it, and a producer of simtest waits
	Retries           int32
	Compression       Codec          // compression.type
	CompressionLevel  int            // compression.*.level of that type; 0 is Kafka's default
	DeliveryTimeout   clock.Duration // delivery.timeout.ms
	MaxBlock          clock.Duration // max.block.ms: how long a message waits for metadata, and in simtest for buffer.memory
	// Partitioner chooses the partition of messages with AnyPartition. nil is Kafka's default: by
	// the key, and without a key sticky and by load (KIP-794). A producer of simtest uses the partitions in turn
	// for messages without a key. PartitionerFunc makes a Partitioner of a function.
	Partitioner Partitioner
	// Careful makes an idempotent producer wait for all outstanding responses before batches get new
	// sequence numbers in a new producer epoch. At most five batches have an unknown outcome at a
	// time. Java's client does neither, so records can be duplicated (KAFKA-14034). Batches for a
	// deleted topic fail. Java's client sends them to a new topic of the same name. A batch that is
	// too large for its topic counts as never appended, so max.message.bytes must not be lowered.
	Careful bool
	// FirstBatchAlone sends the first batch of a producer epoch to a partition alone and waits for
	// the response. A broker without state of the producer accepts any first sequence number
	// (KAFKA-14359). With several first batches in flight a later one can be appended first. Java's
	// client does not wait.
	FirstBatchAlone bool
	// TransactionalID makes the producer transactional: all messages belong to a transaction, see
	// Producer.InitTransactions. TransactionTimeout is transaction.timeout.ms: the coordinator
	// aborts transactions that are open for longer.
	TransactionalID    string
	TransactionTimeout clock.Duration
	// Renewal says when a producer with transactions of version 1 requests another producer epoch.
	Renewal Renewal
	// FirstSequence is the first sequence number in each partition. Kafka's clients begin at 0, but
	// brokers accept any number (KAFKA-14359), and numbers wrap at 2^31 (KAFKA-7693).
	FirstSequence int32
	// OnAttempt, if set, is called for every message of a request when the request is handed to the
	// network.
	OnAttempt func(m *Message, a Attempt)
	// OnSpace, if set, is called when buffer memory is free again after Send has returned
	// ErrBufferFull.
	OnSpace func()
}

// DefaultProducerConfig returns Kafka's defaults (4.x).
func DefaultProducerConfig(bootstrap ...string) ProducerConfig {
	cfg := ProducerConfig{
		Config:             DefaultConfig(bootstrap...),
		Acks:               AcksAll,
		EnableIdempotence:  true,
		BatchSize:          16384,
		Linger:             5 * clock.Millisecond,
		MaxInFlight:        5,
		MaxRequestSize:     1 << 20,
		BufferMemory:       32 << 20,
		Retries:            1<<31 - 1,
		DeliveryTimeout:    2 * clock.Minute,
		MaxBlock:           clock.Minute,
		TransactionTimeout: clock.Minute,
	}
	cfg.Stream = "producer"
	return cfg
}

// Validate reports the first invalid setting.
func (c ProducerConfig) Validate() error {
	if err := c.Config.Validate(); err != nil {
		return err
	}
	switch {
	case c.Acks != AcksAll && c.Acks != AcksLeader && c.Acks != AcksNone:
		return errors.New("acks must be 0, 1 or -1 (all)")
	case c.EnableIdempotence && c.Acks != AcksAll:
		return errors.New("enable.idempotence needs acks=all")
	case c.EnableIdempotence && c.Retries == 0:
		return errors.New("enable.idempotence needs retries above 0")
	case c.TransactionalID != "" && !c.EnableIdempotence:
		return errors.New("a transactional.id needs enable.idempotence")
	case c.TransactionalID != "" && (c.TransactionTimeout <= 0 || c.FirstSequence != 0):
		return errors.New("a transactional.id needs a positive transaction.timeout.ms, and FirstSequence must be 0")
	case c.FirstSequence < 0:
		return errors.New("FirstSequence must not be negative")
	case c.MaxInFlight < 1:
		return errors.New("max.in.flight.requests.per.connection must be positive")
	case c.EnableIdempotence && c.MaxInFlight > rememberedBatches:
		return errors.New("enable.idempotence needs max.in.flight.requests.per.connection of at most 5")
	case c.BatchSize < 0 || c.Linger < 0 || c.Retries < 0 || c.MaxBlock < 0:
		return errors.New("batch.size, linger.ms, retries and max.block.ms must not be negative")
	case !c.Compression.Known():
		return errors.New("compression.type must be none, gzip, snappy, lz4 or zstd")
	case c.MaxRequestSize < 1 || c.BufferMemory < 1:
		return errors.New("max.request.size and buffer.memory must be positive")
	case c.DeliveryTimeout < c.Linger+c.RequestTimeout:
		return errors.New("delivery.timeout.ms must be at least linger.ms + request.timeout.ms")
	}
	return nil
}
