package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// A broker that restarts within its session leads in its old leader epoch until the controller fences it. Only its coordinators
// write then, and no client or follower can reach it. It may have forgotten records, or an AlterPartition request that the controller
// still accepts, because the old broker epoch is valid (Partition.makeLeader).
//
// The log of such a leader is a fork: what it appends, or puts below its high watermark, is committed only if it is elected again.
// A batch with the leader epoch and offset of a lost one is that batch's twin. No leader can tell twins apart, so the replicas stay
// different. The rules about a replica are waived at the offsets of twins, and up to the end of its own fork, until it truncates the
// fork or the fork is committed.

func (r *replica) leadsUnregistered() bool { return r.leading && r.unregistered == r.epoch+1 }

// leadsFork reports whether a replica is an unregistered leader that has lost records, or forgotten an ISR expansion.
func (r *replica) leadsFork() bool { return r.leadsUnregistered() && r.forgot }

func (r *replica) hasFork() bool { return r.fork.From < r.fork.To }

func (r *replica) extendFork(from, to int64) {
	if r.hasFork() {
		from, to = min(from, r.fork.From), max(to, r.fork.To)
	}
	r.fork = checks.Range{From: from, To: to}
}

// beginsFork reports whether a new leader is unregistered, and has forgotten committed records or an expansion of its ISR.
func (c *Checker) beginsFork(p *partition, r *replica, f *view.BecameLeader) bool {
	if !r.leadsUnregistered() {
		return false
	}
	mayExpand := len(p.proposed.Added) > 0 && p.proposed.LeaderEpoch == f.LeaderEpoch && p.proposed.PartitionEpoch >= f.PartitionEpoch
	r.forgot = r.match < p.trueHW || len(f.ISR) == 1 && mayExpand
	r.wrongEpochs = r.wrongEpochs || p.beginsEarly(f.LeaderEpoch, r.end)
	return r.forgot && c.f.Excuse(weakness.UnregisteredLeader, "W2")
}

// explainByFork is checks.Findings.Explain. It covers the replica of the node whose fact is being checked.
func (c *Checker) explainByFork(v checks.Violation) weakness.Kind {
	const k = weakness.UnregisteredLeader
	n := slices.IndexFunc(c.nodes, func(o node) bool { return o.id == c.subject.node })
	for _, p := range c.byName[v.Partition] {
		if n < 0 || n >= len(p.reps) || !k.ExcusesIn(weakness.Replica, v.Rule) {
			continue
		}
		atTwin := slices.ContainsFunc(p.twins, func(t *knownBatch) bool { return t.Base <= v.Offset && v.Offset <= t.Last })
		if r := &p.reps[n]; atTwin || r.hasFork() && v.Offset <= r.fork.To || r.wrongEpochs && v.Rule == "W19" {
			return k
		}
	}
	return ""
}

// beginsEarly reports whether a leader begins its epoch below records of an earlier one. The first of those that it fetches later
// replaces the true start of their epoch in its leader epoch cache (LeaderEpochFileCache.maybeTruncateNonMonotonicEntries).
func (l *logModel) beginsEarly(epoch int32, start int64) bool {
	for i := range l.epochs {
		if e := &l.epochs[i]; e.epoch != epoch && e.batches.Len() > 0 && e.batches.At(e.batches.Len()-1).Last >= start {
			return true
		}
	}
	return false
}

// onUnregisteredAppend notes a batch that takes the place of records which the leader has forgotten.
func (c *Checker) onUnregisteredAppend(n int, p *partition, b view.Batch) {
	r, known := p.rep(n), &p.epochLog(b.LeaderEpoch).batches
	if known.Len() > 0 && known.At(known.Len()-1).Last >= b.Base {
		p.twins, r.forgot = append(p.twins, &knownBatch{Batch: b}), true
	}
	if r.forgot || r.match < p.trueHW {
		r.extendFork(b.Base, b.Last+1)
		c.note(n, p, checks.Weakness{Kind: weakness.UnregisteredLeader, Ranges: []checks.Range{{From: b.Base, To: b.Last + 1}}})
	}
}

