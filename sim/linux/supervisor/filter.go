//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// filter returns the seccomp program. It stops the thread at every call that needs the supervisor.
//
// A seed must give the same run in a container, where Docker's filter fails some calls before the supervisor can see them. So
// such a call is either refused with Docker's error and is no event, or it gets its result here: of two filters that both
// return an error, the later one decides.
func (c *callTable) filter(limitsMemory bool) (program []byte) {
	add := func(code uint16, jt, jf uint8, k uint32) {
		program = append(program, bytesOf(&unix.SockFilter{Code: code, Jt: jt, Jf: jf, K: k})...)
	}
	const load, equal, ret = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ, unix.BPF_RET
	const number, arch, firstArgument, secondArgument, thirdArgument, fourthArgument = 0, 4, 16, 24, 32, 40 // offsets in struct seccomp_data
	const noSuchCall = unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)
	add(load, 0, 0, arch)
	add(equal, 1, 0, auditArch)
	add(ret, 0, 0, noSuchCall)
	add(load, 0, 0, number)
	returnIf := func(nr, argument uint32, test uint16, value, action uint32) {
		add(equal, 0, 4, nr)
		add(load, 0, 0, argument)
		add(test, 0, 1, value)
		add(ret, 0, 0, action)
		add(load, 0, 0, number)
	}
	if limitsMemory {
		returnIf(unix.SYS_MMAP, secondArgument, unix.BPF_JMP|unix.BPF_JGE, largeMapping, unix.SECCOMP_RET_TRACE)
		returnIf(unix.SYS_MUNMAP, secondArgument, unix.BPF_JMP|unix.BPF_JGE, largeMapping, unix.SECCOMP_RET_TRACE)
		returnIf(unix.SYS_MADVISE, thirdArgument, equal, unix.MADV_FREE, unix.SECCOMP_RET_TRACE)
	}
	for nr := range c {
		if e := &c[nr]; e.class == classPassed {
			add(equal, 0, 1, uint32(nr))
			add(ret, 0, 0, unix.SECCOMP_RET_ALLOW)
		} else if e.class == classRefused && e.is(unnamed) {
			add(equal, 0, 1, uint32(nr))
			add(ret, 0, 0, unix.SECCOMP_RET_ERRNO|uint32(e.errno))
		}
	}
	answer := func(nr uint32, test uint16, first uint32, no unix.Errno) {
		returnIf(nr, firstArgument, test, first, unix.SECCOMP_RET_ERRNO|uint32(no))
	}
	const fixedAddresses = 0x40000 // ADDR_NO_RANDOMIZE
	answer(unix.SYS_PERSONALITY, equal, fixedAddresses, 0)
	answer(unix.SYS_SOCKET, equal, unix.AF_DECnet, unix.EAFNOSUPPORT)
	answer(unix.SYS_SOCKET, unix.BPF_JMP|unix.BPF_JGT, unix.AF_PACKET, unix.EAFNOSUPPORT)
	if canRewriteReaders { // see needsRewriting
		add(equal, 0, 6, unix.SYS_MMAP)
		add(load, 0, 0, fourthArgument)
		add(unix.BPF_JMP|unix.BPF_JSET, 3, 0, unix.MAP_ANONYMOUS)
		add(load, 0, 0, thirdArgument)
		add(unix.BPF_JMP|unix.BPF_JSET, 0, 1, unix.PROT_EXEC)
		add(ret, 0, 0, unix.SECCOMP_RET_TRACE)
		add(load, 0, 0, number)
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
	program, shared := t.s.calls.filter(t.p.m.isLimited()), &t.s.shared
	header := shared.scratch(words(uint64(len(program)/8), shared.scratch(program)))
	ret := t.syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW, header)
	if ret < 0 {
		check(&forbidden{"seccomp", unix.Errno(-ret)})
	}
}
