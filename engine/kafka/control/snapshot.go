package control

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// errSnapshot means that the beginning of the metadata log was deleted and no snapshot replaces
// it.
var errSnapshot = errors.New("control: no metadata snapshot")

// restore loads the newest readable snapshot that ends at start or later. None is needed while
// the log is complete. done gets the end of the image and the epoch of the last record before
// it.
func (n *Node) restore(start int64, done func(end int64, epoch int32, err error)) {
	var list []quorum.Snapshot
	for _, s := range slices.Backward(n.q.Snapshots()) {
		if s.End >= start && s.End > 0 {
			list = append(list, s)
		}
	}
	n.restoreFrom(list, start, nil, done)
}

func (n *Node) restoreFrom(list []quorum.Snapshot, start int64, failed error, done func(end int64, epoch int32, err error)) {
	if len(list) == 0 {
		if start > 0 && failed == nil {
			failed = fmt.Errorf("%w: the log in %s starts at offset %d, but the directory has no snapshot up to there", errSnapshot, n.cfg.Dir, start)
		} else if start == 0 {
			failed = nil
		}
		done(0, 0, failed)
		return
	}
	id := list[0]
	s := &snapshotLoader{n: n, path: path.Join(n.cfg.Dir, id.FileName()), last: id.End - 1, edit: image.Empty().Edit()}
	s.open(func(err error) {
		if err != nil {
			n.h.Logf(engine.Warn, "%v", err)
			if n.h.Observed() && errors.Is(err, record.ErrCRC) {
				n.h.Emit(view.DamageFound{In: view.DamagedSnapshot, Of: s.path})
			}
			if len(list) > 1 || start == 0 || n.q.Epoch() > 0 { // at the start, keep the only snapshot of a node so that it can be repaired
				n.q.DropSnapshot(id.SnapshotID)
			}
			if failed == nil {
				failed = err
			}
			n.restoreFrom(list[1:], start, failed, done)
			return
		}
		n.h.Logf(engine.Info, "metadata up to %d is from the snapshot %s", id.End, id.FileName())
		n.apply.replaceImage(s.edit, id)
		done(id.End, id.Epoch, nil)
	})
}

// disk starts one operation on the metadata volume.
func (n *Node) disk(op engine.DiskOp, done func(op *engine.DiskOp)) {
	o := &op
	o.Volume, o.Done = n.cfg.Volume, done
	n.h.Disk(o)
}

// snapshotLoader loads one snapshot. Each event reads at most 1 MiB, or one larger batch.
type snapshotLoader struct {
	n            *Node
	path         string
	last         int64 // offset of the last record that the snapshot replaces
	edit         *image.Editor
	file         engine.FileID
	size         int64
	pos          int64  // end of the part of the file that was read
	partialBatch []byte // incomplete batch at the end of that part
	done         func(err error)
}

func (s *snapshotLoader) open(done func(err error)) {
	s.done = done
	s.n.disk(engine.DiskOp{Kind: engine.OpOpen, Path: s.path}, func(op *engine.DiskOp) {
		if op.Err != nil {
			done(op.Err)
			return
		}
		s.file, s.size = op.File, op.Size
		s.readNext()
	})
}
func (s *snapshotLoader) readNext() {
	if s.pos == s.size {
		s.finish(s.errorAtPosition(record.ErrShort, len(s.partialBatch) > 0))
		return
	}
	have := len(s.partialBatch)
	s.partialBatch = append(s.partialBatch, make([]byte, min(maxApplyBytes, s.size-s.pos))...)
	s.n.disk(engine.DiskOp{Kind: engine.OpReadAt, File: s.file, Pos: s.pos, Data: s.partialBatch[have:]}, func(op *engine.DiskOp) {
		if op.Err != nil || op.N == 0 {
			s.finish(errors.Join(op.Err, s.errorAtPosition(record.ErrShort, op.N == 0)))
			return
		}
		s.pos += int64(op.N)
		s.partialBatch = s.partialBatch[:have+op.N]
		if err := s.applyBatches(); err != nil {
			s.finish(s.errorAtPosition(err, true))
			return
		}
		s.readNext()
	})
}

// applyBatches applies the complete batches.
func (s *snapshotLoader) applyBatches() error {
	b := s.partialBatch
	for {
		batch, rest, err := record.Next(b)
		if errors.Is(err, record.ErrShort) {
			s.partialBatch = append(s.partialBatch[:0], b...)
			return nil
		}
		if err == nil {
			err = batch.Check()
		}
		if err == nil {
			err = image.EachRecord(batch, s.apply)
		}
		if err != nil {
			return err
		}
		b = rest
	}
}

func (s *snapshotLoader) apply(rec image.Record, _ []byte, _ int64) error {
	if _, ok := rec.(*image.Unused); ok {
		return nil
	}
	return s.edit.Apply(rec, s.last)
}

func (s *snapshotLoader) errorAtPosition(err error, is bool) error {
	if !is {
		return nil
	}
	return fmt.Errorf("metadata snapshot %s, around position %d: %w", s.path, s.pos-int64(len(s.partialBatch)), err)
}

func (s *snapshotLoader) finish(err error) {
	s.n.disk(engine.DiskOp{Kind: engine.OpClose, File: s.file}, func(op *engine.DiskOp) {
		if err == nil {
			err = op.Err
		}
		s.done(err)
	})
}
