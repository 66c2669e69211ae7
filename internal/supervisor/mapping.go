//go:build linux && amd64

package supervisor

import (
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// mapping is memory that a process may share with others. munmap is not seen, so a later mapping hides an earlier one.
type mapping struct {
	at, size, offset uint64
	memory           any // an *inode, a *segment, or a pointer that identifies anonymous memory
}

func (p *Process) mappingAt(at uint64) *mapping {
	for i := len(p.mappings) - 1; i >= 0; i-- {
		if m := &p.mappings[i]; m.at <= at && at < m.at+m.size {
			return m
		}
	}
	return nil
}

func (p *Process) addMapping(m mapping) {
	p.mappings = append(slices.DeleteFunc(p.mappings, func(o mapping) bool { return m.at <= o.at && o.at+o.size <= m.at+m.size }), m)
}

// mapShared is mmap with MAP_SHARED.
func (t *thread) mapShared() int64 {
	var memory any = new(byte)
	if t.arg[3]&unix.MAP_ANONYMOUS == 0 {
		d, ok := objectOf[*diskFile](t.file(4))
		if !ok {
			return native
		}
		if memory = d.inode; d.writes {
			t.p.m.mapped(d.inode)
		}
	}
	at := t.same()
	if at > 0 {
		t.p.addMapping(mapping{uint64(at), t.arg[1], t.arg[5], memory})
	}
	return at
}

// segment is shared memory of System V. PostgreSQL finds out by it whether an earlier server still runs.
type segment struct {
	key  int
	size uint64
	data *os.File // nil after its removal
}

func (t *thread) shmget() int64 {
	m, key, flags := t.p.m, t.int(0), t.arg[2]
	i := slices.IndexFunc(m.segments, func(s *segment) bool { return s.key == key && s.data != nil })
	switch {
	case key == unix.IPC_PRIVATE:
	case i >= 0 && flags&unix.IPC_CREAT != 0 && flags&unix.IPC_EXCL != 0:
		return fail(unix.EEXIST)
	case i >= 0:
		return int64(i)
	case flags&unix.IPC_CREAT == 0:
		return fail(unix.ENOENT)
	}
	data, err := memoryFile()
	check(err)
	if data.Truncate(int64(t.arg[1])) != nil {
		return fail(unix.EINVAL)
	}
	m.segments = append(m.segments, &segment{key, t.arg[1], data})
	return int64(len(m.segments) - 1)
}

func (t *thread) segment() *segment {
	if id, all := t.int(0), t.p.m.segments; id >= 0 && id < len(all) && all[id].data != nil {
		return all[id]
	}
	return nil
}

func (t *thread) shmat() int64 {
	s := t.segment()
	if s == nil {
		return fail(unix.EINVAL)
	}
	fd := t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(pathOf(s.data)), unix.O_RDWR)
	if fd < 0 {
		return fd
	}
	access := unix.PROT_READ | when[uint64](t.arg[2]&unix.SHM_RDONLY == 0, unix.PROT_WRITE)
	at := t.syscall(unix.SYS_MMAP, t.arg[1], s.size, access, unix.MAP_SHARED|when[uint64](t.arg[1] != 0, unix.MAP_FIXED), uint64(fd))
	if t.syscall(unix.SYS_CLOSE, uint64(fd)); at > 0 {
		t.p.addMapping(mapping{uint64(at), s.size, 0, s})
	}
	return at
}

func (t *thread) shmdt() int64 {
	m := t.p.mappingAt(t.arg[0])
	if m == nil || m.at != t.arg[0] {
		return fail(unix.EINVAL)
	}
	gone := *m
	t.p.mappings = without(t.p.mappings, gone)
	return t.syscall(unix.SYS_MUNMAP, gone.at, gone.size)
}

func (t *thread) shmctl() int64 {
	s := t.segment()
	switch {
	case s == nil:
		return fail(unix.EINVAL)
	case t.int(1) == unix.IPC_RMID:
		s.data = nil // processes keep their mappings
	case t.int(1)&0xff == unix.IPC_STAT:
		d := unix.SysvShmDesc{Segsz: s.size, Perm: unix.SysvIpcPerm{Key: int32(s.key), Uid: userID, Gid: userID, Cuid: userID, Cgid: userID, Mode: 0o600}}
		for _, p := range t.p.m.processes {
			d.Nattch += when[uint64](slices.ContainsFunc(p.mappings, func(m mapping) bool { return m.memory == any(s) }), 1)
		}
		t.store(t.arg[2], bytesOf(&d))
	}
	return 0
}
