package group

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/group/assign"
)

// Env is what a coordinator needs from its broker. Most methods are those of engine.Host.
type Env interface {
	Now() clock.Instant
	WallMs() int64
	SetTimer(t *engine.Timer, at clock.Instant)
	StopTimer(t *engine.Timer)
	MemberUUID() [16]byte // the random part of the id of a new member
	Observed() bool
	Emit(f engine.Fact)
	Probe(name string)
	Logf(level engine.Level, format string, args ...any)

	// Settings returns the configs of groups. It is called for each use, because configs change
	// at run time.
	Settings() Settings
	// Limits returns the configs of a consumer, share or streams group, StreamsSettings the further ones of a streams
	// group. Values that are set for the group have priority over those of the broker.
	Limits(kind, group string) Limits
	StreamsSettings(group string) StreamsSettings
	// InitializeShareState sets the state epoch and the start offset of a share partition at its share coordinator.
	// DeleteShareState deletes its state. done is called once, in a later event.
	InitializeShareState(group string, p assign.Partition, epoch int32, start int64, done func(code int16, message string))
	DeleteShareState(group string, p assign.Partition, done func(code int16, message string))
	// Topic finds a topic in the metadata image by name, TopicByID by id.
	Topic(name string) (Topic, bool)
	TopicByID(id [16]byte) (Topic, bool)
	// TopicNames returns the names of all topics. MetadataOffset is the end offset of the
	// metadata image: while it stays the same, the topics do, too.
	TopicNames() []string
	MetadataOffset() int64
	// Belongs reports whether a group belongs to the partition of this coordinator. HandOver
	// sends the offsets of a group in a wrong partition to its coordinator (Coordinator.Adopt).
	// done gets false if the caller must try again.
	Belongs(group string) bool
	HandOver(commit *kmsg.OffsetCommitRequest, done func(done bool))
}

// Topic is a topic in the metadata image.
type Topic struct {
	Name       string
	ID         [16]byte
	Partitions int32
}

// Settings are Kafka's configs of groups. The comments have Kafka's names.
type Settings struct {
	MinSession             clock.Duration // group.min.session.timeout.ms
	MaxSession             clock.Duration // group.max.session.timeout.ms
	InitialRebalanceDelay  clock.Duration // group.initial.rebalance.delay.ms
	MaxSize                int            // group.max.size
	OffsetMetadataMaxBytes int            // offset.metadata.max.bytes
	OffsetsRetention       clock.Duration // offsets.retention.minutes
	RetentionCheckInterval clock.Duration // offsets.retention.check.interval.ms

	ConsumerAssignors    []string       // group.consumer.assignors, by name; the first is the default
	ConsumerRegexRefresh clock.Duration // group.consumer.regex.refresh.interval.ms
	// group.consumer.migration.policy: whether a group with members may change to the new
	// protocol, and back.
	ConsumerUpgrade, ConsumerDowngrade bool

	ShareInitializeRetry clock.Duration // group.share.initialize.retry.interval.ms

	// LeavesEmptyUnassigned is no config. Before Kafka 4.4, a group without members kept its last assignment epoch.
	LeavesEmptyUnassigned bool
	// IgnoresNewAssignor is no config. Before Kafka 4.4, another preferred assignor was no reason for a new assignment.
	IgnoresNewAssignor bool
}

// Limits are the configs that consumer, share and streams groups all have.
type Limits struct {
	Session            clock.Duration // group.KIND.session.timeout.ms
	Heartbeat          clock.Duration // group.KIND.heartbeat.interval.ms
	AssignmentInterval clock.Duration // group.KIND.assignment.interval.ms
	MaxSize            int            // group.KIND.max.size
}

// StreamsSettings are the configs that only streams groups have.
type StreamsSettings struct {
	Standbys           int            // group.streams.num.standby.replicas
	InitialDelay       clock.Duration // group.streams.initial.rebalance.delay.ms
	TaskOffsetInterval clock.Duration // group.streams.task.offset.interval.ms
	AcceptableLag      int64          // group.streams.acceptable.recovery.lag
	RackTags           []string       // group.streams.rack.aware.assignment.tags
}

// DefaultSettings are Kafka's defaults (GroupCoordinatorConfig).
func DefaultSettings() Settings {
	return Settings{
		MinSession:             6 * clock.Second,
		MaxSession:             30 * clock.Minute,
		InitialRebalanceDelay:  3 * clock.Second,
		MaxSize:                1<<31 - 1,
		OffsetMetadataMaxBytes: 4096,
		OffsetsRetention:       7 * 24 * clock.Hour,
		RetentionCheckInterval: 10 * clock.Minute,

		ConsumerAssignors:    []string{assign.NameUniform, assign.NameRange},
		ConsumerRegexRefresh: 10 * clock.Minute,
		ConsumerUpgrade:      true,
		ConsumerDowngrade:    true,

		ShareInitializeRetry: 30 * clock.Second,
	}
}

// Client is the sender of a request. Host has Kafka's form: "/10.1.2.3".
type Client struct{ ID, Host string }
