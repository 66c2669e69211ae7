package control

import (
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/internal/kafka/record"
)

// emitter writes a metadata snapshot when enough records were applied since the last one, or
// after SnapshotInterval (SnapshotGenerator, SnapshotEmitter). Each node writes its own
// snapshots from its own image.
type emitter struct {
	n            *Node
	bytes        int64         // size of the batches applied since the last snapshot
	lastSnapshot clock.Instant // time of the last snapshot, or of the start
	busy         bool

	id   quorum.SnapshotID
	dump *image.Dump
	file *quorum.SnapshotFile
	next int64 // offset of the next record within the snapshot
	buf  []byte
	w    record.Builder
}

// maxEmitRecords limits the work of one event, like maxApplyBytes.
const maxEmitRecords = 1000

// startIfDue starts a snapshot of the newest image if one is due.
func (e *emitter) startIfDue() {
	n := e.n
	now := n.h.Now()
	old := n.cfg.SnapshotInterval > 0 && now.Sub(e.lastSnapshot) >= n.cfg.SnapshotInterval
	if e.busy || n.stopped || e.bytes < n.cfg.SnapshotBytes && !old {
		return
	}
	im := n.apply.image
	id := quorum.SnapshotID{End: im.Offset(), Epoch: im.Epoch()}
	if s := n.q.Snapshots(); len(s) > 0 && s[len(s)-1].End >= id.End {
		return
	}
	n.h.Probe("control.snapshot")
	e.busy, e.bytes, e.lastSnapshot = true, 0, now
	e.id, e.dump, e.next = id, im.Dump(), 0
	n.q.CreateSnapshot(id, n.apply.newestMs, func(f *quorum.SnapshotFile, err error) {
		if e.file = f; err != nil {
			e.finish(err)
			return
		}
		e.write(e.quorumBatch(func(w *record.Builder) { n.q.Head(w, e.id.End, n.apply.newestMs) }))
	})
}

// quorumBatch builds the first or the last batch, whose records come from the quorum.
func (e *emitter) quorumBatch(add func(w *record.Builder)) record.Batch {
	e.startBatch()
	add(&e.w)
	e.next += int64(e.w.Count())
	return e.w.Batch()
}

func (e *emitter) startBatch() {
	e.w.Reset(e.buf[:0])
	e.w.SetBase(e.next, e.id.Epoch)
}

// write appends a batch to the file and continues with the next one.
func (e *emitter) write(b record.Batch) {
	e.buf = b
	e.file.Append(b, func(err error) {
		if err != nil {
			e.finish(err)
			return
		}
		e.writeNext()
	})
}

// writeNext writes the next records, then the footer, and finally gives the file its name.
func (e *emitter) writeNext() {
	if e.dump == nil {
		e.file.Freeze(e.finish)
		return
	}
	e.startBatch()
	now := e.n.h.WallMs()
	for e.w.Count() < maxEmitRecords && e.w.Len() < maxApplyBytes {
		r := e.dump.Next()
		if r == nil {
			break
		}
		e.w.Add(now, nil, image.Append(nil, r))
	}
	if e.w.Count() > 0 {
		e.next += int64(e.w.Count())
		e.write(e.w.Batch())
		return
	}
	e.dump = nil
	e.write(e.quorumBatch(e.n.q.Foot))
}

// finish completes the snapshot. An error is not fatal: the log is still complete, and a later
// snapshot may succeed.
func (e *emitter) finish(err error) {
	if err != nil {
		e.n.h.Probe("control.snapshot.failed")
		e.n.h.Logf(engine.Warn, "metadata snapshot up to %d could not be written: %v", e.id.End, err)
		if e.file != nil {
			e.file.Drop()
		}
	} else {
		e.n.h.Logf(engine.Info, "metadata snapshot up to %d: %d records in %d bytes", e.id.End, e.next, e.file.Size())
	}
	e.busy, e.file, e.dump = false, nil, nil
}