// noteUnreported finds the batches that an unregistered leader had written, but not reported, when its process ended.
func (c *Checker) noteUnreported(n int, p *partition) {
	r := p.rep(n)
	if r.unregistered == 0 || c.disk == nil {
		return
	}
	for _, b := range bytes.DecodeLog(c.segments(n, p)).Batches {
		v := seen(&b)
		if o := p.origin(v); v.Base >= r.end && v.LeaderEpoch+1 == r.unregistered && (o == nil || o.Batch != v) {
			if c.onUnregisteredAppend(n, p, v); p.twin(v) != nil {
				p.note(p.twin(v), &b, c.wallMs())
			}
		}
	}
}

// compactedFrom returns the batch that compaction may have turned into one of a node. Only a twin's holders have its remains.
func (l *logModel) compactedFrom(n int, b view.Batch) *knownBatch {
	o := l.origin(b)
	if len(l.twins) == 0 || o != nil && o.Batch == b {
		return o
	}
	for i := range l.reps {
		own, _ := batchAt(l.reps[i].log, b.Base)
		if t := l.twin(own); t != nil && own.Base == b.Base && own.LeaderEpoch == b.LeaderEpoch && (i == n || l.reps[i].leading && b.Base >= l.rep(n).end) {
			return t
		}
	}
	return o
}

func (l *logModel) twin(b view.Batch) *knownBatch {
	if i := slices.IndexFunc(l.twins, func(o *knownBatch) bool { return o.Batch == b }); i >= 0 {
		return l.twins[i]
	}
	return nil
}

// passesTwins reports whether a batch of a replica differs from the committed one only as a twin. It then joins the replica's fork.
func (l *logModel) passesTwins(r *replica, own, committed view.Batch) bool {
	if l.twin(own) == nil && (l.twin(committed) == nil || own.LeaderEpoch > committed.LeaderEpoch) {
		return false
	}
	r.extendFork(min(own.Base, committed.Base), max(own.Last, committed.Last)+1)
	r.differs(min(own.Last+1, l.trueHW))
	return true
}

// Misaligned counts the replicas with a fork that the committed log can't continue, so that they never fetch again
// (UnexpectedAppendOffsetException).
func (c *Checker) Misaligned(k checks.Part) int {
	p := c.index[partKey{view.TopicID(k.Topic), k.Partition}]
	if p == nil || len(p.twins) == 0 {
		return 0
	}
	count := 0
	for n := range p.reps {
		r := &p.reps[n]
		i := p.committedAt(r.end)
		last, _ := batchAt(r.log, r.end-1)
		if has(p.reg.replicas, c.id(n)) && r.hasFork() && i < p.committed.Len() &&
			(p.committed.At(i).Base < r.end || p.committed.At(i).LeaderEpoch < last.LeaderEpoch) {
			count++
		}
	}
	return count
}

// noteForkElected handles a new leader with other twins than the committed ones. Its coordinator loads a wrong state, unless later
// records have replaced all keys of both versions. That ends an era, and makes the log untrusted.
func (c *Checker) noteForkElected(p *partition, r *replica, epoch int32) {
	if p.state != checks.Untrusted && !p.supersedes(r.fork) {
		c.lower(&p.logModel, checks.Untrusted)
		c.corruptLoads = append(c.corruptLoads, checks.EraEnd{Part: p.part(), Epoch: epoch, Offset: r.fork.From, FromSeq: r.lostBy.seq, Case: string(weakness.UnregisteredLeader)})
	}
}

// supersedes reports whether each record that was ever at some offsets of a compacted log has a committed successor.
func (p *partition) supersedes(offsets checks.Range) bool {
	if p.cleaned == nil {
		return false
	}
	batches := slices.DeleteFunc(slices.Clone(p.twins), func(o *knownBatch) bool { return o.Last < offsets.From || o.Base >= offsets.To })
	for i := p.committedAt(offsets.From); i < p.committed.Len() && p.committed.At(i).Base < offsets.To; i++ {
		batches = append(batches, p.committed.At(i))
	}
	return !slices.ContainsFunc(batches, func(o *knownBatch) bool {
		return o.Control || o.producer.Transactional || slices.ContainsFunc(o.records, func(r keyedRecord) bool {
			same := p.cleaned.byKey[r.key]
			return len(same) == 0 || same[len(same)-1].offset < offsets.To
		})
	})
}
