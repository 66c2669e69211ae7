//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// A loop that waits for another thread without a system call and without reading the clock would never end. So a thread
// that runs for long is stopped at an arbitrary instruction. If it only repeats itself, the time of this stop makes no
// difference, and it counts as a yield. Any other thread continues as if nothing had happened, up to Config.Patience.
const (
	watchEvery = 50 * time.Millisecond
	// An inspection follows a thread for so many instructions. The long one takes a tenth of a second, so it comes later.
	shortLoop, longLoop = 200, 4000
	longLoopFrom        = 8 // stops of a turn
	// After mostSpins, which take about ten virtual seconds, a spin is slowed down, or else ends the run.
	mostSpins = 1000
)

// watch is shared with the goroutine that stops long turns.
type watch struct {
	running atomic.Int64 // number of the turn and id of the thread; 0 between turns, -1 while it is being stopped
	turns   int64
	stopped atomic.Bool
	closed  atomic.Bool
	ticked  atomic.Bool // see checkHealth
}

const idBits = 24

func (w *watch) begin(t *thread) {
	w.turns++
	w.running.Store(w.turns<<idBits | int64(t.real))
}

// end reports whether SIGSTOP was sent during the turn.
func (w *watch) end() bool {
	for turn := w.running.Load(); turn == -1 || !w.running.CompareAndSwap(turn, 0); turn = w.running.Load() {
		_, _, _ = unix.Syscall(unix.SYS_SCHED_YIELD, 0, 0, 0)
	}
	return w.stopped.Swap(false)
}

// Watch interrupts threads that run for long, and returns soon after Close. It needs a goroutine of its own, in real time.
func (s *Supervisor) Watch() {
	w := &s.watch
	for before := int64(0); !w.closed.Load(); before = w.running.Load() {
		time.Sleep(watchEvery)
		s.activity.sample()
		w.ticked.Store(true)
		if before != 0 && w.running.CompareAndSwap(before, -1) {
			id := int(before & (1<<idBits - 1))
			_, _, _ = unix.RawSyscall(unix.SYS_TKILL, uintptr(id), uintptr(unix.SIGSTOP), 0)
			if w.stopped.Swap(true) {
				reapOthers(id)
			}
			w.running.Store(before)
		}
	}
}

// reapOthers collects the other threads of a process that was killed from outside. The kernel reports the end of its first
// thread only after that.
func reapOthers(id int) {
	if stat := threadStat(id); len(stat) == 0 || stat[0] != "Z" {
		return
	}
	tasks, _ := os.ReadDir(fmt.Sprintf("/proc/%d/task", id))
	for _, task := range tasks {
		if other, _ := strconv.Atoi(task.Name()); other != id {
			_, _ = unix.Wait4(other, nil, unix.WALL|unix.WNOHANG, nil)
		}
	}
}

// threadStat returns the fields of a thread's stat file, from its state on.
func threadStat(id int) []string {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/stat", id))
	return strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
}

// cpuTime returns the processor time that a thread has used.
func cpuTime(id int) (sum time.Duration) {
	if stat := threadStat(id); len(stat) > 12 {
		for _, field := range stat[11:13] {
			ticks, _ := strconv.Atoi(field)
			sum += time.Duration(ticks) * 10 * time.Millisecond
		}
	}
	return sum
}

// spin describes the loop in which a thread waits.
type spin struct {
	state  string // at which the thread was left; "" if it does not spin
	period int    // instructions
	times  int    // that it was found in this loop
	turns  int64  // of its process, at the latest of those times
}

// turn is the time from the continuation of a thread to its next system call.
type turn struct {
	t     *thread
	stops int
	cpu   time.Duration // of the thread at the first stop
}

// run continues the thread, and returns its next stop unless it spins. The tape gets that, and all that the thread can change in
// the shared pages.
func (u *turn) run(sig unix.Signal) (status unix.WaitStatus, spins bool) {
	t, tp := u.t, &u.t.s.tape
	tp.ask(askTurn, bytesOf(&status), func() { status, spins = u.watched(sig) })
	tp.keep(askTurn, bytesOf(&spins))
	tp.keep(askTurn, bytesOf(&t.s.shared.clock.now))
	if spins {
		t.spin = taped(tp, func() spin { return t.spin })
	} else {
		t.spin = spin{}
	}
	return status, spins
}

// watched is run with the real thread, which Watch may stop.
func (u *turn) watched(sig unix.Signal) (status unix.WaitStatus, spins bool) {
	t := u.t
	if was := t.spin; was.state != "" {
		t.spin = spin{}
		seen, other := t.trace(was.period + 1)
		if len(seen) > was.period && seen[was.period] == was.state {
			t.spin = was
			return 0, true
		} else if other != nil {
			return *other, false
		}
	}
	t.s.watch.begin(t)
	status = t.advance(unix.PTRACE_CONT, sig)
	switch stopped := t.s.watch.end(); {
	case stopped && status.TrapCause() == unix.PTRACE_EVENT_SECCOMP: // the pending signal would cut the call short
		var r registers
		t.getRegs(&r)
		r.rewind()
		t.setRegs(&r)
		return t.advance(unix.PTRACE_CONT, 0), false
	case status.StopSignal() != unix.SIGSTOP:
		return status, false
	}
	u.measure()
	switch doubled := u.stops&(u.stops-1) == 0; {
	case doubled && u.stops >= longLoopFrom:
		return t.inspect(status, longLoop)
	case doubled || u.stops%16 == 0:
		return t.inspect(status, shortLoop)
	}
	return status, false
}

