package kafka

import (
	"cmp"
	"slices"

	"trial/engine/kafka/control"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// inspection is the latest change of the metadata that Inconsistency has not seen.
type inspection struct {
	listens  bool
	old, new *image.Image
	delta    image.Delta
}

// Inconsistency describes an invariant that a broker breaks between two events, or returns "". Counts, indexes and
// caches must agree with what they are derived from, and whatever waits must have something that ends the wait.
// Retries and timeouts often hide such a bug from clients. A call does not change what the broker does.
func Inconsistency(b *Broker, except func(partition string) view.Exceptions) string {
	if b.node == nil || b.stopped || b.lifecycle.state == ShuttingDown {
		return ""
	}
	if why := cmp.Or(control.Inconsistency(b.node), b.inconsistentImage()); why != "" {
		return "metadata: " + why
	}
	for _, p := range b.parts.list {
		if why := b.inconsistentPartition(p, except); why != "" {
			return p.dir + ": " + why
		}
	}
	return cmp.Or(b.inconsistentCounts(), b.inconsistentConnections(), b.sessions.Inconsistency(), b.inconsistentFetches())
}

func (b *Broker) inconsistentImage() string {
	in := b.inspection
	if b.inspection = (inspection{listens: true}); !in.listens {
		b.node.OnImage(func(old, new *image.Image, delta image.Delta) {
			if old.Hash() != new.Hash() || !delta.Empty() {
				b.inspection = inspection{true, old, new, delta}
			}
		})
	}
	if in.old == nil || in.new.Hash()%4 != 0 { // a sample, because this costs more than all other checks
		return ""
	}
	return image.Inconsistency(in.old, in.new, in.delta)
}

func (b *Broker) inconsistentPartition(p *hosted, except func(string) view.Exceptions) string {
	switch {
	case p.phase == deleting || b.parts.get(p.tp.ID, p.tp.Partition) != p:
		return "the replica differs from its index"
	case p.phase != online && (p.fetcher != nil || p.shard != nil):
		return "a replica that is not online has a fetcher or a coordinator"
	case p.phase == failed && p.part != nil && !p.part.Gone():
		return "a failed replica still serves"
	case p.phase != online:
		return ""
	case b.volumes[p.vol].offline:
		return "the replica is online in an offline directory"
	}
	switch reg := b.image.TopicByID(p.tp.ID).Partition(p.tp.Partition); {
	case reg == nil || reg.PartitionEpoch != p.reg.PartitionEpoch || !slices.Contains(reg.Replicas, b.cfg.NodeID):
		return "the registration of the replica is not that of the metadata"
	case p.fetcher != nil && (p.fetcher.leader != reg.Leader || p.part.Role() != replica.RoleFollower):
		return "the replica fetches from a broker that is not its leader"
	case p.fetcher == nil && reg.Leader >= 0 && reg.Leader != b.cfg.NodeID && !p.corruption.found && !b.stopping:
		return "a follower does not fetch from its leader"
	case p.shard != nil && reg.Leader != b.cfg.NodeID:
		return "a follower has a coordinator"
	}
	why := cmp.Or(plog.Inconsistency(p.log), p.part.Inconsistency())
	if why == "" && p.shard != nil {
		return p.shard.Inconsistency(except(p.dir))
	}
	return why
}

func (b *Broker) inconsistentCounts() string {
	count := func(is func(*hosted) bool) int { return xslices.Count(b.parts.list, is) }
	for _, f := range b.fetchers {
		if f.parts != count(func(p *hosted) bool { return p.fetcher == f }) {
			return "the partitions of a fetcher are miscounted"
		}
		if why := f.fetcher.Inconsistency(f.parts); why != "" {
			return why
		}
	}
	switch {
	case len(b.parts.list) != len(b.parts.byKey):
		return "a removed replica is still in the index"
	case b.opening < count(func(p *hosted) bool { return p.phase == opening }), b.openingNow < 0, b.opening == 0 && b.openingNow+len(b.openQueue) > 0:
		return "the logs that are being opened are miscounted"
	}
	return ""
}

func (b *Broker) inconsistentConnections() string {
	byListener, byHost := 0, 0
	for i := range b.acceptors {
		byListener += int(b.acceptors[i].open)
	}
	for _, n := range b.connsOf { // unordered: it only adds them up
		byHost += n
	}
	if n := b.metrics.Connections; byListener != n || byHost != n || b.idle.order.Len() > n {
		return "the connections are miscounted"
	}
	return ""
}

func (b *Broker) inconsistentFetches() string {
	waiting := 0
	for e := b.ruleChanges.fetches.Front(); e != nil; e = e.Next() {
		f := e.Value.(*delayedFetch)
		if f.r != nil {
			waiting++
		}
		if why := f.inconsistency(); why != "" {
			return why
		}
	}
	if waiting != int(b.metrics.DelayedFetches) {
		return "the waiting fetches are miscounted"
	}
	return ""
}

func (f *delayedFetch) inconsistency() string {
	idle := 0
	for _, s := range f.idle.all {
		if s.idle {
			idle++
		}
	}
	switch {
	case f.conn.closed || f.r == nil && (f.watching || f.timer.Armed()):
		return "a fetch has outlived its response or its connection"
	case idle != f.idle.idle:
		return "the idle partitions of a fetch session are miscounted"
	case f.r == nil || f.loading > 0 || f.b.disturbances != nil:
	case !f.timer.Armed() || !f.watching:
		return "a fetch waits without a timeout, or for no partition"
	case slices.ContainsFunc(f.slots, func(s *fetchSlot) bool { return s.part.Missed(&s.watch, &s.args, &s.res) }):
		return "a fetch was not woken by the change that it waits for"
	}
	return ""
}
