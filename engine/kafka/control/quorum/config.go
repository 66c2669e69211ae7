package quorum

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
)

// Voter is a member of the metadata quorum and the address of its controller listener.
type Voter struct {
	ID   int32
	Addr string
	// DirectoryID is the id of the log directory with the metadata log. Dynamic voters need it.
	DirectoryID [16]byte
}

// Config holds the quorum's settings under Kafka's names and defaults (QuorumConfig). A zero
// duration means the default.
type Config struct {
	NodeID    int32
	ClusterID string
	// Voters without directory ids are those of controller.quorum.voters. Voters with directory
	// ids are those with which an empty directory is formatted (KIP-853, kafka-storage format
	// --initial-controllers); after that the voters are in the log.
	Voters []Voter
	// BootstrapServers are addresses of nodes that know the leader. A node that knows no voters
	// asks them (controller.quorum.bootstrap.servers).
	BootstrapServers []string
	// AutoJoin makes an observer ask the leader to add it to the voters (KIP-1186,
	// controller.quorum.auto.join.enable).
	AutoJoin bool

	Addr        string          // address of this node's controller listener; empty: the one in Voters
	DirectoryID [16]byte        // id of the log directory with the metadata log
	Volume      engine.VolumeID // volume of the quorum-state file
	Dir         string          // directory of the quorum-state file, next to the metadata log

	ElectionTimeout    clock.Duration // controller.quorum.election.timeout.ms, 1000
	FetchTimeout       clock.Duration // controller.quorum.fetch.timeout.ms, 2000
	ElectionBackoffMax clock.Duration // controller.quorum.election.backoff.max.ms, 1000
	RequestTimeout     clock.Duration // controller.quorum.request.timeout.ms, 2000
	RetryBackoff       clock.Duration // controller.quorum.retry.backoff.ms, 20
	FetchMaxWait       clock.Duration // KafkaRaftClient.MAX_FETCH_WAIT_MS, 500

	RetentionBytes int64 // metadata.max.retention.bytes, 100 MiB; negative: no limit
	RetentionMs    int64 // metadata.max.retention.ms, 7 days; negative: no limit
}

func (c Config) normal() Config {
	or := func(d *clock.Duration, ms int64) {
		if *d <= 0 {
			*d = clock.Ms(ms)
		}
	}
	c.Voters = slices.Clone(c.Voters)
	slices.SortStableFunc(c.Voters, func(a, b Voter) int { return cmp.Compare(a.ID, b.ID) })
	for _, v := range c.Voters {
		if v.ID == c.NodeID && c.Addr == "" {
			c.Addr = v.Addr
		}
	}
	or(&c.ElectionTimeout, 1000)
	or(&c.FetchTimeout, 2000)
	or(&c.ElectionBackoffMax, 1000)
	or(&c.RequestTimeout, 2000)
	or(&c.RetryBackoff, 20)
	or(&c.FetchMaxWait, 500)
	if c.RetentionBytes == 0 {
		c.RetentionBytes = 100 << 20
	}
	if c.RetentionMs == 0 {
		c.RetentionMs = 7 * 24 * 3600 * 1000
	}
	return c
}

// dynamic reports whether a new quorum stores its voters in the log from the start.
func (c *Config) dynamic() bool { return len(c.Voters) == 0 || c.Voters[0].DirectoryID != [16]byte{} }

// configured are the voters in the configuration.
func (c *Config) configured() (set voterSet) {
	for _, v := range c.Voters {
		has := levels{} // unknown until the voter sends them (VoterSet.fromInetSocketAddresses)
		if c.dynamic() {
			has = ownLevels
		}
		set = set.with(voter{ReplicaKey{v.ID, v.DirectoryID}, listenerAt(v.Addr), has})
	}
	return set
}
