//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// mapping is memory that a process may share with others. munmap is not seen, so a later mapping hides an earlier one.
type mapping struct {
	at, size, offset uint64
	memory           any // an *inode, a *segment, or a pointer that identifies anonymous memory
}

func (p *Process) mappingAt(at uint64) *mapping {
	for i := len(p.mappings) - 1; i >= 0; i-- {
		if m := &p.mappings[i]; m.at <= at && at < wholePages(m.at+m.size) {
			return m
		}
	}
	return nil
}

func (p *Process) addMapping(m mapping) {
	p.mappings = append(slices.DeleteFunc(p.mappings, func(o mapping) bool { return m.at <= o.at && o.at+o.size <= m.at+m.size }), m)
}

// mmap follows shared memory. It gets private memory only on a machine with a limit.
func (t *thread) mmap() int64 {
	if needsRewriting(t.arg) {
		return t.mapFile(t.arg)
	} else if t.arg[3]&unix.MAP_SHARED == 0 {
		return native
	}
	var memory any = new(byte)
	d, ok := objectOf[*diskFile](t.file(4))
	isFile := ok && t.arg[3]&unix.MAP_ANONYMOUS == 0 && d.inode.isRegular()
	at := t.same()
	if at < 0 {
		return at
	} else if isFile {
		memory = d.inode
	}
	if isFile && d.writes && d.inode.data != nil {
		d.inode.data.willChange()
		t.p.m.mapped(d.inode)
		t.p.m.space.mayWriteMapped(d.inode, int64(t.arg[1]))
	}
	if isFile && d.inode.data != nil {
		d.inode.data.isMapped = true
	}
	t.p.addMapping(mapping{uint64(at), t.arg[1], t.arg[5], memory})
	return at
}

// remap follows a shared mapping that moves or grows, so that msync and futexes find it.
func (t *thread) remap() int64 {
	old := t.p.mappingAt(t.arg[0])
	if old == nil || !t.isShared(t.arg[0]) {
		return native
	}
	m := mapping{size: t.arg[2], offset: old.offset + t.arg[0] - old.at, memory: old.memory}
	at := t.same()
	if at < 0 {
		return at
	}
	m.at = uint64(at)
	t.p.addMapping(m)
	if in, ok := m.memory.(*inode); ok && in.isMapped {
		t.p.m.space.mayWriteMapped(in, int64(m.size))
	}
	return at
}

// isShared asks the kernel whether an address still has shared memory.
func (t *thread) isShared(at uint64) bool {
	for m := range t.kernelMappings() {
		if at < m.to {
			return strings.HasSuffix(m.access, "s")
		}
	}
	return false
}

// segment is shared memory of System V. PostgreSQL finds out by it whether an earlier server still runs.
type segment struct {
	key  int
	size uint64
	mode uint32
	data *content // nil after its removal
}

// remove frees a segment. Processes keep their mappings.
func (s *segment) remove() {
	if s.data != nil {
		s.data.free()
		s.data = nil
	}
}

func (m *Machine) freeSegments() {
	for _, s := range m.segments {
		s.remove()
	}
	m.segments = nil
}

func (m *Machine) segmentBytes() (sum uint64) {
	for _, s := range m.segments {
		sum += when(s.data != nil, s.size)
	}
	return sum
}

// Values for the calls of System V that package unix lacks.
const shmHugePages, shmLock, shmUnlock = 0o4000, 11, 12

func (t *thread) shmget() int64 {
	m, key, flags := t.p.m, t.int(0), t.arg[2]
	i := slices.IndexFunc(m.segments, func(s *segment) bool { return s.key == key && s.data != nil })
	switch {
	case key == unix.IPC_PRIVATE:
	case i >= 0 && flags&unix.IPC_CREAT != 0 && flags&unix.IPC_EXCL != 0:
		return fail(unix.EEXIST)
	case i >= 0 && t.arg[1] > m.segments[i].size:
		return fail(unix.EINVAL)
	case i >= 0:
		return int64(i)
	case flags&unix.IPC_CREAT == 0:
		return fail(unix.ENOENT)
	}
	if int64(t.arg[1]) <= 0 {
		return fail(unix.EINVAL)
	} else if flags&shmHugePages != 0 {
		return fail(unix.ENOMEM) // the machine has none
	}
	if total := m.segmentBytes() + t.arg[1]; total > memorySize {
		t.stuck("Remove the segments that are not needed any more", "wants %s in segments of shared memory, and a machine has %s in all", megabytes(int64(total)), megabytes(memorySize))
	}
	data := t.s.newContent()
	data.truncate(int64(t.arg[1]))
	m.segments = append(m.segments, &segment{key, t.arg[1], uint32(flags) & 0o777, data})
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
	fd := t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(s.data.path()), unix.O_RDWR)
	if fd < 0 {
		return fd
	}
	access := unix.PROT_READ | when[uint64](t.arg[2]&unix.SHM_RDONLY == 0, unix.PROT_WRITE)
	at := t.syscall(unix.SYS_MMAP, t.arg[1], s.size, access, unix.MAP_SHARED|when[uint64](t.arg[1] != 0, unix.MAP_FIXED), uint64(fd))
	t.syscall(unix.SYS_CLOSE, uint64(fd))
	if at > 0 {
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
	var d unix.SysvShmDesc
	switch s, command := t.segment(), t.int(1)&0xff; {
	case command > unix.IPC_STAT && command != shmLock && command != shmUnlock:
		return t.refuse("the list of shared memory segments (shmctl)", unix.EINVAL)
	case s == nil:
		return fail(unix.EINVAL)
	case command == unix.IPC_RMID:
		s.remove()
	case command == unix.IPC_SET:
		copy(bytesOf(&d), t.load(t.required(t.arg[2]), len(bytesOf(&d))))
		s.mode = d.Perm.Mode & 0o777
	case command == unix.IPC_STAT:
		d = unix.SysvShmDesc{Segsz: s.size, Perm: t.p.ipcOwner(int32(s.key), s.mode)}
		for _, p := range t.p.m.processes {
			d.Nattch += when[uint64](slices.ContainsFunc(p.mappings, func(m mapping) bool { return m.memory == any(s) }), 1)
		}
		t.store(t.required(t.arg[2]), bytesOf(&d))
	}
	return 0
}
