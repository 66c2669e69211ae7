package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/clock"
)

// StoredFile is a small file beside the logs that is about to get its final name, or an index or producer snapshot that was written.
type StoredFile struct {
	At           clock.Instant
	Node, Volume int32
	Path         string // final name
	Data         []byte
	Synced       int64 // position below which a power failure cannot change Data
	// Durable is the same position for another file of the volume. named is false if a power failure
	// can remove that file.
	Durable func(path string) (upTo int64, named bool)
}

// OnStored checks W23: what the file promises is true now. It checks only the entries that have changed.
func (c *Checker) OnStored(f *StoredFile) {
	if c.now = f.At; c.muted {
		return
	}
	c.subject = subject{node: f.Node}
	defer func() { c.subject = subject{} }()
	c.r.w23.Evaluated++
	n := c.node(f.Node)
	if index, ok := bytes.IndexAt(f.Path); ok {
		c.onIndex(n, f, index)
		return
	}
	if end, ok := bytes.ProducerSnapshotAt(f.Path); ok {
		c.onProducerSnapshot(n, f, end)
		return
	}
	if f.Synced < int64(len(f.Data)) {
		c.r.w23.Fail(-1, c.now, nil, "n%d gave %s its final name, but has synced only %d of its %d bytes", f.Node, f.Path, f.Synced, len(f.Data))
	}
	switch f.Path {
	case bytes.CleanShutdown:
		c.onCleanShutdown(n, f)
	case bytes.QuorumState:
		c.meta.voter(n).stored = bytes.DecodeElection(f.Data)
	case bytes.RecoveryPoints:
		c.onRecoveryPoints(n, f)
	case bytes.HighWatermarks:
		c.onHighWatermarks(n, f)
		c.checkKeptEntries(n, f)
	case bytes.LogStarts:
		c.onLogStarts(n, f)
		c.checkKeptEntries(n, f)
	default:
		c.onMetadataSnapshot(f)
	}
}

// openOn reports whether the checkpoints of a volume apply to the replica. Those of another volume may still have a deleted
// topic of the same name.
func (r *replica) openOn(volume int32) bool { return r.open && (r.volume == 0 || r.volume == volume+1) }

// hostedOn reports whether a node must keep its replica of a partition on a volume.
func (p *partition) hostedOn(n int, volume int32) bool {
	r := p.rep(n)
	return r.volume == volume+1 && r.dismissed <= r.begun && !p.reg.removed
}

// storedHW is the high watermark that a replica had when the checkpoint of a volume was last replaced.
type storedHW struct {
	volume int32
	offset int64
}

// byDir returns the offsets of a checkpoint by the directories of their logs.
func byDir(list []bytes.StoredOffset) map[string]int64 {
	offsets := make(map[string]int64, len(list))
	for _, o := range slices.Backward(list) { // the first entry of a log counts
		offsets[o.Dir] = o.Offset
	}
	return offsets
}

// onHighWatermarks checks W23: a replica stores no high watermark above the committed records. After a restart it
// would return uncommitted records. Nor does it store one that was already outdated when the previous file was complete.
func (c *Checker) onHighWatermarks(n int, f *StoredFile) {
	offsets := byDir(bytes.OffsetCheckpoint(f.Data))
	for _, p := range c.parts {
		r := p.rep(n)
		if !r.openOn(f.Volume) || c.nodes[n].dirOf[p.name] != p {
			continue
		}
		switch stored := offsets[p.name]; {
		case p.isComplete() && stored > p.trueHW:
			c.r.w23.Fail(-1, c.now, p.where(stored), "n%d stored the high watermark %d for %s, but only the records below offset %d are committed", f.Node, stored, p.name, p.trueHW)
		case p.hostedOn(n, f.Volume) && r.storedHW.volume == f.Volume && stored < min(r.storedHW.offset, r.hw) &&
			!c.hasTwin(n, p): // a move drops the entry as soon as its copy has the final name
			c.r.w23.Fail(-1, c.now, p.where(stored), "n%d stored the high watermark %d for %s, but it was already %d before this checkpoint was begun", f.Node, stored, p.name, r.storedHW.offset)
		}
		if r.storedHW = (storedHW{f.Volume, r.hw}); r.mayHaveOldFiles() {
			r.storedHW.offset = 0 // the file keeps the old value until the old log is gone
		}
	}
}

func (c *Checker) checkpoint(f *StoredFile, name string) []bytes.StoredOffset {
	return bytes.OffsetCheckpoint(c.disk.Read(f.Node, checks.FileRef{Volume: f.Volume, Path: name}))
}

// checkKeptEntries checks W23: a checkpoint keeps the entries of the logs that the broker has not opened yet.
func (c *Checker) checkKeptEntries(n int, f *StoredFile) {
	unopened := func(p *partition) bool {
		return !p.rep(n).open && p.hostedOn(n, f.Volume) && c.nodes[n].dirOf[p.name] == p
	}
	if c.disk == nil || c.nodes[n].diskFailed || !slices.ContainsFunc(c.parts, unopened) {
		return
	}
	offsets := byDir(bytes.OffsetCheckpoint(f.Data))
	for _, was := range c.checkpoint(f, f.Path) {
		p := c.nodes[n].dirOf[was.Dir]
		if p == nil || !unopened(p) || offsets[p.name] >= was.Offset || p.rep(n).corruptedBy.kind != 0 || c.hasTwin(n, p) {
			continue
		}
		if was.Offset <= bytes.ReadableEnd(bytes.Segments(oneVolume{c.disk, f.Volume}, f.Node, p.name)) { // else recovery lowers it
			c.r.w23.Fail(-1, c.now, p.where(was.Offset), "n%d replaced %s before it had opened %s, and lost the offset %d of that log", f.Node, f.Path, p.name, was.Offset)
		}
	}
}

