package kafka

import (
	"maps"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// checkpoints are the files of a volume with offsets of its partitions that a restart
// cannot, or need not, find in the logs (OffsetCheckpointFile).
//
// After a truncation, no file may contain a higher offset than the log. Otherwise the
// offset would become valid again when new records are appended: a high watermark would
// then include uncommitted records, and a recovery point bytes that were never synced.
// So the files are lowered before anything is appended to a truncated log. (Kafka lowers
// the high watermark only with the next periodic write, and may return uncommitted
// records after a second crash.)
type checkpoints struct {
	hw       checkpoint // high watermarks; without one, a replica begins at its log start
	recovery checkpoint // recovery points; without one, a restart after a crash reads the whole log
	start    checkpoint // log start offsets within a segment
	cleaned  checkpoint // offsets where the next compaction starts

	// storing collects the callers that wait until log start offsets are stored.
	// Retention raises those of many partitions at a time, and one write is enough for
	// all.
	storing struct {
		timer   engine.Timer
		busy    bool
		waiting []func()
	}
}

// checkpoint is one of the files.
type checkpoint struct {
	name          string
	offsetOf      func(p *hosted) int64 // offset of an online partition, -1 for none
	written       map[string]int64      // content of the file, by directory
	exists        bool
	busy          bool
	removed       []string // directories that were removed while the file was written
	nextCallbacks []func() // callbacks for the write after the current one
}

func newCheckpoints() checkpoints {
	return checkpoints{
		hw:       checkpoint{name: format.HighWatermarks, offsetOf: func(p *hosted) int64 { return p.part.HW() }},
		recovery: checkpoint{name: format.RecoveryPoints, offsetOf: func(p *hosted) int64 { return p.log.RecoveryPoint() }},
		start:    checkpoint{name: format.LogStarts, offsetOf: func(p *hosted) int64 { return startWithinSegment(p.log) }},
		cleaned:  checkpoint{name: format.CleanedTo, offsetOf: func(p *hosted) int64 { return p.cleaned }},
	}
}

// startWithinSegment returns the start offset of a log if it is not the base offset of a
// segment, else -1.
func startWithinSegment(l *plog.Log) int64 {
	if start := l.SavedStart(); start > l.StartOnDisk() {
		return start
	}
	return -1
}

func (c *checkpoints) all() []*checkpoint {
	return []*checkpoint{&c.hw, &c.recovery, &c.start, &c.cleaned}
}

func (c *checkpoint) get(dir string) int64 {
	if offset, ok := c.written[dir]; ok {
		return offset
	}
	return -1
}

func encodeCheckpoint(offsets map[string]int64) []byte {
	list := make([]format.Offset, 0, len(offsets))
	for _, dir := range slices.Sorted(maps.Keys(offsets)) {
		topic, partition, _ := parsePartitionDir(dir)
		list = append(list, format.Offset{Topic: topic, Partition: partition, Offset: offsets[dir]})
	}
	return format.AppendOffsetCheckpoint(nil, list)
}

// parseCheckpoint reads a checkpoint. For a corrupt file it returns no offsets and the
// reason.
func parseCheckpoint(data []byte) (map[string]int64, error) {
	offsets := map[string]int64{}
	list, err := format.ParseOffsetCheckpoint(data)
	if err != nil {
		return offsets, err
	}
	for _, o := range list {
		offsets[partitionDir(o.Topic, o.Partition)] = o.Offset
	}
	return offsets, nil
}

func (b *Broker) readCheckpoints(v *volume, done func(error)) {
	v.checkpoints = newCheckpoints()
	all := v.checkpoints.all()
	var next func(i int)
	next = func(i int) {
		if i == len(all) {
			done(nil)
			return
		}
		b.files.readIfThere(v.id, all[i].name, func(data []byte, there bool, err error) {
			if err != nil {
				done(err)
				return
			}
			all[i].written, err = parseCheckpoint(data)
			if all[i].exists = there; there && err != nil {
				b.h.Probe("broker.checkpoint.damaged")
				b.h.Logf(engine.Warn, "log directory %s: %s is damaged and not used: %v", v.name, all[i].name, err)
				if b.h.Observed() {
					b.h.Emit(view.DamageFound{Of: all[i].name})
				}
			}
			next(i + 1)
		})
	}
	next(0)
}

// checkpointNow returns the current content for a checkpoint file.
func (b *Broker) checkpointNow(v *volume, c *checkpoint) map[string]int64 {
	now := make(map[string]int64, len(c.written))
	keep := func(dir string) {
		if offset, ok := c.written[dir]; ok {
			now[dir] = offset
		}
	}
	for i := range v.found { // metadata that arrive later may contain these partitions
		if f := &v.found[i]; !f.claimed {
			keep(f.name)
		}
	}
	for _, p := range b.parts.list {
		if f := p.future; f != nil && f.stage == moveRenaming && f.vol == v.id && c == &v.checkpoints.start {
			if start := startWithinSegment(f.log); start >= 0 {
				now[p.dir] = start // the log is being renamed to this directory
			}
		}
		switch {
		case slices.ContainsFunc(p.kept, func(f foundAt) bool { return f.v == v && f.name == p.dir }):
			keep(p.dir)
		case p.vol != v.id || v.offline:
		case p.phase == online:
			offset := c.offsetOf(p)
			if c == &v.checkpoints.hw && p.log.Replacing() {
				offset = min(offset, c.get(p.dir)) // the new value would include uncommitted records of the old log
			}
			if offset >= 0 {
				now[p.dir] = offset
			}
		case !p.created: // still opening
			keep(p.dir)
			if offset, ok := now[p.dir]; ok && p.lacksRecords {
				now[p.dir] = min(offset, p.log.End())
			}
		}
	}
	return now
}

// writeCheckpoint writes the current offsets if they differ from the file. Then it calls
// done, possibly before it returns.
func (b *Broker) writeCheckpoint(v *volume, c *checkpoint, done func()) {
	if c.busy {
		c.nextCallbacks = append(c.nextCallbacks, done)
		return
	}
	now := b.checkpointNow(v, c)
	// After a clean shutdown all files exist, as in Kafka.
	if v.offline || maps.Equal(now, c.written) && (c.exists || !b.stopping) {
		if done != nil {
			done()
		}
		return
	}
	c.busy = true
	b.files.replace(v.id, c.name, encodeCheckpoint(now), func(err error) {
		c.busy = false
		if err != nil && b.closing { // the old offsets are lower, and the logs are complete (LogManager.shutdown)
			b.h.Logf(engine.Error, "log directory %s: %s could not be written: %v", v.name, c.name, err)
		} else if err != nil {
			b.volumeOffline(v.id, err)
		} else {
			c.written, c.exists = now, true
		}
		for _, dir := range c.removed {
			c.remove(dir)
		}
		c.removed = nil
		if done != nil {
			done()
		}
		b.writeForWaiting(v, c)
	})
}

// writeForWaiting serves all callers that came during a write with one more write. With a write for each one, the queue of a
// slow disk would grow for as long as the offsets change.
func (b *Broker) writeForWaiting(v *volume, c *checkpoint) {
	waiting := c.nextCallbacks
	if len(waiting) == 0 {
		return
	}
	c.nextCallbacks = nil
	b.writeCheckpoint(v, c, func() {
		for _, done := range waiting {
			if done != nil {
				done()
			}
		}
	})
}

// storeStart writes the log start offsets of a volume in a later event, and then calls
// done.
func (b *Broker) storeStart(v *volume, done func()) {
	s := &v.checkpoints.storing
	s.waiting = append(s.waiting, done)
	if s.busy || s.timer.Armed() {
		return
	}
	s.timer.Class, s.timer.Fire = timers.Deferred, func() {
		if b.stopped {
			return
		}
		waiting := s.waiting
		s.waiting, s.busy = nil, true
		b.writeCheckpoint(v, &v.checkpoints.start, func() {
			s.busy = false
			for _, f := range waiting {
				f()
			}
			if len(s.waiting) > 0 && !s.busy && !s.timer.Armed() {
				b.h.SetTimer(&s.timer, b.h.Now())
			}
		})
	}
	b.h.SetTimer(&s.timer, b.h.Now())
}

// writeAll writes the checkpoints for which want is true. Then it calls done, possibly
// before it returns.
func (b *Broker) writeAll(v *volume, want func(c *checkpoint) bool, done func()) {
	all := newPending(done)
	for _, c := range v.checkpoints.all() {
		if want(c) {
			all.add()
			b.writeCheckpoint(v, c, all.done)
		}
	}
	all.done()
}

// writeEach writes one of the checkpoints on every volume. Then it calls done, possibly
// before it returns.
func (b *Broker) writeEach(which func(*checkpoints) *checkpoint, done func()) {
	all := newPending(done)
	for i := range b.volumes {
		all.add()
		b.writeCheckpoint(&b.volumes[i], which(&b.volumes[i].checkpoints), all.done)
	}
	all.done()
}

func highWatermarks(c *checkpoints) *checkpoint { return &c.hw }
func recoveryPoints(c *checkpoints) *checkpoint { return &c.recovery }
func startOffsets(c *checkpoints) *checkpoint   { return &c.start }

// capCheckpoint is called after recovery, before anything is appended. It lowers the
// offsets in the files that are above the end of the log. Then it calls done, possibly
// before it returns.
func (b *Broker) capCheckpoint(p *hosted, done func()) {
	v := &b.volumes[p.vol]
	if b.stopped || v.offline || p.created || p.phase != opening || p.log.Offline() {
		done()
		return
	}
	over := func(c *checkpoint) bool { return c.get(p.dir) > p.log.End() }
	if p.lacksRecords = slices.ContainsFunc(v.checkpoints.all(), over); p.lacksRecords {
		b.h.Probe("broker.checkpoint.capped")
	}
	b.writeAll(v, over, done)
}

// lowerCheckpoint does the same for a log that was truncated. It returns false if there
// is nothing to do. Otherwise it calls done in a later event.
func (b *Broker) lowerCheckpoint(p *hosted, done func()) bool {
	v := &b.volumes[p.vol]
	p.cleaned = min(p.cleaned, p.log.End()) // new records at the truncated offsets are dirty
	over := func(c *checkpoint) bool { return c.busy || c.get(p.dir) > c.offsetOf(p) }
	if v.offline || p.phase != online || !slices.ContainsFunc(v.checkpoints.all(), over) {
		return false
	}
	b.h.Probe("broker.checkpoint.lowered")
	b.writeAll(v, over, done)
	return true
}

// hasCheckpoints reports whether a checkpoint of the volume has an offset for a directory.
func (b *Broker) hasCheckpoints(vol engine.VolumeID, dir string) bool {
	return slices.ContainsFunc(b.volumes[vol].checkpoints.all(), func(c *checkpoint) bool { return c.get(dir) >= 0 })
}

// removeFromCheckpoints removes a deleted directory from the checkpoints before its name can be used
// again. Otherwise the old offsets would apply to the log of another topic.
func (b *Broker) removeFromCheckpoints(vol engine.VolumeID, dir string, done func()) {
	v := &b.volumes[vol]
	b.writeAll(v, func(c *checkpoint) bool {
		if _, ok := c.written[dir]; !ok && !c.busy {
			return false
		}
		if c.busy { // the file that is being written may contain it
			c.removed = append(c.removed, dir)
		}
		c.remove(dir)
		return true
	}, done)
}

// remove forgets the offset of a directory. The next write changes the file, also if nothing else has changed.
func (c *checkpoint) remove(dir string) {
	delete(c.written, dir)
	c.written[""] = -1 // unlike any valid content
}
