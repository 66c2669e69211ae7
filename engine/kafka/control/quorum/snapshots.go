package quorum

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// SnapshotID identifies a metadata snapshot. The snapshot replaces all records below End, and
// the last of these records has Epoch.
type SnapshotID struct {
	End   int64
	Epoch int32
}

// snapshotSuffix is the suffix of metadata snapshots, "OFFSET-EPOCH.checkpoint" (Snapshots).
const snapshotSuffix = format.MetadataSnapshot

// partSuffix is appended to the name of a snapshot while it is being written.
const partSuffix = ".part"

// FileName is the name of the snapshot's file in the directory of the metadata log.
func (s SnapshotID) FileName() string {
	return fmt.Sprintf("%020d-%010d%s", s.End, s.Epoch, snapshotSuffix)
}

// parseSnapshotName parses the name of a snapshot. ok is false for any other file, also for an
// incomplete snapshot.
func parseSnapshotName(name string) (s SnapshotID, ok bool) {
	stem, ok := strings.CutSuffix(name, snapshotSuffix)
	if !ok || len(stem) != 31 || stem[20] != '-' {
		return s, false
	}
	end, err1 := strconv.ParseUint(stem[:20], 10, 63)
	epoch, err2 := strconv.ParseUint(stem[21:], 10, 31)
	return SnapshotID{int64(end), int32(epoch)}, err1 == nil && err2 == nil
}

// Snapshot is a complete and durable snapshot in the directory of the log.
type Snapshot struct {
	SnapshotID
	Bytes int64
	LogMs int64 // timestamp of the last record that it replaces
}

// Snapshots are the snapshots in the directory of the log, ascending. The caller must not
// change them.
func (m *Member) Snapshots() []Snapshot { return m.snaps }

// addSnapshot adds a complete snapshot, and deletes snapshots and log segments that are no
// longer needed.
func (m *Member) addSnapshot(s Snapshot) {
	i, there := slices.BinarySearchFunc(m.snaps, s, func(a, b Snapshot) int { return cmp.Compare(a.End, b.End) })
	if !there {
		m.snaps = slices.Insert(m.snaps, i, s)
	}
	m.clean()
}

// DropSnapshot deletes a snapshot that cannot be read, so that this node does not send it to
// others and can fetch a valid one.
func (m *Member) DropSnapshot(id SnapshotID) {
	m.snaps = slices.DeleteFunc(m.snaps, func(s Snapshot) bool { return s.SnapshotID == id })
	m.removeFile(id.FileName())
}

// deleteOldSnapshots deletes snapshots that end below the log start offset. The oldest remaining
// snapshot determines the epoch of the records before the log. If that epoch is wrong, a
// follower whose log ends there must fetch a snapshot again and again
// (KafkaRaftLog.recoverSnapshots, truncateToLatestSnapshot).
func (m *Member) deleteOldSnapshots() {
	for len(m.snaps) > 0 && m.snaps[0].End < m.log.Start() {
		m.h.Probe("quorum.snapshot.older")
		m.DropSnapshot(m.snaps[0].SnapshotID)
	}
}

func (m *Member) findSnapshot(id SnapshotID) (s Snapshot, ok bool) {
	i := slices.IndexFunc(m.snaps, func(s Snapshot) bool { return s.SnapshotID == id })
	if i < 0 {
		return s, false
	}
	return m.snaps[i], true
}

// cleanInterval is the interval between two checks of the size and age of the log and its
// snapshots (RaftMetadataLogCleanerManager).
const cleanInterval = clock.Minute

// clean deletes the oldest snapshots, and the log below the oldest remaining one, while log and
// snapshots together are larger than metadata.max.retention.bytes or older than
// metadata.max.retention.ms. The newest snapshot is kept (KafkaRaftLog.maybeClean).
func (m *Member) clean() {
	if !m.running {
		return
	}
	m.h.SetTimer(&m.cleaning, m.h.Now().Add(cleanInterval))
	m.store.saveApplied(func() {})
	size := m.log.Size()
	for _, s := range m.snaps {
		size += s.Bytes
	}
	now, keep := m.h.WallMs(), 0
	for keep+1 < len(m.snaps) && m.snaps[keep+1].End <= m.hw { // a snapshot from the leader may end above the high watermark of this node
		s := m.snaps[keep]
		tooMuch := m.cfg.RetentionBytes >= 0 && size > m.cfg.RetentionBytes
		tooOld := m.cfg.RetentionMs >= 0 && now-s.LogMs > m.cfg.RetentionMs
		if !tooMuch && !tooOld {
			break
		}
		size -= s.Bytes
		keep++
	}
	if keep == 0 {
		return
	}
	gone := m.snaps[:keep:keep]
	m.snaps = slices.Clone(m.snaps[keep:])
	m.h.Probe("quorum.log.cleaned")
	m.h.Logf(engine.Info, "metadata log: deleting the records below offset %d, which are in a snapshot", m.snaps[0].End)
	if m.log.RaiseStart(m.snaps[0].End) {
		if m.h.Observed() {
			m.h.Emit(view.QuorumCleaned{Start: m.log.Start()})
		}
		m.log.Expire(func() int64 { return m.hw })
		m.history.removeBefore(m.log.Start())
	}
	for _, s := range gone {
		m.removeFile(s.FileName())
	}
}

