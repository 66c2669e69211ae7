package allowedloss

import (
	"fmt"
	"math"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/internal/whitebox/eligible"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
)

// Elections decides the losses of an engine that reports no facts of its own. As W2 does for Trial's engine, it decides
// when a broker takes over as leader. It needs only what the network and the disks show: the metadata, the high
// watermarks in responses, and the leader epochs of batches.
type Elections struct {
	cfg       checks.Config
	disk      checks.Disk // nil if the logs cannot be read
	metadata  Metadata
	eligible  eligible.Tracker
	parts     []*followed // in the order of metadata.Partitions
	losses    []checks.Loss
	restored  []checks.EraEnd
	unmarked  []checks.Weakness
	disturbed int64 // the history event of the first fault; -1 before it
}

// followed is a partition.
type followed struct {
	lineage   []view.EpochStart // of the log of the latest leader
	committed int64             // the highest high watermark of this era
	led       int32             // the latest epoch in which a broker has taken over
	outsider  int32             // the latest epoch with a leader from outside ISR and ELR
	eligible  int32             // the latest epoch with a leader from the ELR
	// crashes has the latest crash of each replica that has not caught up since. A kill does not hide a loss before it.
	crashes   map[int32]checks.FaultEvent
	written   written
	misplaced map[int32]weakness.Kind // see eligible.Misplaced
}

// NewElections returns the decision for a run. Without a disk, a leader that may have lost data may lack any record.
func NewElections(cfg checks.Config, d checks.Disk) *Elections {
	return &Elections{cfg: cfg, disk: d, metadata: Metadata{index: map[checks.Part]int{}}, disturbed: -1}
}

// Losses returns the allowed losses so far. The caller must not change them.
func (e *Elections) Losses() []checks.Loss { return e.losses }

// Metadata returns the history of all partitions.
func (e *Elections) Metadata() *Metadata { return &e.metadata }

// OnFault handles one event of the fault log.
func (e *Elections) OnFault(f *checks.FaultEvent) {
	if e.disturbed < 0 && f.Disturbs() {
		e.disturbed = f.Seq
	}
	e.eligible.OnFault(f)
	if !f.Kind.Crash() {
		return
	}
	for i, p := range e.parts {
		was := p.crashes[f.Node].Kind
		if slices.Contains(e.metadata.Partitions[i].Last().Replicas, f.Node) && (was == 0 || was == checks.Kill || f.Kind == checks.Wipe) {
			p.crashes[f.Node] = checks.FaultEvent{At: f.At, Seq: f.Seq, Kind: f.Kind}
		}
	}
}

// OnFact handles what the run has seen of a node.
func (e *Elections) OnFact(at clock.Instant, node int32, fact engine.Fact) {
	switch f := fact.(type) {
	case view.PartitionRegistered:
		e.metadata.nowMs = e.cfg.EpochMs + at.Sub(0).Ms()
		e.changed(at, &f)
	case view.BrokerRegistered:
		e.eligible.OnBroker(&f)
	case view.BecameLeader:
		if m, p := e.find(f.TP); p != nil && f.LeaderEpoch >= p.led {
			e.elected(at, node, m, p, &f)
		}
	case view.HWMoved:
		if _, p := e.find(f.TP); p != nil && f.Leader && f.LeaderEpoch >= p.led {
			p.committed = max(p.committed, f.To)
		}
	case view.LogStartMoved:
		if _, p := e.find(f.TP); p != nil {
			p.written.deletedBelow = max(p.written.deletedBelow, min(f.To, p.committed))
		}
	case view.Appended:
		if _, p := e.find(f.TP); p != nil && f.Control && f.AsLeader && f.LeaderEpoch >= p.led && e.cfg.Topic(f.Topic).Compacted {
			p.written.markers = append(p.written.markers, marker{f.Base, f.Producer.ID})
		}
	}
}

func keyOf(tp view.TP) checks.Part {
	return checks.Part{Topic: history.TopicID(tp.ID), Partition: tp.Partition}
}

