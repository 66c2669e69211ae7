package plog

import (
	"math"
	"path"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// Close waits for everything submitted, makes it durable and closes the files. The log accepts
// nothing new from now on. If it is offline, only the file handles are closed.
func (l *Log) Close(done func(err error)) {
	l.closeAfter(done, l.syncAndClose)
}

// Delete waits for everything submitted, renames the directory to DIR.<uuid>-delete, as Kafka
// does, and removes it. After the rename no file can reappear under the old name. Delete also
// works for a log that is closing or closed: a new log may use the name while the node is still
// stopping.
func (l *Log) Delete(done func(err error)) {
	if l.failure != nil {
		l.later(func() { done(ErrOffline) })
		return
	}
	id := l.h.Stream("plog.delete").UUID()
	gone := format.Aside(l.dir, id, format.DeletedDir)
	remove := func(done func(error)) {
		steps := append(l.closeSteps(nil),
			renamed(l.dir, gone),
			onPath(engine.OpSyncDir, path.Dir(l.dir)))
		l.run(func(err error) {
			if err != nil {
				done(err)
				return
			}
			removeDir(l.h, l.vol, gone, done)
		}, steps...)
	}
	if l.state == closing || l.state == closed {
		l.Close(func(err error) { // waits for the earlier Close
			if err != nil {
				done(err)
				return
			}
			remove(done)
		})
		return
	}
	l.closeAfter(done, remove)
}

// closeAfter runs work as the last job of the log and then sets it to closed.
func (l *Log) closeAfter(done func(error), work func(done func(error))) {
	switch l.state {
	case fresh, closed:
		l.state = closed
		l.later(func() { done(nil) })
		return
	case closing: // wait for the closing job that is in progress
		l.enqueue(&job{alone: true, fail: done, run: func() {
			l.later(func() { done(nil); l.jobDone() })
		}})
		return
	}
	l.state = closing
	giveUp := func(error) {
		l.run(func(error) { l.setClosed(); done(ErrOffline) }, l.closeSteps(errAny)...)
	}
	if l.failure != nil {
		giveUp(nil)
		return
	}
	l.enqueue(&job{alone: true, fail: giveUp, run: func() {
		work(func(err error) {
			if err != nil {
				l.fail(err)
			}
			l.setClosed()
			done(err)
			l.jobDone()
		})
	}})
}

func (l *Log) setClosed() {
	l.state = closed
	l.notifyStartSaved()
	l.sync.dirty, l.sync.dirDirty = nil, false
	l.h.StopTimer(&l.flushTimer)
	l.h.StopTimer(&l.pendingDeletion.timer)
}

// syncAndClose makes everything durable that a clean start reads, all files concurrently: the
// records, the indexes of segments that are not finalized (also of the active one), the producer
// snapshot at the end and the leader epochs. Then it closes the files.
func (l *Log) syncAndClose(done func(err error)) {
	files, entries := l.finalFiles()
	for _, s := range l.sync.dirty {
		if !s.removed {
			files = append(files, []step{onFile(engine.OpSyncFile, &s.file)})
		}
	}
	l.runAll(func(err error) {
		if err != nil {
			done(err)
			return
		}
		steps := l.renameRemovedSteps()
		if entries || l.sync.dirDirty {
			steps = append(steps, onPath(engine.OpSyncDir, l.dir))
		}
		l.run(func(err error) {
			if err == nil {
				l.markDurable()
			}
			done(err)
		}, append(steps, l.closeSteps(nil)...)...)
	}, files...)
}

// markDurable records that all files are complete and durable.
func (l *Log) markDurable() {
	l.synced = l.written
	for _, s := range l.segs {
		s.finalized = true
	}
	l.epochFile.written = slices.Clone(l.epochs.entries)
}

// finalFiles returns the steps that write the files beside the records, as lists that may run
// concurrently, and whether they add entries to the directory.
func (l *Log) finalFiles() (files [][]step, entries bool) {
	last := len(l.segs) - 1
	for i, s := range l.segs[:last] {
		if !s.finalized || s.indexOutdated {
			files, entries = append(files, l.orderedFiles(s, l.segs[i+1].base)), true
		}
	}
	if s := l.segs[last]; !l.cleanEnd.unchanged(l) {
		// Kafka has no snapshot for a log that never had a record. A snapshot at the start of
		// the segment is not written again: it may be the only file with these producers.
		if _, there := slices.BinarySearch(l.snapshots, l.next); l.next > 0 && !(there && s.size == 0) {
			s.snapshot = l.encodeProducers()
		}
		if !s.finalized || s.indexOutdated {
			files, entries = append(files, l.filesOfSegment(s, l.next)...), true
		}
	}
	if l.epochFile.firstDifference(l.epochs.entries) < math.MaxInt64 {
		steps := l.epochSteps()
		files, entries = append(files, steps[:len(steps)-1]), true // the last one syncs the directory
	}
	return files, entries
}

// cleanEnd is the end of a log as a clean start found it. While the log does not change, the
// files beside the active segment need not be written again. Kafka writes no producer snapshot
// in this case either (ProducerStateManager.takeSnapshot).
type cleanEnd struct {
	seg  *segment // nil if the files must be written
	next int64
	gen  int64
}

func (f *cleanEnd) unchanged(l *Log) bool {
	return f.seg != nil && f.seg == l.active() && !f.seg.indexOutdated && f.next == l.next && f.gen == l.gen
}

// closeSteps closes the file handles. Loads in progress then end with ErrClosed.
func (l *Log) closeSteps(allow error) []step {
	l.closesFiles = l.state == closing
	var steps []step
	for _, file := range l.pendingDeletion.handles() {
		steps = append(steps, onFile(engine.OpClose, &file).allowing(allow))
	}
	for _, s := range l.segs {
		if s.file != 0 {
			steps = append(steps, onFile(engine.OpClose, &s.file).allowing(allow),
				step{fill: func(_, _ *engine.DiskOp) { s.file = 0 }})
		}
	}
	return steps
}

// removeDir removes the directory of a log with its files, for example one that a crash during
// Delete left.
func removeDir(h engine.Host, vol engine.VolumeID, dir string, done func(err error)) {
	l := New(h, vol, dir, Config{})
	var files []engine.DirEntry
	l.run(func(err error) {
		if err != nil {
			done(err)
			return
		}
		var steps []step
		for _, f := range files {
			steps = append(steps, onPath(engine.OpRemove, l.path(f.Name)).allowing(engine.ErrNotExist))
		}
		steps = append(steps, onPath(engine.OpRemove, dir), onPath(engine.OpSyncDir, path.Dir(dir)))
		l.run(done, steps...)
	}, onPath(engine.OpList, dir), step{fill: func(_, prev *engine.DiskOp) { files = prev.Entries }})
}
