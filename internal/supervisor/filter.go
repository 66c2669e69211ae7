//go:build linux && amd64

package supervisor

import "golang.org/x/sys/unix"

// unseen are the system calls that run without a stop: they do not wait, change nothing outside the process, and their results
// follow from what the program has done before. mmap of private memory is one of them, too.
var unseen = []uint32{
	unix.SYS_LSEEK, unix.SYS_MPROTECT, unix.SYS_RT_SIGPROCMASK, unix.SYS_PREAD64, unix.SYS_MUNMAP, unix.SYS_MADVISE,
	unix.SYS_MREMAP, unix.SYS_RT_SIGRETURN, unix.SYS_SIGALTSTACK, unix.SYS_PREADV, unix.SYS_ARCH_PRCTL, unix.SYS_SET_ROBUST_LIST,
	unix.SYS_FADVISE64, unix.SYS_MEMBARRIER, unix.SYS_MINCORE, unix.SYS_PKEY_ALLOC, unix.SYS_PKEY_FREE, unix.SYS_PKEY_MPROTECT,
}

// absent are the system calls that fail as on an old kernel. Programs then use others with the same effect.
var absent = []uint32{
	unix.SYS_CLONE3, unix.SYS_RSEQ, unix.SYS_STATX, unix.SYS_CLOSE_RANGE, unix.SYS_OPENAT2, unix.SYS_PIDFD_OPEN,
	unix.SYS_PIDFD_SEND_SIGNAL, unix.SYS_EPOLL_PWAIT2, unix.SYS_COPY_FILE_RANGE, unix.SYS_SPLICE, unix.SYS_GET_MEMPOLICY,
	unix.SYS_SET_MEMPOLICY, unix.SYS_MBIND, unix.SYS_PREADV2, unix.SYS_PWRITEV2, unix.SYS_FCHMODAT2, unix.SYS_SCHED_GETATTR,
	unix.SYS_SCHED_SETATTR, unix.SYS_FUTEX_WAITV, unix.SYS_MSEAL,
}

// filter returns the seccomp program. Every call that it does not list stops the thread.
func filter() (program []byte) {
	add := func(code uint16, jt, jf uint8, k uint32) {
		program = append(program, bytesOf(&unix.SockFilter{Code: code, Jt: jt, Jf: jf, K: k})...)
	}
	const load, equal, ret = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ, unix.BPF_RET
	const number, arch, fourthArgument = 0, 4, 40 // offsets in struct seccomp_data
	const noSuchCall = unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)
	add(load, 0, 0, arch)
	add(equal, 1, 0, auditArch)
	add(ret, 0, 0, noSuchCall)
	add(load, 0, 0, number)
	for _, nr := range unseen {
		add(equal, 0, 1, nr)
		add(ret, 0, 0, unix.SECCOMP_RET_ALLOW)
	}
	for _, nr := range absent {
		add(equal, 0, 1, nr)
		add(ret, 0, 0, noSuchCall)
	}
	add(equal, 0, 3, unix.SYS_MMAP)
	add(load, 0, 0, fourthArgument)
	add(unix.BPF_JMP|unix.BPF_JSET, 1, 0, unix.MAP_SHARED)
	add(ret, 0, 0, unix.SECCOMP_RET_ALLOW)
	add(ret, 0, 0, unix.SECCOMP_RET_TRACE)
	return program
}

// installFilter makes the thread, and all that it starts, stop at system calls.
func (t *thread) installFilter() {
	t.must("prctl", t.syscall(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1))
	t.trapCounter()
	program, shared := filter(), &t.s.shared
	header := shared.scratch(words(uint64(len(program)/8), shared.scratch(program)))
	if ret := t.syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW, header); ret < 0 {
		check(&forbidden{"seccomp", unix.Errno(-ret)})
	}
}
