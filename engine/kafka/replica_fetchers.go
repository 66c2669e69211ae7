package kafka

import (
	"slices"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
)

// leaderFetcher is the fetcher for all partitions that one leader has and this broker
// follows, with its connection.
type leaderFetcher struct {
	leader  int32
	fetcher *replica.Fetcher
	link    *leaderConnection
	parts   int
}

// fetcherOf finds the fetcher of a leader; nil if there is none.
func (b *Broker) fetcherOf(leader int32) *leaderFetcher {
	for _, f := range b.fetchers {
		if f.leader == leader {
			return f
		}
	}
	return nil
}

// addToFetcher adds a partition to the fetcher of its leader. In a new leader epoch it
// is added again, even to the same leader: the fetcher then starts over
// (ReplicaManager.applyLocalFollowersDelta).
func (b *Broker) addToFetcher(p *hosted, reg *image.Partition) {
	f := b.fetcherOf(reg.Leader)
	if f == nil {
		f = &leaderFetcher{leader: reg.Leader, link: newLeaderConnection(b, reg.Leader)}
		f.fetcher = replica.NewFetcher(b.env(), b.cfg.NodeID, reg.Leader, f.link, b.fetcherConfig())
		b.fetchers = append(b.fetchers, f)
	}
	if p.fetcher != nil && p.fetcherEpoch == reg.LeaderEpoch {
		return
	}
	if p.fetcher == nil {
		p.fetcher = f
		f.parts++
	}
	p.fetcherEpoch = reg.LeaderEpoch
	f.fetcher.Add(p.part)
}

// removeFromOtherFetcher removes a partition from its fetcher, unless the fetcher is
// that of the leader.
func (b *Broker) removeFromOtherFetcher(p *hosted, leader int32) {
	if p.fetcher != nil && p.fetcher.leader != leader {
		b.removeFromFetcher(p)
	}
}

// removeFromFetcher removes a partition from its fetcher.
func (b *Broker) removeFromFetcher(p *hosted) {
	f := p.fetcher
	if f == nil {
		return
	}
	p.fetcher = nil
	f.fetcher.Remove(p.part)
	if f.parts--; f.parts == 0 && !b.applyingDelta {
		b.closeIdleFetchers()
	}
}

// closeIdleFetchers closes the fetchers without partitions. Kafka does so only after a whole metadata delta
// (ReplicaManager.applyDelta). So a fetcher that trades one partition for another keeps its connection, and waits
// for a request that a dead leader will never answer.
func (b *Broker) closeIdleFetchers() {
	b.fetchers = slices.DeleteFunc(b.fetchers, func(f *leaderFetcher) bool {
		if f.parts == 0 {
			f.fetcher.Close()
			f.link.close()
		}
		return f.parts == 0
	})
}

func (b *Broker) fetcherConfig() replica.FetcherConfig {
	c := replica.FetcherConfig{
		MaxWaitMs:         int32(b.settings.long("replica.fetch.wait.max.ms")),
		MinBytes:          int32(b.settings.long("replica.fetch.min.bytes")),
		MaxBytes:          int32(b.settings.long("replica.fetch.response.max.bytes")),
		PartitionMaxBytes: int32(b.settings.long("replica.fetch.max.bytes")),
		Backoff:           b.settings.ms("replica.fetch.backoff.ms"),
	}
	if b.awaitsTopicChanges() {
		c.FirstBackoff = firstFetchBackoff
	}
	return c
}