func (e *Elections) find(tp view.TP) (*Partition, *followed) {
	if i, known := e.metadata.index[keyOf(tp)]; known {
		return &e.metadata.Partitions[i], e.parts[i]
	}
	return nil, nil
}

func (e *Elections) changed(at clock.Instant, f *view.PartitionRegistered) {
	topic := Topic{Name: f.Topic, ID: history.TopicID(f.ID)}
	xslices.FindOrAdd(&e.metadata.Topics, topic, func(t *Topic) bool { return t.ID == topic.ID }).Removed = f.Removed
	if f.Removed {
		return
	}
	if t := e.cfg.Topic(f.Topic); e.cfg.ELR {
		e.eligible.OnPartition(at, f, int(t.Needed()), t.MinISRChanges)
	}
	e.metadata.created(f.Offset, &bytes.Partition{
		Topic: f.ID, ID: f.Partition, Replicas: f.Replicas, ISR: f.ISR, ELR: f.ELR, Leader: f.Leader, LeaderEpoch: f.LeaderEpoch, PartitionEpoch: f.PartitionEpoch,
	})
	if len(e.parts) < len(e.metadata.Partitions) {
		e.parts = append(e.parts, &followed{led: -1, outsider: -1, eligible: -1, crashes: map[int32]checks.FaultEvent{}, misplaced: map[int32]weakness.Kind{}})
		return
	}
	m, p := e.find(f.TP)
	was := &m.Changes[len(m.Changes)-2]
	m.Last().Elected = f.LeaderEpoch != was.LeaderEpoch
	for _, id := range slices.Concat(f.Replicas, f.ELR, was.ELR) {
		p.misplaced[id] = eligible.Misplaced(p.misplaced[id], id, eligible.State{Replicas: was.Replicas, ISR: was.ISR}, f)
	}
	for _, id := range f.ISR {
		switch {
		case slices.Contains(was.ISR, id):
		case id != f.Leader || len(f.ISR) > 1:
			delete(p.crashes, id)
		case slices.Contains(was.ELR, id):
			p.eligible = f.LeaderEpoch
		default:
			p.outsider = f.LeaderEpoch
		}
	}
}

func (e *Elections) elected(at clock.Instant, node int32, m *Partition, p *followed, f *view.BecameLeader) {
	lineage, end := e.read(node, m.Name(), f.LeaderEpoch)
	l := checks.Loss{
		EraEnd: checks.EraEnd{Part: m.Key, Epoch: f.LeaderEpoch, Offset: divergence(p.lineage, lineage, end), FromSeq: e.disturbed},
		Name:   m.Name(), At: at, Leader: node, Committed: p.committed,
	}
	if f.LeaderEpoch == p.led { // a leader with ZooKeeper can continue in its epoch after a restart
		_, l.Offset = e.read(node, m.Name(), math.MaxInt32)
	}
	lost := e.disturbed >= 0 && e.explain(&l, m, p, f.ISR)
	e.inspect(node, m, &p.written, f.LeaderEpoch, end, lost)
	if lost {
		for _, id := range slices.Sorted(slices.Values(m.Last().Replicas)) {
			theirs, end := e.read(id, m.Name(), f.LeaderEpoch)
			c := checks.Copy{Node: id, End: min(divergence(p.lineage, theirs, end), p.committed), Left: e.eligible.Left(f.ID, f.Partition, id)}
			if by := p.crashes[id].Kind; by != 0 && by != checks.Kill && c.End < p.committed {
				c.Lost, c.By = checks.Range{From: c.End, To: p.committed}, by
			}
			l.Copies = append(l.Copies, c)
		}
		if f.LeaderEpoch == p.led {
			l.Epoch, l.SameEpoch = f.LeaderEpoch+1, true
		}
		e.losses, p.committed = append(e.losses, l), min(p.committed, l.Offset)
	}
	delete(p.crashes, node)
	delete(p.misplaced, node)
	p.led, p.lineage = f.LeaderEpoch, append(lineage, view.EpochStart{Epoch: f.LeaderEpoch, Start: end})
}

