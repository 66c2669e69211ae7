package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// A broker that restarts within its session leads in its old leader epoch until the controller fences it. Only its coordinators
// write then. If it has lost records, they get the offsets and the leader epoch of the lost ones, so the next leader can't tell that
// this replica differs from its own.
//
// It has also forgotten its AlterPartition request, which the controller still accepts: the old broker epoch is valid. So it can move
// its high watermark without a replica that joins the ISR and is elected next (Partition.makeLeader). No client sees those records.

func (r *replica) leadsUnregistered() bool { return r.leading && r.unregistered == r.epoch+1 }

// commitsNothing reports whether a replica is an unregistered leader whose records the next leader may lack.
func (p *partition) commitsNothing(r *replica) bool {
	return r.leadsUnregistered() && (r.match < p.trueHW || r.forgotExpansion)
}

// mayExpand reports whether an AlterPartition request that expands the ISR may still be in flight when a broker becomes leader.
func (p *partition) mayExpand(f *view.BecameLeader) bool {
	return len(p.proposed.Added) > 0 && p.proposed.LeaderEpoch == f.LeaderEpoch && p.proposed.PartitionEpoch >= f.PartitionEpoch
}

// explainByUnregistered is checks.Findings.Explain. It covers the replica of the node whose fact is being checked.
func (c *Checker) explainByUnregistered(rule, name string) weakness.Kind {
	const k = weakness.UnregisteredLeader
	n := slices.IndexFunc(c.nodes, func(o node) bool { return o.id == c.subject.node })
	for _, p := range c.byName[name] {
		if n < 0 || n >= len(p.reps) || !k.ExcusesIn(weakness.Replica, rule) {
			continue
		}
		if r := &p.reps[n]; r.diverges() || p.commitsNothing(r) || r.match < r.unbackedHW && rule == "W22" || r.wrongEpochs && rule == "W19" {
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

// leadsWithoutRecords excuses W2 for an unregistered leader that lacks committed records.
func (c *Checker) leadsWithoutRecords(p *partition, r *replica) bool {
	return r.leadsUnregistered() && r.match < p.trueHW && c.f.Excuse(weakness.UnregisteredLeader, "W2")
}

// onUnregisteredAppend notes a batch that takes the place of records which the leader has lost.
func (c *Checker) onUnregisteredAppend(n int, p *partition, b view.Batch) {
	r, known := p.rep(n), &p.epochLog(b.LeaderEpoch).batches
	reused := known.Len() > 0 && known.At(known.Len()-1).Last >= b.Base
	if reused && c.f.Excuse(weakness.UnregisteredLeader, "W1") {
		p.twins = append(p.twins, &knownBatch{Batch: b})
	} else if r.match >= p.trueHW {
		return
	}
	r.overwrite(b)
	c.note(n, p, checks.Weakness{Kind: weakness.UnregisteredLeader, Ranges: []checks.Range{{From: b.Base, To: b.Last + 1}}})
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

func (r *replica) overwrite(b view.Batch) {
	if !r.diverges() {
		r.overwritten = checks.Range{From: b.Base, To: b.Last + 1}
	}
	r.overwritten = checks.Range{From: min(r.overwritten.From, b.Base), To: max(r.overwritten.To, b.Last+1)}
}

// diverges reports whether a replica may differ from the others at offsets that an unregistered leader has overwritten.
func (r *replica) diverges() bool { return r.overwritten.From < r.overwritten.To }

// Misaligned counts the replicas with such records that the committed log can't continue, so that they never fetch again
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
		if has(p.reg.replicas, c.id(n)) && r.diverges() && i < p.committed.Len() &&
			(p.committed.At(i).Base < r.end || p.committed.At(i).LeaderEpoch < last.LeaderEpoch) {
			count++
		}
	}
	return count
}

// noteOverwritten excuses W3 for a follower whose leader has accepted a fetch after such records, although only one of them has them.
func (c *Checker) noteOverwritten(p *partition, leader, r *replica, fetched int64) {
	for _, t := range p.twins {
		own, _ := batchAt(r.log, t.Base)
		if theirs, _ := batchAt(leader.log, t.Base); theirs == t.Batch && own != t.Batch && own.LeaderEpoch <= t.LeaderEpoch && own.Last >= t.Base && max(own.Last, t.Last) < fetched {
			r.overwrite(own)
			r.overwrite(t.Batch)
		}
	}
	if to := r.overwritten.To; r.diverges() && r.differed < to && to <= fetched && c.f.Excuse(weakness.UnregisteredLeader, "W3") {
		r.differs(to)
		p.follow(r)
	}
}

// noteOverwrittenLeader handles a new leader with such records. Its coordinator loads a wrong state, unless later records have
// replaced all keys of both versions. That ends an era, and makes the log untrusted.
func (c *Checker) noteOverwrittenLeader(p *partition, r *replica, f *view.BecameLeader) {
	end := checks.EraEnd{Part: p.part(), Epoch: f.LeaderEpoch, Offset: r.overwritten.From, FromSeq: r.lostBy.seq, Ranges: []checks.Range{r.overwritten}}
	c.divergent = append(c.divergent, end) // without a loss case it only lets followers copy these records
	if p.state != checks.Untrusted && !p.supersedes(r.overwritten) {
		c.lower(&p.logModel, checks.Untrusted)
		end.Case, end.Ranges = string(weakness.UnregisteredLeader), nil
		c.corruptLoads = append(c.corruptLoads, end)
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
