//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// A machine with a MemoryLimit is killed at the first stop at which it uses more. It uses the private anonymous pages that its
// processes have touched. That is less than a control group counts, but it follows only from what the programs have done:
//
//   - reserved addresses do not count, and huge pages are off, so each page is one that a program has written to
//   - a page counts although the host has swapped it out, or although an image shares it
//   - the page cache, shared memory and the memory of the kernel depend on the host, and do not count
//   - MADV_FREE would leave it to the host when pages go, so they go at once
//
// A count walks the page tables, which takes milliseconds. But each new page needs a fault or a write of the supervisor. So the
// next count is due only when those may have filled the room. The times of counts differ between runs; that of the kill does not.

// largeMapping is the size from which mmap and munmap stop a thread, so that a loop which only allocates has stops.
const largeMapping = 128 << 10

func (m *Machine) isLimited() bool { return m.cfg.MemoryLimit > 0 }

// limitMemory prepares the first process of a command. Its children inherit that.
func (t *thread) limitMemory() {
	if t.p.m.isLimited() {
		t.must("prctl", t.syscall(unix.SYS_PRCTL, unix.PR_SET_THP_DISABLE, 1))
	}
}

// setHugePages is PR_SET_THP_DISABLE.
func (t *thread) setHugePages() int64 { return when(!t.p.m.isLimited(), native) }

func (t *thread) madvise() int64 {
	if t.arg[2] == unix.MADV_FREE && t.p.m.isLimited() {
		return t.syscall(unix.SYS_MADVISE, t.arg[0], t.arg[1], unix.MADV_DONTNEED)
	}
	return native
}

// noteFaults takes the faults of a process since its last stop from the room.
func (p *Process) noteFaults(u *unix.Rusage) {
	faults := u.Minflt + u.Majflt
	p.m.room -= max(faults-p.faults, 0) * pageSize
	p.faults = faults
	if faults == 0 { // the kernel does not count them
		p.m.room = 0
	}
}

// noteWrite takes the pages from the room that the supervisor may touch for a write.
func (p *Process) noteWrite(bytes, spans int) { p.m.room -= int64(bytes + 2*spans*pageSize) }

// forgetFaults is called when the process has become a copy, which has its own faults.
func (p *Process) forgetFaults() { p.faults, p.m.room = 0, 0 }

// anonymous counts the bytes of the process, without the tape.
func (p *Process) anonymous() int64 {
	if p.ended || p.sharesMemory && !p.hasExecuted {
		return 0
	}
	return fieldsOf("/proc/"+strconv.Itoa(p.real)+"/smaps_rollup", "Anonymous:", "Swap:") << 10
}

// inheritMemory notes what a new process shares with its parent.
func (p *Process) inheritMemory() {
	if p.m.isLimited() {
		p.inherited = taped(&p.m.s.tape, p.anonymous)
	}
}

// usedMemory counts the bytes of the machine, without the tape. Only root could see which pages a fork still shares. So it
// counts only with what it has beyond its size at the start.
func (m *Machine) usedMemory() int64 {
	var sum, largest int64
	for _, p := range m.processes {
		n := p.anonymous()
		sum, largest = sum+max(n-p.inherited, 0), max(largest, n)
	}
	return max(sum, largest)
}

// enforceLimit kills all processes if they use too much, as memory.oom.group does in Kubernetes. It reports whether it has.
func (m *Machine) enforceLimit() bool {
	if !m.isLimited() || m.frozen != nil {
		return false
	}
	var used int64 // 0 within the limit
	m.s.tape.ask(askSize, bytesOf(&used), func() {
		if m.room <= 0 {
			m.room = m.cfg.MemoryLimit - m.usedMemory()
			used = when(m.room < 0, m.cfg.MemoryLimit-m.room)
		}
	})
	if used == 0 {
		return false
	}
	for _, p := range slices.Clone(m.processes) {
		p.overLimit = OverLimit{Used: used, Limit: m.cfg.MemoryLimit}
		p.end(unix.WaitStatus(unix.SIGKILL))
	}
	return true
}

// shown returns a count as programs see it: in whole megabytes, so that few runs depend on a single page.
func (m *Machine) shown(count func() int64) int64 {
	return max(taped(&m.s.tape, count)>>20, 1) << 20
}

// shownSizes returns the sizes that /proc has for a process. They are fixed unless the machine has a limit.
func (p *Process) shownSizes() (virtual, resident int64) {
	if !p.m.isLimited() {
		return virtualSize, residentSize
	}
	resident = p.m.shown(p.anonymous)
	return virtualSize + resident, resident
}

// limitFiles makes the files of a control group with a limit. A JVM before version 25 looks at that group only if it finds /proc/cgroups.
func (m *Machine) limitFiles() {
	for _, f := range [][2]string{
		{"/proc/cgroups", "#subsys_name\thierarchy\tnum_cgroups\tenabled\ncpuset\t0\t1\t1\ncpu\t0\t1\t1\ncpuacct\t0\t1\t1\nblkio\t0\t1\t1\nmemory\t0\t1\t1\npids\t0\t1\t1"},
		{"/sys/fs/cgroup/memory.max", decimal(m.cfg.MemoryLimit)},
		{"/sys/fs/cgroup/memory.low", "0"},
		{"/sys/fs/cgroup/memory.min", "0"},
		{"/sys/fs/cgroup/memory.oom.group", "1"},
		{"/sys/fs/cgroup/memory.swap.max", "0"},
		{"/sys/fs/cgroup/memory.swap.current", "0"},
	} {
		m.generated(f[0], func(*thread) string { return f[1] + "\n" })
	}
	m.generated("/sys/fs/cgroup/memory.current", func(*thread) string { return decimal(m.shown(m.usedMemory)) + "\n" })
	m.generated("/sys/fs/cgroup/memory.stat", func(*thread) string {
		return fmt.Sprintf("anon %d\nfile 0\nkernel 0\nshmem 0\nfile_mapped 0\ninactive_anon 0\nactive_anon %[1]d\ninactive_file 0\nactive_file 0\n", m.shown(m.usedMemory))
	})
}