// removeFile deletes a file in the directory of the log. An error is ignored: the next start
// finds the file again, and it does no damage.
func (m *Member) removeFile(name string) {
	m.h.Disk(&engine.DiskOp{Kind: engine.OpRemove, Volume: m.cfg.Volume, Path: path.Join(m.cfg.Dir, name), Done: func(*engine.DiskOp) {}})
}

// validity is the result of comparing the end of a replica's log, an offset and the epoch of
// the last record before it, with the leader's log.
type validity struct {
	snapshot *SnapshotID // the replica must fetch this snapshot first
	diverges bool
	epoch    int32 // the last epoch that both logs may share; end is its end offset in the leader's log
	end      int64
}

// validate compares the end of a replica's log with the leader's log
// (ReplicatedLog.validateOffsetAndEpoch).
func (m *Member) validate(offset int64, epoch int32) validity {
	start := m.log.Start()
	if offset == 0 && start == 0 {
		return validity{}
	}
	if len(m.snaps) > 0 {
		first, last := m.snaps[0], m.snaps[len(m.snaps)-1].SnapshotID
		if offset < start || offset == start && epoch != first.Epoch || epoch < first.Epoch {
			return validity{snapshot: &last}
		}
	}
	e, end := m.log.EndOffsetFor(epoch)
	switch {
	case e == epoch && end >= offset:
		return validity{}
	case e < 0: // the leader's log has no epoch up to this one: the whole log of the replica diverges
		return validity{diverges: true}
	}
	return validity{diverges: true, epoch: e, end: end}
}

// listSnapshots finds the snapshots in the directory of the log, and deletes incomplete ones
// that a crash has left.
func (m *Member) listSnapshots(done func(err error)) {
	m.h.Disk(&engine.DiskOp{Kind: engine.OpList, Volume: m.cfg.Volume, Path: m.cfg.Dir, Done: func(op *engine.DiskOp) {
		for _, f := range op.Entries {
			id, ok := parseSnapshotName(f.Name)
			switch {
			case f.Dir:
			case ok:
				m.snaps = append(m.snaps, Snapshot{SnapshotID: id, Bytes: f.Size})
			case strings.HasSuffix(f.Name, snapshotSuffix+partSuffix):
				m.removeFile(f.Name)
			}
		}
		slices.SortStableFunc(m.snaps, func(a, b Snapshot) int { return cmp.Compare(a.End, b.End) })
		if op.Err != nil && !errors.Is(op.Err, engine.ErrNotExist) {
			done(op.Err)
			return
		}
		m.readSnapshotTime(0, done)
	}})
}

// readSnapshotTime reads the timestamp in the header of snapshot i and of all later ones. A
// snapshot without a valid header counts as new: the error is reported when the snapshot is
// loaded.
func (m *Member) readSnapshotTime(i int, done func(err error)) {
	if i == len(m.snaps) {
		done(nil)
		return
	}
	s := &m.snaps[i]
	s.LogMs = m.h.WallMs()
	m.readSnapshot(s.SnapshotID, 0, int(min(s.Bytes, headerBytes)), func(data []byte, err error) {
		if b, _, bad := record.Next(data); err == nil && bad == nil && b.Check() == nil && b.Control() {
			_ = b.Each(func(r record.Record) error { // a damaged header is ignored
				if kind, _ := record.ControlType(r.Key); kind == record.ControlSnapshotHeader && len(r.Value) >= 10 {
					s.LogMs = int64(binary.BigEndian.Uint64(r.Value[2:]))
				}
				return nil
			})
		}
		m.readSnapshotTime(i+1, done)
	})
}

// headerBytes is larger than the batch with the header of any snapshot.
const headerBytes = 256
