//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"unsafe"
)

// Some frequent calls mostly do nothing, so a shortcut answers them inside the process:
//
//   - the wake-up of a futex without a waiter, which glibc makes after each wait for a condition
//   - the look at an epoll instance without events, which event loops make between their tasks
//   - on amd64, getpid, which asyncio calls at each use of its event loop
//
// The first such call stops as usual. The supervisor then replaces an instruction before that for the system call by a jump to
// a stub in the shared pages. The stub leads to a routine that reads the hints. It continues behind the instruction for the system
// call with the result, or else at that instruction.
//
// A call is also a point at which another thread may run. So a shortcut is closed while one of the machine is ready.

// hints tell the routines what the supervisor would answer in this turn.
type hints struct {
	until      int64 // the value of clockPage.now from which on all calls stop
	emptyEpoll int32 // the descriptor of an instance without events, or -1
	waiters    int32
	awaited    [256]uint64 // the addresses of the futexes that have waiters
	looks      int32       // that are still answered for emptyEpoll; on arm64 only one is
	pid        int32
	selects    int32 // that are left in this turn; see host_selects.go
}

// mostLooks ends a series of looks at an empty instance, because a loop of them must stop, and rest.
const mostLooks = 8

// The places of the shortcuts in the shared pages. The hints are not beside the code, because a write to a page with code is slow.
const (
	routinesOff = 0x940
	stubsOff    = 0xb40
	mostStubs   = (clockOff - stubsOff) / stubSize
	hintsOff    = clockOff + 0x100
)

func (s *shared) hints() *hints { return (*hints)(unsafe.Pointer(&s.mem[hintsOff])) }

// setHints is called before each turn.
func (t *thread) setHints() {
	s, p, h := t.s, t.p, t.s.shared.hints()
	h.until, h.emptyEpoll, h.pid, h.selects = 0, -1, int32(p.id), mostSelects
	if !s.cfg.Shortcuts || len(p.awaited) > len(h.awaited) || t.mayBeReplaced() {
		return
	}
	h.until = min(s.shared.clock.limit, uptime+s.timers.next()-callTakes)
	h.waiters = int32(copy(h.awaited[:], p.awaited))
	if e, ok := objectOf[*epoll](p.files[t.epoll]); ok && t.idle == 0 && e.events() == 0 {
		h.emptyEpoll, h.looks = int32(t.epoll), mostLooks
	}
}

func (t *thread) getpid() int64 {
	if shortensGetpid {
		t.addShortcut()
	}
	return int64(t.p.id)
}

// mayBeReplaced reports whether another thread of the machine could run after the next call of this one.
func (t *thread) mayBeReplaced() bool {
	m := t.p.m
	isRival := func(other *thread) bool { return other != t && other.p.m == m }
	return !t.urgent && (m.stall.after > 0 || slices.ContainsFunc(t.s.ready, isRival))
}

// addShortcut leads the site of the current call through its routine from now on, if its code has a known form.
func (t *thread) addShortcut() {
	s, p, at := t.s, t.p, t.regs.pc()-uint64(len(syscallCode))
	if !s.cfg.Shortcuts || at < sharedAt+sharedSize-jumpReach || slices.Contains(p.examined, at) || len(p.examined) == mostStubs {
		return
	}
	p.examined = append(p.examined, at)
	here, ok := t.siteAt(at)
	if !ok || p.mappingAt(at) != nil {
		return
	}
	i := slices.Index(s.sites, here) // processes with the same libraries share a stub
	if i < 0 && len(s.sites) < mostStubs {
		i, s.sites = len(s.sites), append(s.sites, here)
		t.writeStub(here, stubsOff+i*stubSize)
	}
	if i >= 0 {
		t.leadToStub(here, sharedAt+stubsOff+uint64(i)*stubSize)
	}
}
