//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// nodeOf returns the inode of a file. Sockets and the like get theirs when it is first needed.
func (m *Machine) nodeOf(f *file) *inode {
	if f.node == nil {
		f.node = m.unnamedInode(0o600, anonymousFS)
		if _, ok := objectOf[*socket](f); ok {
			f.node.mode, f.node.system = unix.S_IFSOCK|0o777, socketFS
		}
	}
	return f.node
}

// unnamedInode returns an inode that is in no directory.
func (m *Machine) unnamedInode(mode uint32, system *fileSystem) *inode {
	in := m.newInode(mode)
	in.system, in.links = system, 1
	return in
}

func wholePages[T int64 | uint64](n T) T { return (n + pageSize - 1) &^ (pageSize - 1) }

// status returns the struct stat.
func (t *thread) status(in *inode) unix.Stat_t {
	o := t.p.ownerOf(in)
	st := unix.Stat_t{Dev: in.device(), Ino: in.number, Nlink: linkCount(in.links), Mode: in.mode, Uid: o.uid, Gid: o.gid, Rdev: in.rdev,
		Blksize: pageSize, Atim: unix.NsecToTimespec(in.atime), Mtim: unix.NsecToTimespec(in.mtime), Ctim: unix.NsecToTimespec(in.ctime)}
	var bytes int64
	switch {
	case in.isSynthetic():
	case in.isDir():
		st.Size, bytes = pageSize, pageSize
	case in.kind() == unix.S_IFLNK:
		st.Size = int64(len(in.target))
	case in.text != nil:
		st.Size = int64(len(in.text(t)))
		bytes = st.Size
	case in.data != nil:
		st.Size, bytes = in.data.measure()
		bytes = max(bytes, in.reserved, when(in.disk != nil, st.Size))
	default:
		st.Size, bytes = in.hostSize, in.hostSize
	}
	if in.isDir() && !in.showsThrough() && in.links > 0 { // 1 says that the number of subdirectories is unknown, as on overlayfs
		st.Nlink = 2 + linkCount(in.subdirs)
	}
	st.Blocks = wholePages(bytes) / 512
	return st
}

// stat returns the function that stores a struct stat at the address in an argument.
func (t *thread) stat(arg int) func(*inode) int64 {
	return func(in *inode) int64 {
		st := t.status(in)
		t.store(t.required(t.arg[arg]), bytesOf(&st))
		return 0
	}
}

const (
	syncTypes = unix.AT_STATX_FORCE_SYNC | unix.AT_STATX_DONT_SYNC
	statFlags = unix.AT_SYMLINK_NOFOLLOW | unix.AT_EMPTY_PATH | unix.AT_NO_AUTOMOUNT | syncTypes
)

func (t *thread) statx() int64 {
	if t.arg[3]&unix.STATX__RESERVED != 0 || t.arg[2]&syncTypes == syncTypes {
		return fail(unix.EINVAL)
	}
	return t.onAt(t.arg[2], statFlags, func(in *inode) int64 {
		stamp := func(ns int64) unix.StatxTimestamp {
			at := unix.NsecToTimespec(ns)
			return unix.StatxTimestamp{Sec: at.Sec, Nsec: uint32(at.Nsec)}
		}
		st := t.status(in)
		x := unix.Statx_t{Mask: unix.STATX_BASIC_STATS | unix.STATX_BTIME | unix.STATX_MNT_ID, Blksize: pageSize, Nlink: uint32(st.Nlink),
			Uid: st.Uid, Gid: st.Gid, Mode: uint16(st.Mode), Ino: st.Ino, Size: uint64(st.Size), Blocks: uint64(st.Blocks),
			Atime: stamp(in.atime), Btime: stamp(in.btime), Ctime: stamp(in.ctime), Mtime: stamp(in.mtime),
			Rdev_major: unix.Major(st.Rdev), Rdev_minor: unix.Minor(st.Rdev), Dev_major: unix.Major(st.Dev), Dev_minor: unix.Minor(st.Dev),
			Mnt_id: t.p.m.mountID(in), Attributes_mask: unix.STATX_ATTR_MOUNT_ROOT, Attributes: when[uint64](in.isMountPoint(), unix.STATX_ATTR_MOUNT_ROOT)}
		t.store(t.required(t.arg[4]), bytesOf(&x))
		return 0
	})
}

func (t *thread) statfs(in *inode) int64 {
	const valid = 0x20 // ST_VALID
	s := &t.p.m.space
	st := unix.Statfs_t{Type: unix.EXT4_SUPER_MAGIC, Bsize: pageSize, Frsize: pageSize, Namelen: longestEntry, Flags: valid | unix.ST_RELATIME,
		Fsid: unix.Fsid{Val: [2]int32{int32(in.device())}}}
	if in.system != nil && !in.volume {
		st.Type = in.system.magic
	}
	if st.Type == unix.EXT4_SUPER_MAGIC || st.Type == unix.TMPFS_MAGIC {
		free, total := max(s.mostBytes-s.measure()-pageSize, 0), s.mostBytes // the root directory always uses a page
		if in.disk != nil {
			free, total = in.disk.Volume.Space()
		} else if in.volume && t.p.m.volumesAreFull() {
			t.meet(Full, in, "") // a program that sees this may not try to write
			free = 0
		}
		st.Blocks, st.Bfree, st.Bavail = uint64(total/pageSize), uint64(free/pageSize), uint64(free/pageSize)
		st.Files, st.Ffree = uint64(s.mostInodes), uint64(max(s.mostInodes-len(s.files), 0))
	}
	t.store(t.required(t.arg[1]), bytesOf(&st))
	return 0
}
