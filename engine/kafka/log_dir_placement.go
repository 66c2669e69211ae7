package kafka

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/plog/format"
)

// placeLog decides on which volume the log of a partition is, or will be created. It also
// resolves moves that a crash or a failed disk has interrupted:
//
//   - several directories of one replica: the one that the controller has registered is
//     complete, the others were about to be removed
//   - a future log beside a current one: the move continues
//   - only a future log, in the registered directory: no other copy is left
//     (LogManager.recoverAbandonedFutureLogs)
//   - no directory, but a volume is offline: the log is most likely there, so the replica
//     is offline, too (Partition.createLogInAssignedDirectoryId). Kafka uses a future log
//     even then, and loses the records that were not copied yet when the disk returns.
func (b *Broker) placeLog(p *hosted) {
	current, future := b.foundOf(p)
	assigned := b.assignedDir(p.reg)
	home := b.volumeOf(assigned)
	hidden := home == nil && assigned != image.UnassignedDir && (assigned != image.LostDir || len(current) == 0)
	alone := len(current) == 0 && len(future) > 0 && nearest(future, home).v == home
	if b.anyOffline() && (hidden || alone) {
		p.vol, p.kept = nowhere, slices.Concat(current, future)
		return
	}
	var kept []foundAt
	switch {
	case len(current) > 0:
		at := nearest(current, home)
		kept, p.vol = append(kept, at), at.v.id
		if len(future) > 0 {
			if f := nearest(future, home); f.v.id != p.vol {
				kept, p.resume = append(kept, f), f
			}
		}
	case alone:
		b.h.Probe("broker.future.alone")
		f := nearest(future, home)
		kept, p.vol, p.rename = append(kept, f), f.v.id, f.name
	default:
		p.created, p.vol = true, b.chooseVolume(p, home)
	}
	for _, f := range slices.Concat(current, future) {
		if !slices.Contains(kept, f) {
			b.h.Probe("broker.dir.stale")
			b.discardDir(f.v.id, f.name)
		}
	}
}

// nearest returns the directory on the volume home, else the first one.
func nearest(list []foundAt, home *volume) foundAt {
	if i := slices.IndexFunc(list, func(f foundAt) bool { return f.v == home }); i >= 0 {
		return list[i]
	}
	return list[0]
}

// assignedDir returns the directory that the controller has registered for the replica on
// this broker.
func (b *Broker) assignedDir(reg *image.Partition) image.UUID {
	if i := slices.Index(reg.Replicas, b.cfg.NodeID); i >= 0 && i < len(reg.Directories) {
		return reg.Directories[i]
	}
	return image.UnassignedDir
}

// chooseVolume returns the volume for a new log: the one that a client requested, else
// the registered one, else the one with the fewest partitions (LogManager.getOrCreateLog,
// nextLogDirs).
func (b *Broker) chooseVolume(p *hosted, home *volume) engine.VolumeID {
	if v := b.preferred.take(p); v != nil && !v.offline {
		return v.id
	}
	if home != nil {
		return home.id
	}
	count := make([]int, len(b.volumes))
	for _, o := range b.parts.list {
		if o.vol != nowhere {
			count[o.vol]++
		}
	}
	best, first := -1, -1
	for i := range b.volumes {
		v := &b.volumes[i]
		if v.offline || v.metadataOnly {
			continue
		}
		if first < 0 {
			first = i
		}
		if !b.cordoned(v) && (best < 0 || count[i] < count[best]) {
			best = i
		}
	}
	if best < 0 { // all volumes were cordoned after the controller had chosen this broker
		best = first
	}
	return engine.VolumeID(best)
}

// discardDir renames a directory that existed at boot, and removes it.
func (b *Broker) discardDir(vol engine.VolumeID, dir string) {
	b.h.Logf(engine.Warn, "removing partition directory %s from %s: it belongs to no replica of this broker there", dir, b.volumes[vol].name)
	b.renameOldDir(vol, dir, b.uniqueDirName(dir, format.DeletedDir), func(gone string) { b.removeDir(vol, gone) })
}

// renameAsStray renames a directory that existed at boot and belongs to no replica here, and
// keeps it. The topic was deleted, or the replica was moved, while the broker was down.
// Or committed metadata were lost, and these records are the only copy. Only an
// administrator can decide that (KAFKA-15358, LogManager.loadLog).
func (b *Broker) renameAsStray(vol engine.VolumeID, f *foundDir) {
	stray := b.uniqueDirName(partitionDir(f.topic, f.partition), format.StrayDir)
	b.h.Logf(engine.Warn, "partition directory %s in %s belongs to no replica of this broker; renamed to %s", f.name, b.volumes[vol].name, stray)
	b.renameOldDir(vol, f.name, stray, func(string) {})
}

// renameOldDir renames a directory that existed at boot. The old name is blocked until then.
func (b *Broker) renameOldDir(vol engine.VolumeID, dir, to string, done func(gone string)) {
	at := dirAt{vol, dir}
	b.blockDir(at)
	b.files.rename(vol, dir, to, func(err error) {
		if err != nil {
			b.volumeOffline(vol, err)
			b.freeDir(at)
			return
		}
		b.removeFromCheckpoints(vol, dir, func() { b.freeDir(at) })
		done(to)
	})
}

// removeDir removes an unused directory in the background.
func (b *Broker) removeDir(vol engine.VolumeID, dir string) {
	b.files.removeTree(vol, dir, func(err error) {
		if err != nil {
			b.volumeOffline(vol, err)
		}
	})
}

// uniqueDirName returns a unique name for a directory that is not the current one of its
// partition.
func (b *Broker) uniqueDirName(dir, suffix string) string {
	return format.Aside(dir, b.h.Stream("directory").UUID(), suffix)
}
