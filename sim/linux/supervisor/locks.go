//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"math"
	"slices"

	"golang.org/x/sys/unix"
)

// lock is a lock of the bytes first to last of a file.
type lock struct {
	owner       any // a *Process for F_SETLK, a *file for F_OFD_SETLK and flock
	first, last int64
	exclusive   bool
}

const endOfFile = math.MaxInt64

// lockList has locks in the order of their first bytes. Those of one owner do not overlap.
type lockList []lock

// conflict returns the first lock that excludes another one.
func (l lockList) conflict(want lock) (lock, bool) {
	for _, held := range l {
		if held.owner != want.owner && held.first <= want.last && want.first <= held.last && (held.exclusive || want.exclusive) {
			return held, true
		}
	}
	return lock{}, false
}

// cleared returns the locks without a range of an owner. That may split a lock.
func (l lockList) cleared(gone lock) (rest lockList) {
	for _, held := range l {
		if held.owner != gone.owner || held.last < gone.first || gone.last < held.first {
			rest = append(rest, held)
			continue
		}
		if held.first < gone.first {
			rest = append(rest, lock{held.owner, held.first, gone.first - 1, held.exclusive})
		}
		if gone.last < held.last {
			rest = append(rest, lock{held.owner, gone.last + 1, held.last, held.exclusive})
		}
	}
	return rest.sorted()
}

// with returns the locks with a new one. It replaces what its owner had there, and merges with its neighbours.
func (l lockList) with(want lock) (all lockList) {
	for _, held := range l.cleared(want) {
		if held.owner == want.owner && held.exclusive == want.exclusive && (held.last == want.first-1 || held.first-1 == want.last) {
			want.first, want.last = min(want.first, held.first), max(want.last, held.last)
		} else {
			all = append(all, held)
		}
	}
	return append(all, want).sorted()
}

func (l lockList) sorted() lockList {
	slices.SortStableFunc(l, func(a, b lock) int { return cmp.Compare(a.first, b.first) })
	return l
}

// fileLocks are the locks of an inode. Those of fcntl and those of flock do not see each other.
type fileLocks struct {
	ranges, whole lockList
	waiters       []*thread
}

func (in *inode) lockTable() *fileLocks {
	if in.locks == nil {
		in.locks = new(fileLocks)
	}
	return in.locks
}

// set replaces a list, and lets the waiting threads try again.
func (l *fileLocks) set(list *lockList, to lockList) {
	if slices.Equal(*list, to) {
		return
	}
	*list = to
	for _, t := range l.waiters {
		if t.inCall {
			t.wake()
		}
	}
	l.waiters = nil
}

func (l *fileLocks) wait(t *thread) int64 {
	if !slices.Contains(l.waiters, t) {
		l.waiters = append(l.waiters, t)
	}
	return blocked
}

// unlock releases all locks of an owner. The inode may be nil.
func (in *inode) unlock(owner any) {
	if in != nil && in.locks != nil {
		l, all := in.locks, lock{owner: owner, last: endOfFile}
		l.set(&l.ranges, l.ranges.cleared(all))
		l.set(&l.whole, l.whole.cleared(all))
	}
}

func (t *thread) flock(f *file) int64 {
	l, operation := t.p.m.nodeOf(f).lockTable(), t.int(1)&^unix.LOCK_NB
	want := lock{owner: f, last: endOfFile, exclusive: operation == unix.LOCK_EX}
	if operation != unix.LOCK_SH && operation != unix.LOCK_EX && operation != unix.LOCK_UN {
		return fail(unix.EINVAL)
	}
	_, excluded := l.whole.conflict(want)
	if operation != unix.LOCK_UN && !excluded {
		l.set(&l.whole, l.whole.with(want))
		return 0
	}
	l.set(&l.whole, l.whole.cleared(want)) // a conversion gives up the old lock first
	switch {
	case operation == unix.LOCK_UN:
		return 0
	case t.int(1)&unix.LOCK_NB != 0:
		return fail(unix.EAGAIN)
	}
	return l.wait(t)
}

