package quorum

import (
	"encoding/binary"
	"errors"
	"fmt"
	"path"

	"trial/engine"
	"trial/internal/kafka/record"
)

// SnapshotFile is a snapshot that is being written, by this node or from the leader's data
// (RawSnapshotWriter). It has a temporary name until all of it is durable. After a crash the
// next start removes the temporary file.
type SnapshotFile struct {
	m        *Member
	id       SnapshotID
	logMs    int64
	file     engine.FileID
	size     int64
	complete bool // the file is complete and has its final name
	op       engine.DiskOp
}

// CreateSnapshot creates a snapshot file. Only one may be written at a time.
func (m *Member) CreateSnapshot(id SnapshotID, logMs int64, done func(f *SnapshotFile, err error)) {
	f := &SnapshotFile{m: m, id: id, logMs: logMs}
	f.disk(engine.DiskOp{Kind: engine.OpRemove, Path: f.tempPath()}, func(op *engine.DiskOp) {
		if op.Err != nil && !errors.Is(op.Err, engine.ErrNotExist) {
			done(nil, op.Err)
			return
		}
		f.disk(engine.DiskOp{Kind: engine.OpCreate, Path: f.tempPath()}, func(op *engine.DiskOp) {
			f.file = op.File
			done(f, op.Err)
		})
	})
}

func (f *SnapshotFile) tempPath() string { return path.Join(f.m.cfg.Dir, f.id.FileName()+partSuffix) }

func (f *SnapshotFile) disk(op engine.DiskOp, done func(op *engine.DiskOp)) {
	f.op = op
	f.op.Volume, f.op.Done = f.m.cfg.Volume, done
	f.m.h.Disk(&f.op)
}

// Size is the number of bytes written so far.
func (f *SnapshotFile) Size() int64 { return f.size }

// Append writes data at the end of the file. The caller must not change data until done is
// called.
func (f *SnapshotFile) Append(data []byte, done func(err error)) {
	f.disk(engine.DiskOp{Kind: engine.OpAppend, File: f.file, Data: data}, func(op *engine.DiskOp) {
		f.size += int64(op.N)
		switch {
		case op.Err != nil:
			done(op.Err)
		case op.N == 0 && len(data) > 0:
			done(fmt.Errorf("%w: nothing was written to %s", engine.ErrIO, f.tempPath()))
		case op.N < len(data): // a short write: write the rest
			f.Append(data[op.N:], done)
		default:
			done(nil)
		}
	})
}

// Freeze makes the file durable and gives it its final name. From then on the snapshot is
// valid, and the log below its end may be deleted.
func (f *SnapshotFile) Freeze(done func(err error)) {
	steps := []engine.DiskOp{
		{Kind: engine.OpSyncFile, File: f.file},
		{Kind: engine.OpClose, File: f.file},
		{Kind: engine.OpRename, Path: f.tempPath(), NewPath: path.Join(f.m.cfg.Dir, f.id.FileName())},
		{Kind: engine.OpSyncDir, Path: f.m.cfg.Dir},
	}
	var next func(op *engine.DiskOp)
	next = func(op *engine.DiskOp) {
		switch {
		case op != nil && op.Err != nil:
			done(op.Err)
		case len(steps) > 0:
			step := steps[0]
			steps = steps[1:]
			f.disk(step, next)
		default:
			f.complete = true
			f.m.addSnapshot(Snapshot{f.id, f.size, f.logMs})
			done(nil)
		}
	}
	next(nil)
}

// Drop deletes the file if it is not complete.
func (f *SnapshotFile) Drop() {
	if f.complete {
		return
	}
	f.disk(engine.DiskOp{Kind: engine.OpClose, File: f.file}, func(*engine.DiskOp) {
		f.m.removeFile(f.id.FileName() + partSuffix)
	})
}

// Head adds the content of a snapshot's first batch: the header and, if the voters are in the
// log, the voters at the end of the snapshot (RecordsSnapshotWriter).
func (m *Member) Head(w *record.Builder, end, logMs int64) {
	w.SetControl()
	now := m.h.WallMs()
	v := binary.BigEndian.AppendUint64([]byte{0, 0}, uint64(logMs)) // version, LastContainedLogTimestamp
	w.AddControl(now, record.ControlSnapshotHeader, append(v, 0))
	if set, level := m.history.valuesBefore(end); level > 0 {
		addControlRecords(w, now, level, set)
	}
}

// Foot adds the footer, which is the last batch of a snapshot.
func (m *Member) Foot(w *record.Builder) {
	w.SetControl()
	w.AddControl(m.h.WallMs(), record.ControlSnapshotFooter, []byte{0, 0, 0}) // version
}
