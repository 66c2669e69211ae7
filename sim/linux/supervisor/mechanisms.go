//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"slices"
	"sync"

	"golang.org/x/sys/unix"
)

// mechanismRow has the test of a mechanism. It looks at the effect in a process, because a hypervisor or a sandbox may accept a
// call and not apply it.
type mechanismRow struct {
	Mechanism
	works func(*thread) bool
}

var (
	callStops   = Mechanism{"the seccomp filter", "programs do not stop at system calls"}
	counterTrap = Mechanism{"the trap of the processor's counter", withoutCounterTrap}
)

// mechanismRows has no row for cpuid and rdrand, because the supervisor asks no kernel to trap them.
func mechanismRows() []mechanismRow {
	return []mechanismRow{
		{Mechanism{"the fixed layout of memory", "addresses are random, so a seed may give different runs"}, (*thread).hasFixedAddresses},
		{Mechanism{"the replacement of the vDSO", "each reading of the clock is a system call, so a seed gives another run than on other computers"}, (*thread).hasOwnVDSO},
		{Mechanism{"the count of memory in single pages", "a kill at a memory limit may be missing, or may not repeat"}, (*thread).countsSinglePages},
		{counterTrap, (*thread).trapsCounter},
		{Mechanism{"single-stepping", "a run in which a thread spins or computes for long may not repeat"}, (*thread).stepsOnce},
		{callStops, (*thread).stopsAtCalls}, // the last one, because it leaves the thread in a call
	}
}

// probed keeps the result of probeHost. It keeps no error, because the cause may pass.
var probed struct {
	sync.Mutex
	done    bool
	missing []Mechanism
}

// Available returns nil if programs can run here, else the reason why they cannot.
func Available() error {
	_, err := probeOnce()
	return err
}

// MissingMechanisms returns the mechanisms that have no effect on this computer, although programs can run.
func MissingMechanisms() []Mechanism {
	missing, _ := probeOnce()
	return missing
}

func probeOnce() (_ []Mechanism, err error) {
	probed.Lock()
	defer probed.Unlock()
	if !probed.done {
		var ended sync.WaitGroup
		ended.Go(func() { probed.missing, err = probeHost() }) // a supervisor keeps its goroutine on one thread for good
		ended.Wait()
		probed.done = err == nil
	}
	return slices.Clone(probed.missing), err
}

// probeHost starts a supervised process, and tests each mechanism by injecting instructions into it.
func probeHost() (missing []Mechanism, err error) {
	s, err := newSupervisor(Config{})
	if err != nil {
		return nil, err
	}
	defer s.Close()
	p, err := s.NewMachine(MachineConfig{MemoryLimit: memorySize}).Start(Command{Args: []string{"/proc/self/exe"}, Dir: "/"})
	if err != nil {
		return nil, err
	}
	err = s.guard(func() {
		for _, row := range mechanismRows() {
			works := row.works(p.threads[0])
			if !works {
				missing = append(missing, row.Mechanism)
			}
		}
	})
	if err != nil {
		return nil, err
	} else if slices.Contains(missing, callStops) {
		return nil, errors.New(callStops.Note())
	}
	return missing, nil
}

// hasFixedAddresses reports whether the kernel puts a new mapping directly below the stack. It does not with vm.legacy_va_layout.
func (t *thread) hasFixedAddresses() bool {
	at := t.must("mmap", t.syscall(unix.SYS_MMAP, 0, pageSize, unix.PROT_NONE, anonymous&^unix.MAP_FIXED))
	return at == stackTop-stackSize-stackGuard-pageSize
}

// hasOwnVDSO reports whether the program is told of the supervisor's library. A kernel without a vDSO has no entry to replace.
func (t *thread) hasOwnVDSO() bool {
	_, _, at := t.startLists()
	for t.load64(at) != 0 && t.load64(at) != atVDSO {
		at += 16
	}
	return t.load64(at+8) == sharedAt
}

// countsSinglePages writes one byte to memory that asks for a huge page.
func (t *thread) countsSinglePages() bool {
	const hugePage = 2 << 20
	t.must("mmap", t.syscall(unix.SYS_MMAP, heapAt, hugePage, unix.PROT_READ|unix.PROT_WRITE, anonymous))
	t.syscall(unix.SYS_MADVISE, heapAt, hugePage, unix.MADV_HUGEPAGE)
	before := t.p.anonymous()
	t.store(heapAt, []byte{1})
	return t.p.anonymous()-before == pageSize
}

// continueWith makes code the next instructions of the thread, followed by a breakpoint. A system call in it is getppid.
func (t *thread) continueWith(code string) {
	r := t.regs
	t.poke(r.pc(), []byte(code+breakpointCode))
	r.startCall(r.pc(), unix.SYS_GETPPID, [6]uint64{})
	t.setRegs(&r)
}

func (t *thread) trapsCounter() bool {
	for _, code := range counterReadings {
		t.continueWith(code)
		status := t.advance(unix.PTRACE_CONT, 0)
		if status.StopSignal() == unix.SIGTRAP { // a processor without the instruction gives SIGILL
			return false
		}
	}
	return true
}

func (t *thread) stepsOnce() bool {
	t.continueWith(nopCode + nopCode)
	status := t.singleStep()
	var r registers
	t.getRegs(&r)
	return status.StopSignal() == unix.SIGTRAP && r.pc() == t.regs.pc()+uint64(len(nopCode))
}

func (t *thread) stopsAtCalls() bool {
	t.continueWith(syscallCode)
	return t.advance(unix.PTRACE_CONT, 0).TrapCause() == unix.PTRACE_EVENT_SECCOMP
}