// wantedLock is what a thread waits for in F_SETLKW.
type wantedLock struct {
	lock
	of *fileLocks
}

// loadLock reads the struct flock of an fcntl.
func (t *thread) loadLock(f *file, request *unix.Flock_t) (lock, unix.Errno) {
	copy(bytesOf(request), t.load(t.required(t.arg[2]), len(bytesOf(request))))
	want := lock{owner: t.p, first: request.Start, last: endOfFile, exclusive: request.Type == unix.F_WRLCK}
	if t.int(1) >= unix.F_OFD_GETLK {
		want.owner = f
	}
	switch {
	case t.faulted || request.Type < unix.F_RDLCK || request.Type > unix.F_UNLCK || want.owner == any(f) && request.Pid != 0:
		return want, unix.EINVAL
	case request.Whence == unix.SEEK_CUR:
		want.first += t.position(t.int(0))
	case request.Whence == unix.SEEK_END:
		want.first += t.status(t.p.m.nodeOf(f)).Size
	case request.Whence != unix.SEEK_SET:
		return want, unix.EINVAL
	}
	if want.first < 0 && request.Start > 0 || want.first >= 0 && request.Len > 0 && request.Len-1 > endOfFile-want.first {
		return want, unix.EOVERFLOW
	} else if request.Len > 0 {
		want.last = want.first + request.Len - 1
	} else if request.Len < 0 && want.first >= 0 {
		want.first, want.last = want.first+request.Len, want.first-1
	}
	return want, when(want.first < 0, unix.EINVAL)
}

func (t *thread) getLock(f *file) int64 {
	var answer unix.Flock_t
	want, no := t.loadLock(f, &answer)
	if no != 0 || answer.Type == unix.F_UNLCK {
		return fail(cmp.Or(no, unix.EINVAL))
	}
	answer.Type = unix.F_UNLCK
	if held, excluded := t.p.m.nodeOf(f).lockTable().ranges.conflict(want); excluded {
		answer = unix.Flock_t{Type: when[int16](held.exclusive, unix.F_WRLCK), Start: held.first, Pid: -1,
			Len: when(held.last != endOfFile, held.last-held.first+1)}
		if p, ok := held.owner.(*Process); ok {
			answer.Pid = int32(p.id)
		}
	}
	t.store(t.arg[2], bytesOf(&answer))
	return 0
}

func (t *thread) setLock(f *file) int64 {
	var request unix.Flock_t
	want, no := t.loadLock(f, &request)
	l := t.p.m.nodeOf(f).lockTable()
	_, excluded := l.ranges.conflict(want)
	switch command := t.int(1); {
	case no != 0:
		return fail(no)
	case request.Type == unix.F_UNLCK:
		l.set(&l.ranges, l.ranges.cleared(want))
		return 0
	case want.exclusive && f.noWrite || !want.exclusive && f.noRead:
		return fail(unix.EBADF)
	case !excluded:
		l.set(&l.ranges, l.ranges.with(want))
		return 0
	case command == unix.F_SETLK || command == unix.F_OFD_SETLK:
		return fail(unix.EAGAIN)
	case command == unix.F_SETLKW:
		t.io.lock = &wantedLock{want, l}
		if t.io.lock.deadlocks() {
			return fail(unix.EDEADLK)
		}
	}
	return l.wait(t)
}

// deadlocks reports whether the owner of the lock in the way waits, itself or through others, for the process that wants it.
// Like Linux it follows ten steps, and takes a process to wait if any of its threads does.
func (w *wantedLock) deadlocks() bool {
	next := w
	for range 10 {
		held, _ := next.of.ranges.conflict(next.lock)
		p, ok := held.owner.(*Process)
		if !ok || held.owner == w.owner {
			return ok
		}
		i := slices.IndexFunc(p.threads, func(t *thread) bool { return t.inCall && t.io.lock != nil })
		if i < 0 {
			return false
		}
		next = p.threads[i].io.lock
	}
	return false
}
