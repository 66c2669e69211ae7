package control

import (
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
)

// Config identifies a node and configures its quorum and controller. A zero duration or count
// means Kafka's default.
type Config struct {
	NodeID           int32
	ClusterID        string
	Voters           []quorum.Voter // as in quorum.Config, like the next three fields
	BootstrapServers []string       // controller.quorum.bootstrap.servers
	AutoJoin         bool           // controller.quorum.auto.join.enable
	Addr             string         // address of this node's controller listener
	Controller       bool           // register as a controller also while this node is not a voter

	DirectoryID [16]byte        // id of the log directory with the metadata log
	Volume      engine.VolumeID // volume of the metadata log and its quorum-state file
	Dir         string          // directory of the metadata log; default __cluster_metadata-0

	ElectionTimeout    clock.Duration // controller.quorum.election.timeout.ms, 1000
	FetchTimeout       clock.Duration // controller.quorum.fetch.timeout.ms, 2000
	ElectionBackoffMax clock.Duration // controller.quorum.election.backoff.max.ms, 1000
	RequestTimeout     clock.Duration // controller.quorum.request.timeout.ms, 2000
	RetryBackoff       clock.Duration // controller.quorum.retry.backoff.ms, 20
	SessionTimeout     clock.Duration // broker.session.timeout.ms, 9000
	MaxIdleInterval    clock.Duration // metadata.max.idle.interval.ms, 500; negative: no NoOp records
	LeaderImbalance    clock.Duration // leader.imbalance.check.interval.seconds, 300; negative: auto.leader.rebalance.enable=false
	UncleanCheck       clock.Duration // unclean.leader.election.interval.ms, 300000

	SnapshotBytes    int64          // metadata.log.max.record.bytes.between.snapshots, 20 MiB
	SnapshotInterval clock.Duration // metadata.log.max.snapshot.interval.ms, 1 h; negative: not by time
	RetentionBytes   int64          // metadata.max.retention.bytes, 100 MiB; negative: no limit
	RetentionMs      int64          // metadata.max.retention.ms, 7 days; negative: no limit

	// KeepsSessionAfterShutdown makes a broker wait for its old session even after a graceful shutdown, as Kafka does.
	KeepsSessionAfterShutdown bool

	// Settings are the node's static broker configs under Kafka's names, among them the
	// defaults of topic configs, num.partitions and default.replication.factor.
	Settings map[string]string
	// ChooseID may replace the random id of a new topic. It may be nil.
	ChooseID func(topic string, drawn [16]byte) [16]byte
	// Admit returns why a broker with these features may not register. It may be nil.
	Admit func(cluster *image.Image, features []image.FeatureRange) error
	// UnlistedConfigs are configs that responses list only where they are set, like internal ones.
	UnlistedConfigs []string
	// Features are the levels that the first controller of a new cluster finalizes.
	Features []image.Feature
	// Bootstrap are the first metadata records of a new cluster. They replace Features and ELR,
	// and come from the bootstrap.checkpoint that Kafka's format command writes.
	Bootstrap [][]byte
	// Setup returns more records for a new cluster: its users, ACLs and quotas. It may be nil.
	Setup func() []image.Record
	// Supported are the features of this engine and their levels. Brokers need not support a
	// finalized feature that is not among them, since it came with Kafka's metadata. Nil:
	// brokers must support all finalized features.
	Supported []image.FeatureRange
	// ELR finalizes eligible.leader.replicas.version=1 on a new cluster (KIP-966). Later the
	// finalized level counts, not this field.
	ELR bool
}

func (c Config) normal() Config {
	or := func(d *clock.Duration, def clock.Duration) {
		if *d == 0 {
			*d = def
		}
	}
	or(&c.SessionTimeout, 9*clock.Second)
	or(&c.MaxIdleInterval, 500*clock.Millisecond)
	or(&c.LeaderImbalance, 300*clock.Second)
	or(&c.UncleanCheck, 300*clock.Second)
	or(&c.RequestTimeout, 2*clock.Second)
	or(&c.RetryBackoff, 20*clock.Millisecond)
	or(&c.SnapshotInterval, 3600*clock.Second)
	if c.SnapshotBytes == 0 {
		c.SnapshotBytes = 20 << 20
	}
	if c.Dir == "" {
		c.Dir = "__cluster_metadata-0"
	}
	if len(c.Features) == 0 {
		c.Features = []image.Feature{{Name: "metadata.version", Level: 30}}
	}
	return c
}
