package supervisor

import (
	"debug/elf"
	"strings"

	"golang.org/x/sys/unix"
)

const (
	auditArch   = unix.AUDIT_ARCH_AARCH64
	elfMachine  = elf.EM_AARCH64
	machineName = "aarch64"
	syscallCode = "\x01\x00\x00\xd4" // svc #0

	nopCode, breakpointCode = "\x1f\x20\x03\xd5", "\x00\x00\x20\xd4" // nop; brk #0

	canRewriteReaders  = false
	withoutCounterTrap = "if a program reads cntvct_el0, a seed may give different runs"

	// The kernel puts a program below sharedAt, and its loader above, even with the largest vm.mmap_rnd_bits.
	sharedAt, memoryEnd = 0xd000_0000_0000, 1 << 48
	// keepsKernelVDSO is set because a signal handler returns to code in that library. Programs are not told its address.
	keepsKernelVDSO = true

	epollEventSize          = 16
	largeFile               = 0x20000 // O_LARGEFILE, which Linux adds to each open
	cloneChildTID, cloneTLS = 4, 3    // among the arguments of clone
)

// counterReadings are the instructions that the trap must stop.
var counterReadings = [...]string{string(le.AppendUint32(nil, mrsCounter))}

// linkCount is nlink_t.
type linkCount = uint32

// semaphoreStatus returns struct semid_ds without its permissions.
func semaphoreStatus(used, count uint64) []byte { return words(used, 0, count, 0, 0) }

// commonFeatures are the features that Apple's processors and servers since Neoverse N1 share, by their bits in AT_HWCAP. Programs
// are told of no others. So they use neither the random numbers of the hardware, nor SVE and SME, whose registers a branch would lose.
var commonFeatures = [...]string{0: "fp", "asimd", 3: "aes", "pmull", "sha1", "sha2", "crc32", "atomics", "fphp", "asimdhp",
	12: "asimdrdm", 15: "lrcpc", "dcpop", 20: "asimddp"}

// features returns the common features that the host has.
func features() (bits uint64, names []string) {
	ofHost := hostFeatures()
	for i, name := range commonFeatures {
		if name != "" && ofHost&(1<<i) != 0 {
			bits, names = bits|1<<i, append(names, name)
		}
	}
	return bits, names
}

func cpuInfo() string {
	_, names := features()
	return "processor\t: 0\nBogoMIPS\t: 2000.00\nFeatures\t: " + strings.Join(names, " ") +
		"\nCPU implementer\t: 0x00\nCPU architecture: 8\nCPU variant\t: 0x0\nCPU part\t: 0x000\nCPU revision\t: 0\n"
}

// processorVector returns the entries of the auxiliary vector that hide the host's processor, with or without an image.
func processorVector() map[uint64]uint64 {
	const atFeatures3, atFeatures4 = 29, 30
	bits, _ := features()
	return map[uint64]uint64{atFeatures: bits, atFeatures2: 0, atFeatures3: 0, atFeatures4: 0, atSignalStack: 12 << 10}
}

// prepareProcessor makes the instructions of a new program fault that read the counter. It also turns off the authentication of
// pointers, whose random keys would get into each return address on a stack. execve resets both.
func (t *thread) prepareProcessor() {
	const keys = unix.PR_PAC_APIAKEY | unix.PR_PAC_APIBKEY | unix.PR_PAC_APDAKEY | unix.PR_PAC_APDBKEY
	t.must("prctl", t.syscall(unix.SYS_PRCTL, unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV))
	t.syscall(unix.SYS_PRCTL, unix.PR_PAC_SET_ENABLED_KEYS, keys, 0) // it fails on a processor without them
}
