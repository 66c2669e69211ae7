package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/view"
	"trial/internal/mutant"
)

// bugLOG04 is the mutant LOG-04: the clean-shutdown marker stays until all logs are loaded and
// the broker is unfenced. After a crash before that, the next start assumes a clean shutdown
// (KAFKA-10471).
func (b *Broker) bugLOG04() bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.LOG04 {
		return false
	}
	b.h.Probe("mutant.reached")
	return true
}

// bugLOG04Drop removes the markers that bugLOG04 has kept.
func (b *Broker) bugLOG04Drop() {
	if !mutant.Enabled || b.cfg.Mutant != mutant.LOG04 || b.markersRemoved {
		return
	}
	b.markersRemoved = true
	for i := range b.volumes {
		if v := &b.volumes[i]; !v.offline && !b.stopping {
			b.files.remove(v.id, cleanShutdownFile, func(err error) {
				if err != nil {
					b.volumeOffline(v.id, err)
				}
			})
		}
	}
}

// bugOFF14 is the mutant OFF-14 (Redpanda 10669). With every new registration of the partition,
// even if the leader has not changed, the group coordinator deletes its state and loads the
// records that are committed by then. Records that are not committed yet are in the log, but the
// coordinator never applies them.
func (b *Broker) bugOFF14(p *hosted, setting func() coord.Settings) {
	if mutant.Enabled && b.cfg.Mutant == mutant.OFF14 && p.tp.Topic == groupTopic {
		b.h.Probe("mutant.reached")
		b.bugLoadPart(p, p.part.HW(), setting)
	}
}

// bugGRP12 is the mutant GRP-12 (KAFKA-10614): a delayed task unloads the state of a
// coordinator without checking the epoch in which it was loaded.
func (b *Broker) bugGRP12(p *hosted, setting func() coord.Settings) {
	if !mutant.Enabled || b.cfg.Mutant != mutant.GRP12 || p.tp.Topic != groupTopic {
		return
	}
	b.h.Probe("mutant.reached")
	late := &engine.Timer{Fire: func() {
		if p.shard != nil {
			b.bugLoadPart(p, p.log.Start(), setting)
		}
	}}
	b.h.SetTimer(late, b.h.Now().Add(clock.Second))
}

// bugLoadPart restarts the group coordinator with only the records below an offset.
func (b *Broker) bugLoadPart(p *hosted, below int64, setting func() coord.Settings) {
	p.stopCoordinator()
	p.shard = coord.BugPartial(b.h, p.part, p.reg.LeaderEpoch, below, setting, b.newGroups)
}

// bugOFF01 is the mutant OFF-01 (Redpanda 2597): an OffsetFetch request that arrives before the
// offsets are loaded gets the response that there are none.
func (b *Broker) bugOFF01(one *kmsg.OffsetFetchRequestGroup, code int16) (resp kmsg.OffsetFetchResponseGroup, says bool) {
	if !mutant.Enabled || b.cfg.Mutant != mutant.OFF01 || code != kerr.CoordinatorLoadInProgress.Code {
		return resp, false
	}
	mutant.Infects(b.h, true)
	t := b.image.Topic(groupTopic)
	partition := coordinatorPartition(t, one.Group)
	p := b.parts.get(t.ID, partition)
	told := view.GroupOffsetsFetched{Group: one.Group, Partition: partition, Epoch: p.shard.LeaderEpoch(), End: p.log.End()}
	resp.Group, resp.Topics = one.Group, []kmsg.OffsetFetchResponseGroupTopic{}
	for i := range one.Topics {
		t := kmsg.NewOffsetFetchResponseGroupTopic()
		t.Topic, t.TopicID = one.Topics[i].Topic, one.Topics[i].TopicID
		for _, p := range one.Topics[i].Partitions {
			none := kmsg.NewOffsetFetchResponseGroupTopicPartition()
			none.Partition, none.Offset, none.LeaderEpoch, none.Metadata = p, -1, -1, new(string)
			t.Partitions = append(t.Partitions, none)
			told.Offsets = append(told.Offsets, view.FetchedOffset{Topic: t.Topic, Partition: p, Offset: -1})
		}
		resp.Topics = append(resp.Topics, t)
	}
	if b.h.Observed() {
		b.h.Emit(told)
	}
	return resp, true
}

// bugREP19 is the mutant REP-19 (KAFKA-9338): a session does not store the leader
// epochs that its client sends, so that only the request that opened the session is
// fenced.
func (f *delayedFetch) bugREP19(s *fetchSlot) {
	if !mutant.Enabled || f.b.cfg.Mutant != mutant.REP19 {
		return
	}
	mutant.Infects(f.b.h, s.part != nil && s.args.CurrentEpoch >= 0 && s.args.CurrentEpoch != s.part.LeaderEpoch())
	s.args.Unfenced = true
}

// bugREP29 is the mutant REP-29 (KAFKA-14616, KAFKA-16157): a directory with the name of a partition
// belongs to it, even if its topic id is another one.
func (b *Broker) bugREP29(same bool) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.REP29 {
		return same
	}
	mutant.Infects(b.h, !same)
	return true
}

// bugLOG02 is the mutant LOG-02 (KAFKA-15312): a file gets its final name before its content is
// synced.
func (f files) bugLOG02() bool {
	if !mutant.Enabled || f.mutant != mutant.LOG02 {
		return false
	}
	return mutant.Infects(f.h, true)
}

// bugTXN01 is the mutant TXN-01 in the broker: it asks no transaction coordinator before the first
// batch of a transaction.
func (b *Broker) bugTXN01() bool { return mutant.Enabled && b.cfg.Mutant == mutant.TXN01 }

// bugSynV16 is the mutant SYN-V16: it returns how much longer than it allows the fetch request of a consumer waits.
func (f *delayedFetch) bugSynV16() clock.Duration {
	if !mutant.Enabled || f.b.cfg.Mutant != mutant.SynV16 || f.follower >= 0 {
		return 0
	}
	mutant.Infects(f.b.h, true)
	return 2 * clock.Second
}

// bugSynR6 is the mutant SYN-R6: records above the last stable offset end the wait of a read_committed consumer, which can't get them.
func (f *delayedFetch) bugSynR6(s *fetchSlot) bool {
	if !mutant.Enabled || f.b.cfg.Mutant != mutant.SynR6 || f.follower >= 0 || !s.args.Committed {
		return false
	}
	return mutant.Infects(f.b.h, s.res.HW > s.res.LSO && s.res.Bytes <= 0)
}

// bugSyn33 is the mutant SYN-33: FindCoordinator asks whether the preferred leader of a group's partition is fenced, and not only
// its leader.
func (b *Broker) bugSyn33(topic, key string) bool {
	if !mutant.Enabled || b.cfg.Mutant != mutant.Syn33 || topic != groupTopic {
		return false
	}
	b.h.Probe("mutant.reached")
	t := b.image.Topic(topic)
	if first := b.image.Broker(t.Partitions[coordinatorPartition(t, key)].Replicas[0]); first == nil || !first.Fenced {
		return false
	}
	b.h.Probe("mutant.infected")
	return true
}
