package kafka

import (
	"fmt"
	"slices"

	"trial/engine/kafka/internal/clean"
	"trial/engine/kafka/view"
)

// Owed lists what a running node has begun or owes. It changes nothing.
func (in Inspector) Owed(o *view.Owed) {
	b := in.b
	o.Partition = ""
	if o.If(b.stopping, "complete its shutdown", 0); b.node == nil || b.stopping || b.stopped {
		return
	}
	if b.lifecycle.state == Running {
		b.owedRequests(o)
		b.owedFiles(o)
		b.cleaner.owed(o)
		b.owedShares(o)
		for _, p := range b.parts.list {
			o.Partition = p.dir
			b.owedReplica(o, p)
		}
	}
	o.Partition = metadataTopic + "-0"
	b.node.Owed(o)
}

func (b *Broker) owedRequests(o *view.Owed) {
	o.If(b.producerIDs.fetching || len(b.producerIDs.waiting) > 0, "fetch a block of producer ids", b.producerIDs.end)
	o.If(b.isrChanges.busy || len(b.isrChanges.waiting) > 0, "send its changes of ISRs", 0)
	o.If(b.assignments.busy || len(b.assignments.todo) > 0, "send the log directories of replicas", 0)
	o.If(len(b.creating) > 0, "complete the automatic creation of a topic", 0)
	o.If(slices.ContainsFunc(b.lifecycle.offline, func(d offlineDir) bool { return !d.reported }), "report a failed log directory", 0)
	o.If(slices.ContainsFunc(b.fetchers, func(f *leaderFetcher) bool { return f.parts <= 0 }), "close a fetcher without partitions", 0)
}

func (b *Broker) owedShares(o *view.Owed) {
	o.Replicated = true
	if b.shareClient != nil {
		b.shareClient.Owed(o)
	}
	if b.shareManager != nil {
		b.shareManager.Owed(o)
	}
	o.Replicated = false
}

func (b *Broker) owedFiles(o *view.Owed) {
	o.If(b.opening != 0 || b.openingNow != 0 || len(b.openQueue) > 0, "open its logs", int64(b.opening))
	o.If(len(b.parts.blocked) > 0, "remove or rename a directory", int64(len(b.parts.blocked)))
	for i := range b.volumes {
		v := &b.volumes[i]
		if v.offline {
			continue
		}
		c := &v.checkpoints
		o.If(c.storing.busy || len(c.storing.waiting) > 0, "store log start offsets", 0)
		b.owedCheckpoint(o, v, &c.hw, b.number("replica.high.watermark.checkpoint.interval.ms"))
		b.owedCheckpoint(o, v, &c.recovery, b.taskWaitMs("log.flush.offset.checkpoint.interval.ms"))
		b.owedCheckpoint(o, v, &c.start, b.taskWaitMs("log.flush.start.offset.checkpoint.interval.ms"))
		b.owedCheckpoint(o, v, &c.cleaned, 0)
	}
}

// owedCheckpoint lists the write of a checkpoint file that lacks the current offset of a replica.
func (b *Broker) owedCheckpoint(o *view.Owed, v *volume, c *checkpoint, everyMs int64) {
	outdated := func(p *hosted) bool { return p.phase == online && p.vol == v.id && c.get(p.dir) != c.offsetOf(p) }
	if c.busy || len(c.nextCallbacks) > 0 {
		everyMs = 0
	} else if !slices.ContainsFunc(b.parts.list, outdated) {
		return
	}
	w := view.Work{What: "write the checkpoint", Of: v.name + "/" + c.name, WaitMs: everyMs}
	for _, offset := range c.written { // unordered: it only adds them up
		w.Step += offset
	}
	o.Add(w)
}

