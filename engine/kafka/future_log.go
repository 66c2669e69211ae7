package kafka

import (
	"errors"
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// futureLog is the log that will replace the current log of a replica, in another log
// directory (Partition.futureLog, ReplicaAlterLogDirsThread; KIP-113, KIP-858). It
// copies the current log while the replica continues to serve requests. When it has
// caught up, the controller is informed of the new directory. When the metadata contain
// the new directory, writes to the replica are paused for a moment and the logs are
// exchanged, see future_log_swap.go.
type futureLog struct {
	b     *Broker
	p     *hosted
	vol   engine.VolumeID
	log   *plog.Log
	stage moveStage

	busy           bool // an operation of the future log is in progress
	failureLogged  bool // a log is corrupt, and the problem was logged
	nearlyCaughtUp bool // the last copy reached the end that the current log had then
	synced         bool // most records are durable: the pause will be short
	writesPaused   bool // writes are paused, and none is in progress
	buf            []byte
	add            plog.Append
	watch          replica.Watcher
	pause          engine.Timer // replica.alter.log.dirs.io.max.bytes.per.second
	callbacks      []func()     // called when the move has ended
}

// moveStage is the progress of a move.
type moveStage uint8

const (
	moveCreating  moveStage = iota // the directory and its log are being created or recovered
	moveCopying                    // the future log lacks records
	moveReporting                  // it has caught up: the controller must be informed of the new directory
	movePaused                     // writes to the replica are paused
	moveRenaming                   // it is a complete and durable copy, and its directory is being renamed: the move cannot be cancelled
	moveStranded                   // its volume failed during the rename: the name of the directory is unknown
	moveEnded
)

const (
	copyBytes   = 1 << 20                 // copied at a time
	cleanerPoll = 100 * clock.Millisecond // how often a move checks whether the compaction of its log has ended
)

// moveReplica starts to move a replica to another volume.
func (b *Broker) moveReplica(p *hosted, vol engine.VolumeID) {
	f := b.newFutureLog(p, vol, b.uniqueDirName(p.dir, format.FutureDir))
	b.h.Logf(engine.Info, "moving %s from %s to %s", p.dir, b.volumes[p.vol].name, b.volumes[vol].name)
	b.makeDir(vol, f.log.Dir(), p.tp.ID, f.open)
}

// resumeMove is called when the log of a replica is open. It continues a move that a restart
// has interrupted, or starts one that was requested before.
func (b *Broker) resumeMove(p *hosted) {
	if b.lifecycle.state == ShuttingDown {
		return // the next start continues it
	}
	if at := p.resume; at.foundDir != nil && !at.v.offline {
		b.h.Probe("broker.future.resumed")
		b.newFutureLog(p, at.v.id, at.name).open(nil)
	} else if v := b.preferred.take(p); v != nil && v.id != p.vol && !b.anyOffline() {
		b.moveReplica(p, v.id)
	}
	p.resume = foundAt{}
}

func (b *Broker) newFutureLog(p *hosted, vol engine.VolumeID, dir string) *futureLog {
	f := &futureLog{b: b, p: p, vol: vol, log: b.newLog(p, vol, dir)}
	f.add.Done = f.onCopied
	f.pause.Class, f.pause.Fire = timers.LogDirMove, f.next
	f.watch = replica.Watcher{On: replica.EndChange, Wake: func(*replica.Watcher) { f.next() }}
	p.future = f
	return f
}

// open opens the log after its directory was created.
func (f *futureLog) open(err error) {
	switch {
	case err != nil:
		f.b.volumeOffline(f.vol, err)
	case f.stage == moveEnded: // cancelled meanwhile
		f.b.removeDir(f.vol, f.log.Dir())
	default:
		f.log.Open(plog.Known{Rewrite: f.b.volumes[f.vol].rewrite}, func(err error) {
			switch {
			case err != nil:
				f.b.volumeOffline(f.vol, fmt.Errorf("opening %s: %w", f.log.Dir(), err))
			case f.stage == moveEnded:
				f.b.deleteLog(f.log)
			default:
				f.stage = moveCopying
				f.b.removeRewriteFiles()
				f.next()
			}
		})
	}
}

// next starts the next operation, if none is in progress.
func (f *futureLog) next() {
	if f.stage == moveStranded {
		f.endStranded()
		return
	}
	if f.busy || f.stage == moveCreating || f.stage >= moveRenaming || f.pause.Armed() {
		return
	}
	if f.b.cleaner.current == f.p {
		f.b.h.SetTimer(&f.pause, f.b.h.Now().Add(cleanerPoll))
		return
	}
	f.p.part.Unwatch(&f.watch)
	own, end := f.p.log, f.log.End()
	f.log.RaiseStart(min(own.Start(), end))
	switch parted := f.divergence(); {
	case parted < end:
		f.truncate(parted)
	case (end < own.End() || end < own.Start()) && !(f.nearlyCaughtUp && f.stage < movePaused):
		f.copy()
	default:
		f.nearlyCaughtUp = false
		f.onCaughtUp()
	}
}

// done ends an operation of the future log. After an error the volume is already
// offline.
func (f *futureLog) done(err error) {
	f.busy = false
	if err == nil {
		f.next()
	}
}

// truncate removes the records that the current log does not have. If their position is
// not in memory, it is loaded first.
func (f *futureLog) truncate(to int64) {
	f.b.h.Probe("broker.future.truncated")
	f.busy = true
	if start := f.p.log.Start(); to <= start { // records below it may differ, too
		f.log.TruncateFully(start, f.done)
	} else if f.log.Warm(to, f.onLoaded) {
		f.log.TruncateTo(to, f.done)
	}
}

// onLoaded is called after a load, and tries the operation again.
func (f *futureLog) onLoaded(err error) {
	if f.busy = false; err != nil {
		f.retryLater(f.log.End(), err)
	} else {
		f.next()
	}
}

// retryLater tries again after a pause: the log of the replica is corrupt at an offset, and
// may be repaired meanwhile.
func (f *futureLog) retryLater(offset int64, err error) {
	if f.stage >= moveRenaming || f.p.log.Offline() || f.log.Offline() {
		return
	}
	if !f.failureLogged {
		f.failureLogged = true
		f.b.h.Probe("broker.future.failed")
		f.b.h.Logf(engine.Warn, "copying %s to %s failed and is retried: %v", f.p.dir, f.b.volumes[f.vol].name, err)
	}
	f.b.onCorruption(f.p, offset, err)
	f.b.h.SetTimer(&f.pause, f.b.h.Now().Add(f.b.settings.ms("replica.fetch.backoff.ms")))
}

// divergence returns the first offset at which the future log may differ from the current
// log. It compares leader epochs, like a follower (KIP-101, KIP-279): the current log
// may have been truncated and written again since the last copy.
func (f *futureLog) divergence() int64 {
	end := f.log.End()
	epoch, any := f.log.LastEpoch()
	switch {
	case f.log.Start() > f.p.log.Start(): // the current log has begun again below the copy, or a crash has restored its records
		return f.p.log.Start()
	case !any:
		return end
	}
	known, upto := f.p.log.EndOffsetFor(epoch)
	switch {
	case known < 0:
		return min(end, f.p.log.Start())
	case known < epoch:
		_, ours := f.log.EndOffsetFor(known)
		return min(end, upto, max(ours, 0))
	}
	return min(end, upto)
}

// copy copies the next records.
func (f *futureLog) copy() {
	own, end := f.p.log, f.log.End()
	from := max(end, own.Start())
	s, err := own.Locate(from, copyBytes, own.End(), true)
	switch {
	case errors.Is(err, plog.ErrCold):
		f.busy = true
		own.Load(from, f.onLoaded)
	case err != nil: // the replica has gone offline or is being closed
	case end < own.Start() && end != s.Base, end == own.Start() && s.Base < end:
		// It must begin at the first batch, or in a gap before it. DeleteRecords can put the log start offset inside that batch.
		f.busy = true
		f.log.TruncateFully(min(s.Base, own.Start()), f.done)
	case s.Len > 0:
		f.read(s)
	}
}

// read reads a part of the current log and appends it to the future log.
func (f *futureLog) read(s plog.Slice) {
	own := f.p.log
	f.busy, f.nearlyCaughtUp = true, s.Next == own.End()
	if epoch, any := f.log.LastEpoch(); any && f.log.Start() < f.log.End() && f.b.h.Observed() {
		f.b.h.Emit(view.CopyContinues{TP: f.p.tp, End: f.log.End(), LastEpoch: epoch})
	}
	f.buf = slices.Grow(f.buf[:0], s.Len)[:s.Len]
	own.Read(s, f.buf, func(_ int, err error) {
		if err != nil || f.stage == moveEnded {
			f.busy = false
			if f.stage != moveEnded && !own.Offline() {
				f.next() // truncated meanwhile
			}
			return
		}
		f.add.Data = f.buf
		switch err := f.log.AppendFollower(&f.add); {
		case errors.Is(err, plog.ErrOutOfOrder): // the current log was changed after the last copy
			f.b.h.Probe("broker.future.restarted")
			f.b.h.Logf(engine.Warn, "log %s has changed since the last copy: copying it to %s again from its start", f.p.dir, f.log.Dir())
			f.log.TruncateFully(own.Start(), f.done)
		case err != nil:
			f.busy = false
			f.retryLater(s.Base, err)
		}
	})
}

// onCopied continues after a copy, at the configured rate.
func (f *futureLog) onCopied(a *plog.Append) {
	f.busy, f.failureLogged = false, false
	if a.Err != nil || f.stage == moveEnded {
		return
	}
	f.log.Committed(f.p.part.HW())
	rate := f.b.number("replica.alter.log.dirs.io.max.bytes.per.second")
	if wait := clock.Duration(int64(len(f.buf)) * int64(clock.Second) / max(rate, 1)); wait > 0 && f.stage < movePaused {
		f.b.h.SetTimer(&f.pause, f.b.h.Now().Add(wait))
		return
	}
	f.next()
}

// onCaughtUp continues the move when the future log has all records, or nearly all.
func (f *futureLog) onCaughtUp() {
	b, p := f.b, f.p
	if f.stage == moveCopying {
		f.stage = moveReporting
		b.assignments.check(p)
	}
	switch {
	case f.stage == movePaused:
		if f.writesPaused {
			f.renameDir()
		}
	case b.assignedDir(p.reg) != b.volumes[f.vol].dir:
		p.part.Watch(&f.watch)
	case !f.synced:
		f.busy, f.synced = true, true
		f.log.Sync(f.done)
	default:
		f.pauseWrites()
	}
}

// cancel ends a move and removes the copy.
func (f *futureLog) cancel() {
	was := f.stage
	f.end()
	if was != moveCreating && was != moveRenaming && was != moveStranded {
		f.b.deleteLog(f.log)
	}
}

// end ends a move. The replica keeps its current log.
func (f *futureLog) end() {
	was := f.stage
	if was == moveEnded {
		return
	}
	f.stage = moveEnded
	f.b.h.StopTimer(&f.pause)
	f.p.part.Unwatch(&f.watch)
	f.p.future = nil
	if was == movePaused || was == moveStranded {
		f.p.part.ResumeWrites(nil)
	}
	f.runCallbacks()
}

// runCallbacks calls the functions that wait for the end of the move.
func (f *futureLog) runCallbacks() {
	after := f.callbacks
	f.callbacks = nil
	for _, then := range after {
		then()
	}
}
