//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// Calls for files take no time, so a loop of them keeps virtual time almost still. Long work, such as the import of a large
// library, differs from such a loop by reaching new files. A thread that only repeats its calls is slowed down, or, without that
// shortcut, ends the run after Config.Patience.
const (
	// loopFrom is the number of calls without time in a row from which on they are compared.
	loopFrom = 100
	// A stop costs the supervisor about stopCosts, which counts as time of the loop.
	stopCosts = 25 * time.Microsecond
	// The position of a file is a part of one read in so many, because it is dear.
	positionEvery = 61
	// mostSeen bounds the different calls of a loop.
	mostSeen = 20_000
)

// loop has the calls without time that a thread has made in a row.
type loop struct {
	calls   int
	seen    map[cheapCall]bool
	repeats int           // since the last new call
	checked int           // repeats at the first check; 0 before it
	cpu     time.Duration // of the thread at that check
	nrs     map[uint64]bool
	path    string // the latest one
}

// cheapCall is what distinguishes a call without time from others.
type cheapCall struct {
	nr, descriptor uint64
	path           string
	position       int64
}

// productive are the calls without time that leave or make something new each time.
var productive = []uint64{
	unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITE64, unix.SYS_PWRITEV, unix.SYS_PWRITEV2, unix.SYS_COPY_FILE_RANGE, unix.SYS_SENDFILE,
	unix.SYS_BRK, unix.SYS_GETRANDOM,
}

// noteCheapCall is called after each call without time.
func (t *thread) noteCheapCall() {
	l := &t.loop
	l.calls++
	if l.calls < loopFrom {
		return
	}
	c := cheapCall{nr: t.nr, descriptor: min(uint64(uint32(t.arg[0])), mostFiles), path: t.named}
	if reads := t.nr == unix.SYS_READ || t.nr == unix.SYS_READV; reads && l.calls%positionEvery == 0 && t.file(0) != nil {
		c.position = t.position(t.int(0))
	}
	if l.seen[c] && !slices.Contains(productive, t.nr) {
		l.repeats++
		l.nrs[c.nr] = true
		if c.path != "" {
			l.path = c.path
		}
		return
	}
	if l.seen == nil || len(l.seen) == mostSeen {
		l.seen, l.nrs = map[cheapCall]bool{}, map[uint64]bool{}
	}
	l.seen[c], l.repeats, l.checked, l.path = true, 0, 0, ""
	clear(l.nrs)
}

// loopRest returns how long a thread rests that has made more than mostFree calls without time.
func (t *thread) loopRest() int64 {
	const least = 10 * milli
	if m, excess := t.p.m, (t.loop.repeats-mostFree)/freeBetweenRests; m.slowsLoops() && excess > 0 {
		return least + m.leeway().delay(int64(excess))
	}
	return least
}

// checkLoop ends the run if the thread has repeated its calls for too long. It is called some times in each real second.
func (t *thread) checkLoop() {
	l, patience := &t.loop, t.s.cfg.Patience
	switch {
	case l.repeats == 0 || t.p.m.slowsLoops():
	case l.checked == 0:
		l.checked, l.cpu = l.repeats, cpuTime(t.real)
	case cpuTime(t.real)-l.cpu+time.Duration(l.repeats-l.checked)*stopCosts >= patience:
		var names []string
		for _, nr := range slices.Sorted(maps.Keys(l.nrs)) {
			names = append(names, callName(nr))
		}
		t.stuck("If it waits for something, let its loop sleep. If it needs this time, raise --patience. "+inRealTime,
			"has spent %v in a loop of system calls that take no virtual time: %s%s", patience, strings.Join(names, ", "), when(l.path != "", ", last for "+l.path))
	}
}