// measure ends the run if the turn takes too long.
func (u *turn) measure() {
	t, patience := u.t, u.t.s.cfg.Patience
	u.stops++
	if u.stops == 1 {
		u.cpu = cpuTime(t.real)
	}
	var r registers
	t.getRegs(&r)
	nr, inCall := t.interruptedCall(&r)
	switch used := cpuTime(t.real) - u.cpu; {
	case used >= patience:
		t.stuck("If it waits for another thread, let its loop sleep or read the clock. If it needs this time, raise --patience. "+inRealTime,
			"has computed for %v without a system call, %s, so virtual time stands still", patience, t.place(r.pc()))
	case inCall && used < patience/20 && time.Duration(u.stops)*watchEvery >= patience:
		t.stuck(inRealTime, "has waited for %v in the system call %s of the host, so virtual time stands still", patience, callName(nr))
	}
}

// trace executes single instructions, and returns up to n states of the thread, beginning with the current one. If something
// else has stopped the thread, it also returns that stop.
func (t *thread) trace(n int) (seen []string, other *unix.WaitStatus) {
	for {
		state, ok := t.state()
		seen = append(seen, state)
		if !ok || len(seen) == n {
			return seen[:len(seen)-when(!ok, 1)], nil
		}
		status := t.singleStep()
		if status.StopSignal() != unix.SIGTRAP {
			return seen, &status
		}
	}
}

// inspect finds out whether the registers of a stopped thread come back to the same values. In this case it leaves the
// thread at a place that does not depend on where it was stopped. Otherwise it returns the stop to handle.
func (t *thread) inspect(status unix.WaitStatus, longest int) (_ unix.WaitStatus, spins bool) {
	selects := t.s.shared.hints().selects // a loop that counts them yields at an exact point
	seen, other := t.trace(longest + 1)
	if period := periodOf(seen); len(seen) > longest && period > 0 && selects == t.s.shared.hints().selects {
		n := 2 * max(period, shortLoop)
		seen, other = t.trace(n)
		if len(seen) == n && slices.Equal(seen[period:], seen[:len(seen)-period]) {
			loop := seen[len(seen)-1-period : len(seen)-1] // the thread is at its beginning again
			rest := leastRotation(loop)
			t.spin = spin{state: loop[rest], period: period}
			t.trace(1 + rest)
			return status, true
		}
	}
	if other != nil {
		return *other, false
	}
	return status, false
}

// periodOf returns the shortest distance at which all states repeat, or 0. A single state can repeat sooner, in an inner
// loop whose counter is in a register only for a moment.
func periodOf(states []string) int {
	for period := 1; period < len(states); period++ {
		if slices.Equal(states[period:], states[:len(states)-period]) {
			return period
		}
	}
	return 0
}

// leastRotation returns the index from which the states of a loop sort first. That is the same place of the loop wherever
// the list begins, also if a state occurs several times.
func leastRotation(loop []string) (least int) {
	n, twice := len(loop), slices.Concat(loop, loop)
	for i := range loop {
		if slices.Compare(twice[i:i+n], twice[least:least+n]) < 0 {
			least = i
		}
	}
	return least
}

// stillSpins reports whether nothing can have ended the loop of a thread since it was found there.
func (t *thread) stillSpins() bool {
	p := t.p
	alone := t.spin.turns == p.turns && len(p.mappings) == 0 && !p.sharesMemory
	return t.spin.state != "" && alone && t.pending|p.signals.pending == 0 && p.m.slowsLoops()
}

// spun lets a thread sleep that waits in a loop.
func (t *thread) spun() {
	t.p.endLongNap(true)
	m := t.p.m
	t.spin.times, t.spin.turns = t.spin.times+1, t.p.turns
	if excess := t.spin.times - mostSpins; excess > 0 && m.slowsLoops() {
		t.park(t.s.now + 10*milli + m.leeway().delay(int64(excess)))
		return
	} else if excess > 0 {
		t.getRegs(&t.regs)
		t.stuck("Let the loop sleep, or wait with a lock. "+inRealTime, "has spun for 10 s in a loop without a system call, %s", t.place(t.regs.pc()))
	}
	t.park(t.s.now + min(50*micro<<min(t.spin.times, 10), 10*milli))
}

// place describes an address of code.
func (t *thread) place(pc uint64) string {
	for m := range t.kernelMappings() {
		if m.file != "" && m.from <= pc && pc < m.to {
			return fmt.Sprintf("in %s at %#x", m.file, pc-m.from+m.offset)
		}
	}
	return "in code that was compiled at run time"
}