// onCleanShutdown checks W23 for the marker of a clean shutdown. The next start trusts all files of the volume, and
// the controller keeps the broker in the ELR.
func (c *Checker) onCleanShutdown(n int, f *StoredFile) {
	if c.disk == nil {
		return
	}
	starts := byDir(c.checkpoint(f, bytes.LogStarts))
	for _, p := range c.parts {
		r := p.rep(n)
		if !r.open || !p.hostedOn(n, f.Volume) {
			continue
		}
		c.checkTrusted(n, p, f, r.end, checks.Say("marked its shutdown as clean"))
		if list := c.segments(n, p); len(list) > 0 && !c.nodes[n].diskFailed && max(list[0].Base, starts[p.name]) < r.start {
			c.r.w23.Fail(-1, c.now, p.where(r.start), "n%d marked its shutdown as clean, but has not stored the log start offset %d of %s", f.Node, r.start, p.name)
		}
	}
}

// onLogStarts checks W23: the records below a stored log start offset may be deleted. A restart deletes them.
func (c *Checker) onLogStarts(n int, f *StoredFile) {
	for _, o := range bytes.OffsetCheckpoint(f.Data) {
		if p := c.nodes[n].dirOf[o.Dir]; p != nil && p.rep(n).openOn(f.Volume) && o.Offset > p.rep(n).start {
			c.checkDeletions(n, p, o.Offset, c.r.w23)
		}
	}
}

// onRecoveryPoints compares the recovery points with the previous file.
func (c *Checker) onRecoveryPoints(n int, f *StoredFile) {
	before, now := c.recoveryPoints(n, f.Volume), map[string]int64{}
	for _, o := range bytes.OffsetCheckpoint(f.Data) {
		now[o.Dir] = o.Offset
		p := c.nodes[n].dirOf[o.Dir]
		if p == nil {
			continue // not open yet
		}
		if old, ok := before[o.Dir]; !ok || old != o.Offset {
			p.rep(n).checkPoint = true
			c.checkTrusted(n, p, f, o.Offset, checks.Say("stored the recovery point %d", o.Offset))
		}
	}
	c.nodes[n].points[f.Volume] = now
}

// recoveryPoints returns the recovery points in the file of a volume, by directory. After the end of a
// process it reads the file again, because a power failure may have restored an older one.
func (c *Checker) recoveryPoints(n int, volume int32) map[string]int64 {
	if points, known := c.nodes[n].points[volume]; known {
		return points
	}
	points := map[string]int64{}
	if c.disk != nil {
		for _, o := range bytes.OffsetCheckpoint(c.disk.Read(c.id(n), checks.FileRef{Volume: volume, Path: bytes.RecoveryPoints})) {
			points[o.Dir] = o.Offset
		}
	}
	if c.nodes[n].points == nil {
		c.nodes[n].points = map[int32]map[string]int64{}
	}
	c.nodes[n].points[volume] = points
	return points
}

// checkTrusted checks W23: a power failure removes no record below the point up to which a restart trusts a log, because it
// does not look for such losses. A recovery point above the log end is allowed until the next
// append: the log may have been truncated since the file was begun (LogManager.truncateTo).
func (c *Checker) checkTrusted(n int, p *partition, f *StoredFile, point int64, claim *checks.Sentence) {
	if c.disk == nil {
		return
	}
	c.checkEpochFile(n, p, f, point, claim)
	c.r.w23.Evaluated++
	for _, s := range c.disk.FilesIn(f.Node, p.name) {
		_, base, ok := bytes.SplitPath(s.Path)
		if !ok || s.Volume != f.Volume || base >= point {
			continue
		}
		upTo, named := f.Durable(s.Path)
		if !named {
			upTo = 0
		}
		if upTo >= s.Size {
			continue
		}
		lost := int64(never)
		bytes.Headers(c.disk.Read(f.Node, s), func(h bytes.Header) bool {
			if int64(h.Pos+h.Len) > upTo {
				lost = h.Base
			}
			return lost == never && h.Last < point
		})
		if lost < point {
			c.r.w23.Fail(-1, c.now, p.where(lost), "n%d %s, but a power failure can still remove its records of %s from offset %d on", f.Node, claim, p.name, lost)
			return
		}
	}
}

// checkAppendPoint checks W23 for an append: the stored recovery point is not above its first offset.
// After a truncation it must be lowered first (LogManager.truncateTo). Otherwise the new records count as
// durable before they are synced. The same holds for the offset of the log cleaner (LogCleanerManager.maybeTruncateCheckpoint).
func (c *Checker) checkAppendPoint(n int, p *partition, r *replica, base int64) {
	if c.disk == nil || r.volume == 0 {
		return
	}
	c.checkLeftSnapshots(n, p, r, base)
	c.r.w23.Evaluated++
	if point := c.recoveryPoints(n, r.volume-1)[p.name]; base < point {
		c.r.w23.Fail(-1, c.now, p.where(base), "n%d appended to %s at offset %d, but the stored recovery point is %d: a restart would not check the new records", c.id(n), p.name, base, point)
	}
	if p.cleaned == nil {
		return
	}
	for _, o := range bytes.OffsetCheckpoint(c.disk.Read(c.id(n), checks.FileRef{Volume: r.volume - 1, Path: bytes.CleanerOffsets})) {
		if o.Dir == p.name && base < o.Offset {
			c.r.w23.Fail(-1, c.now, p.where(base), "n%d appended to %s at offset %d, but the stored offset of the log cleaner is %d: the new records would count as compacted", c.id(n), p.name, base, o.Offset)
		}
	}
}