func (b *Broker) owedReplica(o *view.Owed, p *hosted) {
	reg := b.image.TopicByID(p.tp.ID).Partition(p.tp.Partition)
	if reg == nil || !slices.Contains(reg.Replicas, b.cfg.NodeID) {
		o.Add(view.Work{What: "delete its replica"})
		return
	}
	if o.If(p.phase != online && p.phase != failed, "open the log", int64(b.opening)); p.phase != online {
		return
	}
	p.log.Owed(o)
	p.log.OwedRetention(o, p.part.HW(), b.taskWaitMs("log.retention.check.interval.ms"))
	p.log.OwedExpiry(o, b.number("producer.id.expiration.ms"), b.number("producer.id.expiration.check.interval.ms"))
	p.part.Owed(o)
	o.If(p.part.LeaderEpoch() != reg.LeaderEpoch, "take its new role", int64(reg.LeaderEpoch))
	if b.corruptionDeleted(p) {
		o.Add(view.Work{What: "forget the deleted corruption", WaitMs: b.taskWaitMs("log.retention.check.interval.ms")})
	} else {
		o.If(p.corruption.found || p.corruption.checking, "repair the log", p.corruption.offset)
	}
	if f := p.future; f != nil {
		w := view.Work{What: "complete the move to", Of: b.volumes[f.vol].name, Step: f.log.End() + int64(f.stage)}
		if b.cleaner.current == p {
			w.WaitMs = b.cleaner.needsMs()
		} else if f.pause.Armed() {
			w.WaitMs = 1000 * int64(len(f.buf)) / max(b.number("replica.alter.log.dirs.io.max.bytes.per.second"), 1)
		}
		o.Add(w)
	} else {
		o.If(b.assignedDir(reg) != b.volumes[p.vol].dir, "register the log directory", 0)
	}
	if p.shard != nil {
		o.Replicated = true
		p.shard.Owed(o)
		o.Replicated = false
	}
}

// segmentCleaningMs is the time for the syncs with which a compaction replaces one segment.
const segmentCleaningMs = 250

// needsMs returns how long the current compaction may take. It reads a log twice, and writes it once. Its throttle may also
// pause it for the bytes of the log before it.
func (c *cleaner) needsMs() int64 {
	p, pace := c.current, &c.work.Pace
	if p == nil {
		return 0
	}
	return pace.Left(c.b.h.Now()).Ms() + 3000*p.log.Size()/max(pace.PerSecond, 1) + segmentCleaningMs*int64(p.log.Segments())
}

// owed lists the next compaction. Logs wait for each other, so the progress of any one counts.
func (c *cleaner) owed(o *view.Owed) {
	b := c.b
	w := view.Work{What: "complete a compaction", Files: c.busy, WaitMs: c.needsMs()}
	for _, p := range b.parts.list {
		w.Step += p.cleaned
	}
	if c.busy {
		o.Add(w)
	}
	if i := slices.IndexFunc(b.parts.list, c.clearlyDirty); i >= 0 {
		w.What, w.Of, w.WaitMs = "compact", b.parts.list[i].dir, view.ExpiresIn(0, w.WaitMs, b.number("log.cleaner.backoff.ms"))
		o.Add(w)
	}
}

// clearlyDirty reports whether whole segments that may be compacted exceed min.cleanable.dirty.ratio or max.compaction.lag.ms.
func (c *cleaner) clearlyDirty(p *hosted) bool {
	if p.phase != online || !p.conf.compact || p.uncleanable || p.future != nil {
		return false
	}
	now, stable := c.b.h.WallMs(), p.log.Stable(p.part.HW())
	segments := p.log.Dirt(p.cleaned, stable).Segments
	from := max(p.cleaned, p.log.Start())
	var all, dirty int64
	for i, s := range segments[:len(segments)-1] {
		if end := segments[i+1].Base; end > from && (end > stable || p.conf.minLagMs > 0 && now-s.LargestMs < p.conf.minLagMs) {
			break
		}
		if all += s.Bytes; s.Base >= from {
			if dirty += s.Bytes; s.Bytes > 0 && s.FirstMs > 0 && now-s.FirstMs > p.conf.maxLagMs {
				return true
			}
		}
	}
	return 100*dirty/max(all, 1) > int64(p.conf.minDirty/(clean.One/100))
}

// Moves reports whether a replica is being moved to another log directory.
func (in Inspector) Moves() bool {
	return slices.ContainsFunc(in.b.parts.list, func(p *hosted) bool { return p.future != nil })
}

// Kept returns the state of the open replicas that a clean restart must keep. It leaves out the producers that may expire
// before the wall clock shows untilMs.
func (in Inspector) Kept(untilMs int64) (list []view.Kept) {
	b := in.b
	for _, p := range b.parts.list {
		if p.phase != online {
			continue
		}
		k := view.Kept{Partition: p.dir, Volume: int32(p.vol), Start: p.log.Start(), HW: p.part.HW(), End: p.log.End(), Clean: b.lifecycle.previous >= 0}
		if p.future != nil {
			k.Volume = -1
		}
		for _, s := range p.log.Producers() {
			if s.TxnFirst >= 0 || untilMs-s.TimestampMs < b.number("producer.id.expiration.ms") {
				k.Producers = append(k.Producers, fmt.Sprintf("producer %+v", s))
			}
		}
		if p.shard != nil {
			p.shard.Kept(&k)
		}
		list = append(list, k)
	}
	return list
}
