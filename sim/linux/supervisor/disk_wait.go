//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"

	"golang.org/x/sys/unix"

	"trial/engine"
)

// diskWait is the state of a system call that waits for a file or a disk.
type diskWait struct {
	waits   bool         // for an operation, a turnstile or a sync; no signal interrupts that
	running bool         // its operation has not completed
	next    func() int64 // continues the call after its operation, in place of the handler
	holds   *turnstile
	until   int64 // the end of its sync
	lock    *wantedLock
	opening *file // the end of a named pipe that waits for the other one
}

// turnstile lets one system call pass at a time, in the order of their arrival.
type turnstile struct {
	owner   *thread
	waiters []*thread
	file    *inode // that it belongs to, or nil
}

// handle begins or continues the thread's system call.
func (t *thread) handle(e *callEntry) (ret int64) {
	if t.io.until != 0 && t.s.now >= t.io.until {
		t.io.waits, t.io.until = false, 0
	}
	switch next := t.io.next; {
	case t.first && len(t.p.outdated) > 0: // the program repeats its call afterwards
		t.replaceOutdated()
		t.regs.rewind()
		t.changed, t.isFree = true, true
		return handled
	case t.io.waits:
		return blocked
	case next != nil:
		t.io.next, t.isFree = nil, false
		ret = next()
	default:
		ret = t.apply(&e.row, e.what)
	}
	t.unlock()
	t.watchMapped()
	if ret != blocked && ret != native && ret != handled && !t.gone {
		if len(t.p.outdated) > 0 && t.child == nil {
			t.replaceOutdated() // now, because pread is not seen
		}
		t.watchReads()
	}
	return ret
}

// enter takes a turnstile until the end of the call. If it returns false, the call is blocked. Its handler then starts
// again, since names and descriptors may have changed.
func (t *thread) enter(s *turnstile) bool {
	if s.owner == t {
		return true
	}
	t.unlock()
	if s.owner == nil {
		s.owner, t.io.holds = t, s
		return true
	}
	s.waiters, t.io.waits = append(s.waiters, t), true
	return false
}

func (t *thread) enterFile(in *inode) bool {
	in.changes.file = in
	return t.enter(&in.changes)
}

// unlock passes the thread's turnstile on, unless its operation still runs. A thread that is gone also gives up its open.
func (t *thread) unlock() {
	if t.gone {
		t.endOpening()
	}
	s := t.io.holds
	if s == nil || t.io.running {
		return
	}
	for s.owner, t.io.holds = nil, nil; s.owner == nil && len(s.waiters) > 0; s.waiters = s.waiters[1:] {
		if w := s.waiters[0]; !w.gone {
			s.owner, w.io.holds, w.io.waits = w, s, false
			w.wake()
		}
	}
	s.file.dropIfUnused()
}

// operate starts an operation and blocks the call, which gets its error or continues with next. effect, unless it is nil, is
// called after a success, even if the thread has ended.
func (t *thread) operate(d *disk, op *engine.DiskOp, effect func(), next func() int64) int64 {
	t.io.waits, t.io.running, t.io.next = true, true, next
	op.Volume, op.Done = d.Index, func(*engine.DiskOp) {
		if d.gone {
			return
		}
		if op.Err != nil {
			t.io.next = func() int64 { return fail(errnoOf(op.Err)) }
		} else if effect != nil {
			_ = t.s.guard(effect) // Step reports a failure
		}
		t.io.waits, t.io.running = false, false
		if t.gone {
			t.unlock()
		}
		t.wake()
	}
	d.Start(op)
	return blocked
}

func succeed() int64 { return 0 }

func errnoOf(err error) unix.Errno {
	switch {
	case errors.Is(err, engine.ErrNoSpace):
		return unix.ENOSPC
	case errors.Is(err, engine.ErrNotExist):
		return unix.ENOENT
	}
	return unix.EIO
}
