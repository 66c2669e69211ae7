package supervisor

import (
	"debug/elf"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor/internal/rdtsc"
)

const (
	auditArch   = unix.AUDIT_ARCH_X86_64
	elfMachine  = elf.EM_X86_64
	machineName = "x86_64"
	syscallCode = "\x0f\x05"

	nopCode, breakpointCode = "\x90", "\xcc"

	canRewriteReaders  = true
	withoutCounterTrap = "Trial rewrites the instructions rdtsc that it finds in programs and libraries; with others, as in generated code, a seed may give different runs"

	// The kernel puts a program below sharedAt, and its loader above.
	sharedAt, memoryEnd = 0x6f00_0000_0000, 0x7fff_ffff_f000
	keepsKernelVDSO     = false

	epollEventSize          = 12     // struct epoll_event is packed
	largeFile               = 0x8000 // O_LARGEFILE, which Linux adds to each open
	cloneChildTID, cloneTLS = 3, 4   // among the arguments of clone
)

// counterReadings are the instructions that the trap must stop.
var counterReadings = [...]string{rdtsc.RDTSC, rdtsc.RDTSCP}

// linkCount is nlink_t.
type linkCount = uint64

// semaphoreStatus returns struct semid_ds without its permissions.
func semaphoreStatus(used, count uint64) []byte { return words(used, 0, 0, 0, count, 0, 0) }

func cpuInfo() string {
	return "processor\t: 0\nvendor_id\t: unknown\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\nsiblings\t: 1\n" +
		"core id\t\t: 0\ncpu cores\t: 1\nflags\t\t: fpu tsc cx8 cmov mmx fxsr sse sse2 syscall lm\n"
}

// processorVector returns the entries of the auxiliary vector that hide the host's processor.
func processorVector() map[uint64]uint64 {
	// All of x86-64 have these features, and none needs more stack for a signal.
	return map[uint64]uint64{atFeatures: 0x078b_fbff, atFeatures2: 0, atSignalStack: 12 << 10}
}

// prepareProcessor makes the instructions of a new program fault that read the time stamp counter.
func (t *thread) prepareProcessor() {
	t.must("prctl", t.syscall(unix.SYS_PRCTL, unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV))
}