// explain names the case in which the new leader may lack committed records. It returns false if there is none.
func (e *Elections) explain(l *checks.Loss, m *Partition, p *followed, isr []int32) bool {
	topic, crash := e.cfg.Topic(m.TopicName), p.crashes[l.Leader]
	dropped, refusal := e.eligible.Dropped(view.TopicID(m.Key.Topic), m.Key.Partition)
	survived := func(id int32) bool { return p.crashes[id].Kind == 0 }
	switch {
	case topic.Lossless:
		return false
	case p.outsider > p.led && topic.Unclean:
		l.ByUncleanElection()
		return true
	case l.Offset >= p.committed:
		return false
	case p.misplaced[l.Leader] == weakness.RemovedELRMember, p.misplaced[l.Leader] != "" && topic.Unclean:
		l.ByMisplaced(p.misplaced[l.Leader])
		return true
	case p.eligible > p.led && topic.MinISRChanges:
		l.ByRaisedMinISR()
		return true
	case crash.Kind == 0, crash.Kind == checks.Kill, crash.Kind == checks.PowerFail && topic.FlushEach, slices.ContainsFunc(isr, survived):
		return false
	case e.cfg.ELR && !topic.MinISRChanges && (refusal != "" || len(xslices.Union(dropped, isr)) < int(topic.Needed())):
		return false
	}
	hasMore := func(id int32) bool {
		_, end := e.read(id, m.Name(), l.Epoch)
		return end > l.Offset
	}
	replicas := m.Last().Replicas
	how := checks.LeaderLoss{By: crash.Kind, ELR: e.cfg.ELR, MinISR: int(topic.Needed()), Replicas: len(replicas), Survived: slices.ContainsFunc(replicas, hasMore)}
	l.Case, l.Settings = how.Case(), how.Settings()
	l.FromSeq, l.Ranges = crash.Seq, []checks.Range{{From: l.Offset, To: math.MaxInt64}}
	if e.disk != nil {
		l.Ranges[0].To = p.committed
	}
	l.Cause = fmt.Sprintf("n%d lost data at %v (%v) and became leader in leader epoch %d, when no other in-sync replica was left", l.Leader, crash.At, crash.Kind, l.Epoch)
	return true
}

// read returns the start offset of each leader epoch in a node's log, and the end offset. It stops at the first batch
// whose epoch is at least below.
func (e *Elections) read(node int32, dir string, below int32) (lineage []view.EpochStart, end int64) {
	if e.disk == nil {
		return nil, 0
	}
	segments := bytes.Segments(e.disk, node, dir)
	log := bytes.DecodeLog(segments)
	for i := range log.Batches {
		b := &log.Batches[i]
		if b.LeaderEpoch >= below {
			return lineage, b.Base
		}
		if i == 0 || b.LeaderEpoch != log.Batches[i-1].LeaderEpoch {
			lineage = append(lineage, view.EpochStart{Epoch: b.LeaderEpoch, Start: b.Base})
		}
	}
	if len(segments) > 0 {
		end = log.End(segments[0].Base)
	}
	if !e.cfg.Topic(topicOf(dir)).Compacted { // a power failure can leave a gap before a later segment
		end = min(end, max(bytes.ReadableEnd(segments), 0))
	}
	return lineage, end
}

func topicOf(dir string) string {
	topic, _, _ := bytes.SplitDir(dir)
	return topic
}

// divergence returns the first offset at which a log differs from the reference, or its end. Two logs are equal as far as
// both have the latest epoch that they share (KIP-279).
func divergence(reference, log []view.EpochStart, end int64) int64 {
	for _, own := range slices.Backward(log) {
		if len(reference) == 0 || own.Epoch < reference[0].Epoch { // the leader has deleted that part
			break
		}
		if i := slices.IndexFunc(reference, func(r view.EpochStart) bool { return r.Epoch == own.Epoch }); i >= 0 {
			if i+1 < len(reference) {
				return min(end, reference[i+1].Start)
			}
			return end
		}
		end = own.Start
	}
	if len(reference) > 0 && len(log) > 0 {
		return min(end, reference[0].Start)
	}
	return end
}
