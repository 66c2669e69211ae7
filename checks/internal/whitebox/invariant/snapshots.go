package invariant

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// checkProducerSnapshots checks W27 for the newest producer snapshot of each replica. W16 checks only the snapshots
// that a broker loads.
func (c *Checker) checkProducerSnapshots() {
	if c.disk == nil || c.muted {
		return
	}
	for _, p := range c.parts {
		for n := range p.reps {
			r := &p.reps[n]
			if p.cleaned != nil || !r.open || r.partial || r.damaged() || len(r.log) == 0 || !p.reg.known || !has(p.reg.replicas, c.id(n)) {
				continue
			}
			var newest checks.FileRef
			end := int64(0)
			for _, f := range c.disk.FilesIn(c.id(n), p.name) {
				if at, ok := bytes.ProducerSnapshotAt(f.Path); ok && at > end && at <= r.end && (r.volume == 0 || f.Volume+1 == r.volume) {
					newest, end = f, at
				}
			}
			if end <= r.log[0].Base {
				continue
			}
			c.checkSnapshotFile(n, p, end, newest.Path, c.disk.Read(c.id(n), newest))
		}
	}
}

// checkSnapshotFile checks a producer snapshot. It may be unreadable only if a fault may have damaged it, or if the
// broker has created it and not written it yet.
func (c *Checker) checkSnapshotFile(n int, p *partition, end int64, path string, data []byte) {
	if list, ok := bytes.DecodeProducerSnapshot(data); ok {
		c.checkProducerSnapshot(n, p, end, list)
	} else if node := &c.nodes[n]; len(data) > 0 && !node.diskFailed && !node.damaged[path] {
		c.r.w27.Evaluated++
		c.failAs(subject{node: node.id}, c.r.w27, p.where(end), "the producer snapshot of n%d for %s at offset %d has a wrong version, checksum or length, but no fault has damaged it", node.id, p.name, end)
	}
}

// noteDamagedSnapshots notes which snapshots of a node a fault may have damaged.
func (n *node) noteDamagedSnapshots(e *checks.FaultEvent) {
	n.diskFailed = n.diskFailed || e.Kind == checks.DiskFail
	n.metadataDamaged = n.metadataDamaged || e.Kind == checks.Corrupt && hitsMetadata(e)
	for i := range e.Lost {
		if _, ok := bytes.ProducerSnapshotAt(e.Lost[i].Path); ok && !e.Lost[i].Gone {
			if n.damaged == nil {
				n.damaged = map[string]bool{}
			}
			n.damaged[e.Lost[i].Path] = true
		}
	}
}

// checkProducerSnapshot compares a snapshot with the batches of a replica below its offset.
func (c *Checker) checkProducerSnapshot(n int, p *partition, end int64, list []bytes.SnapshotProducer) {
	m := producerState{byID: map[int64]*producer{}}
	for _, b := range p.reps[n].log {
		if b.Last >= end {
			break
		}
		o := p.origin(b)
		if o == nil || !o.known {
			return
		}
		m.note(b, &o.producer, o.content)
	}
	c.r.w27.Evaluated++
	for _, id := range slices.Sorted(maps.Keys(m.byID)) {
		want := m.byID[id]
		last := view.ProducerSpan{LastSeq: -1, Base: -1, Last: -1}
		if want.n > 0 {
			last = want.spans[want.n-1]
		}
		why := ""
		switch i := slices.IndexFunc(list, func(s bytes.SnapshotProducer) bool { return s.ID == id }); {
		case p.expired[id]:
		case i < 0:
			why = "no state"
		case list[i].Epoch != want.epoch || list[i].LastSeq != last.LastSeq || list[i].Base != last.Base || list[i].Last != last.Last:
			why = fmt.Sprintf("producer epoch %d and the last sequence number %d at offset %d", list[i].Epoch, list[i].LastSeq, list[i].Last)
		case !m.unknownMarker && (list[i].TxnFirst != want.txnFirst || list[i].CoordinatorEpoch != want.coordinator):
			why = inTxn(list[i].TxnFirst, list[i].CoordinatorEpoch)
		}
		if why != "" {
			c.failAs(subject{node: c.id(n)}, c.r.w27, p.where(end), "the producer snapshot of n%d for %s at offset %d has %s for producer id %d, but its log has %s, %s",
				c.id(n), p.name, end, why, id, spans(want.epoch, want.batches()), inTxn(want.txnFirst, want.coordinator))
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
	var why string
	switch {
	case end > c.meta.trueHW:
		why = fmt.Sprintf("only the records below offset %d are committed", c.meta.trueHW)
	case i < c.meta.committed.Len() && c.meta.committed.At(i).Base < end && c.meta.committed.At(i).LeaderEpoch != epoch:
		why = fmt.Sprintf("its last record is of epoch %d", c.meta.committed.At(i).LeaderEpoch)
	default:
		why = cmp.Or(c.partitionsDiffer(&s, end), c.brokersDiffer(&s, end), c.configsDiffer(&s, end))
	}
	if why != "" {
		c.r.w27.Fail(-1, c.now, nil, "n%d stored the metadata snapshot %s, but %s", f.Node, f.Path, why)
	}
}

func (c *Checker) partitionsDiffer(s *metadataSnapshot, end int64) string {
	for _, p := range c.parts {
		got, there := s.partitions[p.key]
		switch want := &p.reg; {
		case want.offset >= end || !want.known && !want.removed:
		case want.removed && there:
			return fmt.Sprintf("it has %s, which was deleted at offset %d", p.name, want.offset)
		case want.removed:
		case !there:
			return "it does not have " + p.name
		case got.Leader != want.leader || got.LeaderEpoch != want.leaderEpoch || got.PartitionEpoch != want.partitionEpoch ||
			!slices.Equal(got.Replicas, want.replicas) || !slices.Equal(got.ISR, want.isr) || !slices.Equal(got.ELR, want.elr):
			const format = "leader %d, leader epoch %d, partition epoch %d, replicas %v, ISR %v and ELR %v"
			return fmt.Sprintf("it has %s with "+format+", and the log has "+format, p.name, got.Leader, got.LeaderEpoch, got.PartitionEpoch, got.Replicas, got.ISR, got.ELR,
				want.leader, want.leaderEpoch, want.partitionEpoch, want.replicas, want.isr, want.elr)
		}
	}
	return ""
}

func (c *Checker) brokersDiffer(s *metadataSnapshot, end int64) string {
	for i := range c.nodes {
		want := &c.nodes[i]
		got, there := s.brokers[want.id]
		if want.regOffset >= 0 && want.regOffset < end && (there != want.registered || there && (got.Epoch != want.epoch || got.Fenced != want.fenced || got.Stopping != want.stopping)) {
			return fmt.Sprintf("its registration of n%d differs from that at offset %d of the log", want.id, want.regOffset)
		}
	}
	return ""
}

func (c *Checker) configsDiffer(s *metadataSnapshot, end int64) (why string) {
	for k, versions := range c.configs { // unordered: the least text is returned
		want := versions[len(versions)-1]
		if got, there := s.configs[k]; want.offset < end && (there == want.removed || there && got != want.value) {
			if text := fmt.Sprintf("its config %s of %q differs from that at offset %d of the log", k.name, k.resource, want.offset); why == "" || text < why {
				why = text
			}
		}
	}
	return why
}
