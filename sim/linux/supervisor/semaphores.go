//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// semaphores is a set of semaphores of System V. Apache httpd, PHP and some databases lock with them.
type semaphores struct {
	key     int
	values  []int
	users   []int // the processes that have last changed them
	undo    map[*Process][]int
	used    int64 // the second of the last operation
	waiters []*thread
	removed bool
}

const (
	mostSemaphores, mostSemaphoreValue, mostSemaphoreOperations = 32000, 32767, 500
	semaphoreUndo                                               = 0x1000
)

func (t *thread) semget() int64 {
	m, key, n, flags := t.p.m, t.int(0), t.int(1), t.int(2)
	i := slices.IndexFunc(m.semaphores, func(s *semaphores) bool { return s.key == key && key != unix.IPC_PRIVATE && !s.removed })
	switch {
	case n < 0 || n > mostSemaphores:
		return fail(unix.EINVAL)
	case i >= 0 && flags&unix.IPC_CREAT != 0 && flags&unix.IPC_EXCL != 0:
		return fail(unix.EEXIST)
	case i >= 0 && n <= len(m.semaphores[i].values):
		return int64(i)
	case i < 0 && key != unix.IPC_PRIVATE && flags&unix.IPC_CREAT == 0:
		return fail(unix.ENOENT)
	case i >= 0 || n == 0:
		return fail(unix.EINVAL)
	}
	m.semaphores = append(m.semaphores, &semaphores{key: key, values: make([]int, n), users: make([]int, n), undo: map[*Process][]int{}})
	return int64(len(m.semaphores) - 1)
}

// semaphoreSet returns the set that the first argument names, or nil.
func (t *thread) semaphoreSet() *semaphores {
	if id, all := t.int(0), t.p.m.semaphores; id >= 0 && id < len(all) && !all[id].removed {
		return all[id]
	}
	return nil
}

func (s *semaphores) changed() {
	for _, t := range s.waiters {
		if t.inCall {
			t.wake()
		}
	}
	s.waiters = nil
}

// semop applies all operations, or none.
func (t *thread) semop(timeout uint64) int64 {
	s, at, n := t.semaphoreSet(), t.arg[1], int(uint32(t.arg[2]))
	switch {
	case s == nil && !t.first:
		return fail(unix.EIDRM)
	case s == nil || n == 0:
		return fail(unix.EINVAL)
	case n > mostSemaphoreOperations:
		return fail(unix.E2BIG)
	}
	t.waitAtMost(t.loadTime(timeout, 1))
	values, users, undo := slices.Clone(s.values), slices.Clone(s.users), make([]int, len(s.values))
	copy(undo, s.undo[t.p])
	for op := range slices.Chunk(t.load(t.required(at), 6*n), 6) {
		i, change, flags := int(le.Uint16(op)), int(int16(le.Uint16(op[2:]))), le.Uint16(op[4:])
		switch {
		case i >= len(values):
			return fail(unix.EFBIG)
		case values[i]+change > mostSemaphoreValue:
			return fail(unix.ERANGE)
		case values[i]+change >= 0 && (change != 0 || values[i] == 0):
			values[i], users[i], undo[i] = values[i]+change, t.p.id, undo[i]-when(flags&semaphoreUndo != 0, change)
		case flags&unix.IPC_NOWAIT != 0 || t.expired():
			t.rest()
			return fail(unix.EAGAIN)
		default:
			s.waiters = append(without(s.waiters, t), t)
			return blocked
		}
	}
	s.values, s.users, s.undo[t.p], s.used = values, users, undo, t.p.m.wall()/second
	s.changed()
	return 0
}

func (t *thread) semctl() int64 {
	const getPID, getValue, getAll, setValue, setAll = 11, 12, 13, 16, 17
	s, i, command, arg := t.semaphoreSet(), t.int(1), t.int(2)&0xff, t.arg[3]
	if s == nil || command >= getPID && command != getAll && command != setAll && (i < 0 || i >= len(s.values)) {
		return fail(unix.EINVAL)
	}
	switch command {
	case unix.IPC_RMID:
		s.removed = true
		s.changed()
	case unix.IPC_SET: // the owner and the permissions; a machine has one user
	case unix.IPC_STAT:
		owner := t.p.ipcOwner(int32(s.key), 0o600)
		t.store(arg, append(bytesOf(&owner), semaphoreStatus(uint64(s.used), uint64(len(s.values)))...))
	case getPID:
		return int64(s.users[i])
	case getValue:
		return int64(s.values[i])
	case getAll:
		var b []byte
		for _, v := range s.values {
			b = le.AppendUint16(b, uint16(v))
		}
		t.store(arg, b)
	case setValue:
		return s.set(i, int(int32(arg)))
	case setAll:
		b := t.load(arg, 2*len(s.values))
		for i := range s.values {
			s.set(i, min(int(le.Uint16(b[2*i:])), mostSemaphoreValue))
		}
	default:
		return t.refuse("the waiters or the limits of semaphores (semctl)", unix.EINVAL)
	}
	return 0
}

func (s *semaphores) set(i, value int) int64 {
	if value < 0 || value > mostSemaphoreValue {
		return fail(unix.ERANGE)
	}
	s.values[i] = value
	for _, undo := range s.undo {
		undo[i] = 0
	}
	s.changed()
	return 0
}

// undoSemaphores reverts the operations with SEM_UNDO of a process that has ended.
func (m *Machine) undoSemaphores(p *Process) {
	for _, s := range m.semaphores {
		for i, change := range s.undo[p] {
			s.values[i] = min(max(s.values[i]+change, 0), mostSemaphoreValue)
		}
		delete(s.undo, p)
		s.changed()
	}
}
