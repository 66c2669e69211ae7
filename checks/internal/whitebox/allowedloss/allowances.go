package allowedloss

import (
	"slices"

	"trial/checks"
	"trial/clock"
)

// AddTo adds the faults, the damage, and the topics and leaders of the metadata log to the allowances. Call it last: it
// marks the partitions that the metadata log lacks.
func (l *Tracker) AddTo(a *checks.Allowances, b *Losses, d checks.Disk) {
	a.Faults, a.Damage = l.faults, l.damages
	for i := range b.past { // the configuration of a lost topic still applies to its records
		p := &b.past[i]
		a.Topics[p.Key.Topic] = checks.KnownTopic{Topic: l.cfg.Topic(p.TopicName)}
	}
	for _, t := range b.Metadata.Topics {
		a.Topics[t.ID] = checks.KnownTopic{Topic: l.cfg.Topic(t.Name), Removed: t.Removed}
	}
	for id, t := range a.Topics { // unordered: it fills a map
		for n := range t.Partitions {
			key := checks.Part{Topic: id, Partition: n}
			if _, known := a.Partitions[key]; !known {
				a.Partitions[key] = checks.KnownPartition{}
			}
		}
	}
	for key, k := range a.Partitions { // unordered: each entry is changed alone
		k.Missing = true
		a.Partitions[key] = k
	}
	for i := range b.Metadata.Partitions {
		p := &b.Metadata.Partitions[i]
		k := a.Partitions[p.Key]
		k.Missing, k.Epochs, k.Stuck = false, l.epochs(p), slices.Contains(l.stuckAtRead, p.Name()) || l.stuckAtEnd(b, p, d)
		a.Partitions[p.Key] = k
	}
}

func (l *Tracker) epochs(p *Partition) (list []checks.LeaderEpoch) {
	rejoined := map[int32]clock.Instant{}
	for i := range p.Changes {
		c := &p.Changes[i]
		for _, id := range c.returned { // the timestamp is rounded down, and the controller's clock may be behind
			rejoined[id] = clock.Instant(clock.Ms(c.timeMs+1-l.cfg.EpochMs) + l.cfg.ClockSkew)
		}
		if c.Elected {
			outside := i > 0 && c.Leader >= 0 && !slices.Contains(p.Changes[i-1].ISR, c.Leader)
			list = append(list, checks.LeaderEpoch{Epoch: c.LeaderEpoch, Leader: c.Leader, NonISR: outside, Rejoined: rejoined[c.Leader]})
		}
	}
	return list
}

func (l *Tracker) stuckAtEnd(b *Losses, p *Partition, d checks.Disk) bool {
	last := p.Last()
	leaders := []int32{last.Leader}
	if b.QuorumDataLoss != nil { // the brokers may follow other metadata than the checker
		leaders = last.Replicas
	}
	return slices.ContainsFunc(leaders, func(n int32) bool { return l.Stuck(p.Name(), n, last.Replicas, d) })
}
