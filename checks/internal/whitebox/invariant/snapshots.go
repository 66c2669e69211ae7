package invariant

import (
	"cmp"
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// onProducerSnapshot checks W27 for a producer snapshot that a broker has written. A truncation or a torn file can make
// any of them the one that recovery loads.
func (c *Checker) onProducerSnapshot(n int, f *StoredFile, end int64) {
	p := c.owner(n, f)
	if p == nil {
		return
	}
	c.r.w27.Evaluated++
	list, ok := bytes.DecodeProducerSnapshot(f.Data)
	if !ok {
		c.r.w27.Fail(-1, c.now, p.where(end), "the producer snapshot of n%d for %s at offset %d has a wrong version, checksum or length", f.Node, p.name, end)
		return
	}
	if i := slices.IndexFunc(list, func(s bytes.SnapshotProducer) bool { return max(s.Last, s.TxnFirst) >= end }); i >= 0 {
		c.r.w27.Fail(-1, c.now, p.where(end), "the producer snapshot of n%d for %s at offset %d has a later batch of %v", f.Node, p.name, end, checks.ProducerID(list[i].ID))
		return
	}
	r := p.rep(n)
	if m := p.stateBelow(r, end); m != nil {
		c.checkProducerSnapshot(n, p, end, list, m)
		if r.indexed.To == end {
			c.checkTxnIndex(p, f, r.indexed, m)
		}
	}
}

// replayed is the producer state after the first batches of a reference log. Each snapshot continues it.
type replayed struct {
	producerState
	batches     int
	first, last view.Batch
}

// stateBelow returns the producer state of a replica's batches below an offset, or nil if it is unknown.
func (p *partition) stateBelow(r *replica, end int64) *producerState {
	log := r.log[:at(r.log, end)]
	if p.cleaned != nil || r.partial || len(log) == 0 || end > r.end {
		return nil
	}
	s := r.snapshotted
	if s == nil || s.batches > len(log) || s.first != log[0] || s.last != log[s.batches-1] {
		s = &replayed{producerState: producerState{byID: map[int64]*producer{}, complete: log[0].Base == 0}, first: log[0]}
	}
	r.snapshotted = nil
	for _, b := range log[s.batches:] {
		o := p.origin(b)
		if o == nil || !o.known {
			return nil
		}
		s.note(b, &o.producer, o.content)
	}
	s.batches, s.last, r.snapshotted = len(log), log[len(log)-1], s
	return &s.producerState
}

// checkLeftSnapshots checks W27 for the first append after a truncation or a recovery. A producer snapshot above it describes
// removed records, and recovery would load it when the log has reached its offset again.
func (c *Checker) checkLeftSnapshots(n int, p *partition, r *replica, base int64) {
	c.r.w27.Evaluated++
	for _, f := range c.disk.FilesIn(c.id(n), p.name) {
		if end, ok := bytes.ProducerSnapshotAt(f.Path); ok && end > base && f.Volume+1 == r.volume {
			c.r.w27.Fail(-1, c.now, p.where(base), "n%d appended to %s at offset %d, but it still has the producer snapshot of removed records at offset %d", c.id(n), p.name, base, end)
			return
		}
	}
}

// noteDiskFault notes which files of a node a fault may have damaged.
func (n *node) noteDiskFault(e *checks.FaultEvent) {
	n.diskFailed = n.diskFailed || e.Kind == checks.DiskFail
	n.metadataDamaged = n.metadataDamaged || e.Kind == checks.Corrupt && hitsMetadata(e)
}

// checkProducerSnapshot compares a snapshot with m, the state of a replica's batches below its offset.
func (c *Checker) checkProducerSnapshot(n int, p *partition, end int64, list []bytes.SnapshotProducer, m *producerState) {
	for _, id := range slices.Sorted(maps.Keys(m.byID)) {
		want := m.byID[id]
		last := view.ProducerSpan{LastSeq: -1, Base: -1, Last: -1}
		if want.n > 0 {
			last = want.spans[want.n-1]
		}
		var why *checks.Sentence
		switch i := slices.IndexFunc(list, func(s bytes.SnapshotProducer) bool { return s.ID == id }); {
		case p.expired[id]:
		case i < 0:
			why = checks.Say("no state")
		case list[i].Epoch != want.epoch || list[i].LastSeq != last.LastSeq || list[i].Base != last.Base || list[i].Last != last.Last:
			why = checks.Say("producer epoch %d and the last sequence number %d at offset %d", list[i].Epoch, list[i].LastSeq, list[i].Last)
		case !m.unknownMarker && (list[i].TxnFirst != want.txnFirst || list[i].CoordinatorEpoch != want.coordinator):
			why = inTxn(list[i].TxnFirst, list[i].CoordinatorEpoch)
		}
		if why != nil {
			c.r.w27.Fail(-1, c.now, p.where(end), "the producer snapshot of n%d for %s at offset %d has %s for %v, but its log has %s, %s",
				c.id(n), p.name, end, why, checks.ProducerID(id), spans(want.epoch, want.batches()), inTxn(want.txnFirst, want.coordinator))
			return
		}
	}
}

// metadataSnapshot is the content of a metadata snapshot, as far as the checker follows the metadata.
type metadataSnapshot struct {
	partitions map[partKey]bytes.Partition
	brokers    map[int32]bytes.RegisterBroker
	configs    map[configKey]string
}

// Resource types of config records (ConfigResource.Type).
const topicResource, brokerResource = 2, 4

func decodeMetadataSnapshot(f *StoredFile) (s metadataSnapshot, err error) {
	s = metadataSnapshot{map[partKey]bytes.Partition{}, map[int32]bytes.RegisterBroker{}, map[configKey]string{}}
	log := bytes.DecodeLog([]bytes.Segment{{Path: f.Path, Data: f.Data}})
	err = log.Tail
	for i := range log.Batches {
		if log.Batches[i].Control() {
			continue
		}
		bad := log.Batches[i].Each(func(r bytes.Record) {
			rec, bad := bytes.DecodeMetadata(r.Value)
			err = cmp.Or(err, bad)
			switch x := rec.(type) {
			case bytes.Partition:
				s.partitions[partKey{x.Topic, x.ID}] = x
			case bytes.RegisterBroker:
				s.brokers[x.ID] = x
			case bytes.Setting:
				if x.Type == topicResource || x.Type == brokerResource {
					s.configs[configKey{x.Type == topicResource, x.Name, x.Key}] = x.Value
				}
			}
		})
		err = cmp.Or(err, bad)
	}
	return s, err
}

// onMetadataSnapshot checks W27 for a metadata snapshot. The snapshot must equal the result of the committed records below
// its end offset. The checker has only the latest state, so it skips entries that have changed since.
func (c *Checker) onMetadataSnapshot(f *StoredFile) {
	end, epoch, ok := bytes.MetadataSnapshotID(f.Path)
	if !ok || end == 0 {
		return
	}
	s, err := decodeMetadataSnapshot(f)
	first := !c.snapshots[end]
	c.snapshots[end] = true
	c.r.w27.Evaluated++
	if err != nil {
		// A later snapshot with this offset may have been fetched, and corrupted in transit. The node notices that when it loads the file.
		if node := &c.nodes[c.node(f.Node)]; first && !node.diskFailed && !node.metadataDamaged {
			c.r.w27.Fail(-1, c.now, nil, "n%d stored the metadata snapshot %s, but it cannot be decoded: %v", f.Node, f.Path, err)
		}
		return
	}
	i := c.meta.committedAt(end - 1)
	var why *checks.Sentence
	switch {
	case end > c.meta.trueHW:
		why = checks.Say("only the records below offset %d are committed", c.meta.trueHW)
	case i < c.meta.committed.Len() && c.meta.committed.At(i).Base < end && c.meta.committed.At(i).LeaderEpoch != epoch:
		why = checks.Say("its last record is of epoch %d", c.meta.committed.At(i).LeaderEpoch)
	default:
		why = cmp.Or(c.partitionsDiffer(&s, end), c.brokersDiffer(&s, end), c.configsDiffer(&s, end))
	}
	if why != nil {
		c.r.w27.Fail(-1, c.now, nil, "n%d stored the metadata snapshot %s, but %s", f.Node, f.Path, why)
	}
}

func (c *Checker) partitionsDiffer(s *metadataSnapshot, end int64) *checks.Sentence {
	for _, p := range c.parts {
		got, there := s.partitions[p.key]
		switch want := &p.reg; {
		case want.offset >= end || !want.known && !want.removed:
		case want.removed && there:
			return checks.Say("it has %s, which was deleted at offset %d", p.name, want.offset)
		case want.removed:
		case !there:
			return checks.Say("it does not have %s", p.name)
		case got.Leader != want.leader || got.LeaderEpoch != want.leaderEpoch || got.PartitionEpoch != want.partitionEpoch ||
			!slices.Equal(got.Replicas, want.replicas) || !slices.Equal(got.ISR, want.isr) || !slices.Equal(got.ELR, want.elr):
			const format = "leader %d, leader epoch %d, partition epoch %d, replicas %v, ISR %v and ELR %v"
			return checks.Say("it has %s with "+format+", and the log has "+format, p.name, got.Leader, got.LeaderEpoch, got.PartitionEpoch, got.Replicas, got.ISR, got.ELR,
				want.leader, want.leaderEpoch, want.partitionEpoch, want.replicas, want.isr, want.elr)
		}
	}
	return nil
}

func (c *Checker) brokersDiffer(s *metadataSnapshot, end int64) *checks.Sentence {
	for i := range c.nodes {
		want := &c.nodes[i]
		got, there := s.brokers[want.id]
		if want.regOffset >= 0 && want.regOffset < end && (there != want.registered || there && (got.Epoch != want.epoch || got.Fenced != want.fenced || got.Stopping != want.stopping)) {
			return checks.Say("its registration of n%d differs from that at offset %d of the log", want.id, want.regOffset)
		}
	}
	return nil
}

func (c *Checker) configsDiffer(s *metadataSnapshot, end int64) (why *checks.Sentence) {
	for k, versions := range c.configs { // unordered: the least text is returned
		want := versions[len(versions)-1]
		if got, there := s.configs[k]; want.offset < end && (there == want.removed || there && got != want.value) {
			if text := checks.Say("its config %s of %q differs from that at offset %d of the log", k.name, k.resource, want.offset); why == nil || text.String() < why.String() {
				why = text
			}
		}
	}
	return why
}
