package kafka

import (
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
)

// pauseWrites pauses writes to the replica, so that its future log can copy all records.
func (f *futureLog) pauseWrites() {
	at := dirAt{f.vol, f.p.dir}
	if blocked := f.b.parts.blocked; blocked.await(at, at.is, f.next) || blocked.await(at, at.isTwinOf, f.next) {
		return // the directory of an earlier replica is still being removed
	}
	f.stage = movePaused
	f.p.part.PauseWrites(func() {
		f.writesPaused = true
		f.next()
	})
	f.next()
}

// renameDir renames the directory of the future log to its final name, when the log is a
// complete and durable copy. Then two equal directories with this name exist in different
// log directories, until the old one is renamed, too. After a crash at any time, the next
// start finds one replica: the copy counts as soon as it has the final name, see
// Broker.place.
func (f *futureLog) renameDir() {
	b, p := f.b, f.p
	for _, e := range p.log.Epochs() { // the last epoch may have no record yet
		if last, any := f.log.LastEpoch(); !any || e.Epoch > last {
			f.log.AssignEpoch(e.Epoch, e.Start)
		}
	}
	f.stage = moveRenaming
	at := dirAt{f.vol, p.dir}
	b.blockDir(at)
	b.checkName(at, func(taken bool) {
		if taken {
			f.onNameTaken()
		} else {
			f.syncAndRename()
		}
	})
}

// onNameTaken cancels a move into a log directory in which a twin has the name of the replica.
func (f *futureLog) onNameTaken() {
	b, p := f.b, f.p
	b.h.Logf(engine.Error, "cancelled the move of %s to %s: its name is taken there, by a topic whose name differs only in case", p.dir, b.volumes[f.vol].name)
	b.freeDir(dirAt{f.vol, p.dir})
	if f.log.Offline() { // volumeOffline has ended the move
		return
	}
	b.deleteLog(f.log)
	if f.stage == moveRenaming { // else the partition is being deleted
		f.stage = movePaused
		f.end()
		b.assignments.check(p)
	}
}

func (f *futureLog) syncAndRename() {
	b, p := f.b, f.p
	f.log.Sync(func(err error) {
		if err != nil {
			f.onRenamed(err)
			return
		}
		// An old high watermark must not apply to this log, and deleted records must not
		// reappear with it.
		b.removeFromCheckpoints(f.vol, p.dir, func() {
			v := &b.volumes[f.vol]
			f.log.WhenStartSaved(func() {
				b.writeCheckpoint(v, &v.checkpoints.start, func() { f.log.Rename(p.dir, f.onRenamed) })
			})
		})
	})
}

// onRenamed makes the future log the current log of the replica, and renames the directory of
// the old one.
func (f *futureLog) onRenamed(err error) {
	b, p := f.b, f.p
	if p.phase == deleting && err == nil {
		b.deleteLog(f.log)
		return
	}
	b.freeDir(dirAt{f.vol, p.dir})
	if err != nil || f.stage != moveRenaming { // a volume has failed, or the broker is stopping
		return
	}
	if p.phase != online { // the volume of the old log has just failed: the next start finds the new one
		// If the topic is deleted first, the copy must go too. A new topic with the same name would open it.
		p.kept = append(p.kept, foundAt{&foundDir{name: p.dir}, &b.volumes[f.vol]})
		f.log.Close(func(error) { f.end() })
		return
	}
	old := p.log
	p.log, p.vol, p.created = f.log, f.vol, false
	p.corruption, p.uncleanable = corruption{}, false // a copy is intact
	b.blockDir(dirAt{old.Volume(), p.dir})
	old.Rename(b.uniqueDirName(p.dir, format.DeletedDir), func(error) { f.onSwapped(old) })
}

// onSwapped resumes the replica with its new log and removes the old one.
func (f *futureLog) onSwapped(old *plog.Log) {
	b, p := f.b, f.p
	at := dirAt{old.Volume(), p.dir}
	b.removeFromCheckpoints(at.vol, at.name, func() { b.freeDir(at) })
	old.Close(func(err error) {
		if err == nil {
			b.removeDir(at.vol, old.Dir())
		}
	})
	if f.stage != moveRenaming || p.phase != online { // the new volume has failed, or the partition is being deleted
		return
	}
	f.stage, p.future = moveEnded, nil
	b.h.Logf(engine.Info, "moved %s to %s", p.dir, b.volumes[p.vol].name)
	b.h.Probe("broker.replica.moved")
	if b.h.Observed() {
		b.h.Emit(view.ReplicaMoved{TP: p.tp, From: int32(at.vol), To: int32(p.vol), End: p.log.End()})
		b.observe(p)
	}
	p.log.RaiseStart(old.Start())
	p.part.ResumeWrites(p.log)
	b.applyRegistration(p) // if the old log failed meanwhile, the replica missed the last registration
	b.writeAll(&b.volumes[p.vol], func(*checkpoint) bool { return true }, func() {})
	f.runCallbacks()
}

// volumeOffline is called after a volume, and the replicas on it, have failed.
func (f *futureLog) volumeOffline(vol engine.VolumeID) {
	switch {
	case vol == f.vol:
		f.log.Fail(plog.ErrOffline)
		if f.stage == moveRenaming && f.p.phase == online {
			// The directory may already have its final name. Until the metadata contain
			// the old directory again, a restart would use the new one.
			f.b.h.Probe("broker.future.stranded")
			f.stage = moveStranded
			f.runCallbacks()
		} else {
			f.end()
		}
		f.b.assignments.check(f.p)
	case vol == f.p.vol && f.stage != moveRenaming:
		f.close(func() {}) // the next start continues it
	}
}

// endStranded ends a stranded move when the metadata contain the old directory of the
// replica again.
func (f *futureLog) endStranded() {
	if f.b.assignedDir(f.p.reg) == f.b.volumes[f.p.vol].dir {
		f.end()
	}
}

// close ends a move for this incarnation. The next one continues it.
func (f *futureLog) close(done func()) {
	switch f.stage {
	case moveRenaming:
		f.callbacks = append(f.callbacks, done)
	case moveCreating, moveStranded:
		f.end()
		done()
	default:
		f.end()
		f.log.Close(func(error) { done() })
	}
}
