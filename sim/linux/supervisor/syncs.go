//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// continueIn continues a call with next after some time. No signal interrupts that.
func (t *thread) continueIn(d int64, next func() int64) int64 {
	t.deadline = t.s.now + d
	t.io.waits, t.io.until, t.io.next = true, t.deadline, next
	return blocked
}

// sync waits as long as the sync of an inode takes, and then calls commit. The system call fails with the error of commit, or
// continues with next.
func (t *thread) sync(in *inode, commit func() unix.Errno, next func() int64) int64 {
	m, takes := t.p.m, int64(syncTakes)
	tell := func(done bool) (waits bool) { return in.volume && m.cfg.AtSync != nil && m.cfg.AtSync(done) }
	m.volumeUse.Syncs += when(in.volume, 1)
	slow := t.meet(SlowSyncs, in, "")
	for _, f := range slow {
		takes += int64(f.Delay)
	}
	tell(false)
	return t.continueIn(takes, func() int64 {
		no := commit()
		if no != 0 {
			return fail(no)
		}
		waits := tell(true)
		if waits {
			return t.continueIn(callTakes, next)
		}
		return next()
	})
}

// syncInode makes a file or a directory durable, and continues with next.
func (t *thread) syncInode(in *inode, next func() int64) int64 {
	return t.syncPart(in, 0, largestSize, next)
}

// syncPart is syncInode for the pages of a file between two offsets.
func (t *thread) syncPart(in *inode, from, to int64, next func() int64) int64 {
	if in.disk != nil {
		return t.syncOnDisk(in, next)
	}
	failure := SyncFails
	if in.isDir() {
		failure = DirSyncFails
	}
	return t.sync(in, func() unix.Errno {
		no := t.volumeError(in, "", failure)
		if no == 0 {
			t.p.m.commitPages(in, from&^(pageSize-1), wholePages(to))
		} else {
			t.p.m.dropUnsynced(in)
		}
		return no
	}, next)
}

func (t *thread) fsync(f *file) int64 {
	d, ok := objectOf[*diskFile](f)
	if !ok || !d.inode.isRegular() && !d.inode.isDir() || d.inode.isSynthetic() {
		return fail(unix.EINVAL)
	}
	return t.syncInode(d.inode, succeed)
}

func (t *thread) syncAll() int64 {
	root := t.p.m.root
	if len(t.p.m.volumes) > 0 {
		root = t.p.m.volumes[0]
	}
	return t.sync(root, func() unix.Errno {
		t.p.m.commitAll()
		for _, d := range t.p.m.disks {
			d.writeBack()
		}
		return 0
	}, succeed)
}

func (t *thread) msync() int64 {
	ret := t.same() // the kernel only checks the arguments
	if ret < 0 || t.arg[2]&unix.MS_SYNC == 0 {
		return ret
	}
	return t.syncMapped(t.arg[0], t.arg[0]+t.arg[1])
}

// syncMapped implements msync: it flushes the file pages that are mapped in an address range.
func (t *thread) syncMapped(from, to uint64) int64 {
	for from < to {
		m := t.p.mappingAt(from)
		if m == nil {
			from += pageSize
			continue
		}
		begin := int64(m.offset + from - m.at)
		from = wholePages(m.at + m.size)
		end := int64(m.offset + min(from, to) - m.at)
		if in, ok := m.memory.(*inode); ok && in.isMapped {
			in.modified(t.p.m.wall())
			return t.syncPart(in, begin, end, func() int64 { return t.syncMapped(from, to) })
		}
	}
	return 0
}

func (t *thread) syncRange(f *file) int64 {
	const known = unix.SYNC_FILE_RANGE_WAIT_BEFORE | unix.SYNC_FILE_RANGE_WRITE | unix.SYNC_FILE_RANGE_WAIT_AFTER
	if t.int(3)&^known != 0 || int64(t.arg[1]|t.arg[2]|(t.arg[1]+t.arg[2])) < 0 {
		return fail(unix.EINVAL)
	}
	_, ok := objectOf[*diskFile](f)
	return when(!ok, fail(unix.ESPIPE))
}
