//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// A machine has at most so many processes, threads, and processes that have ended and that no parent has waited for. Its memory
// is memorySize.
const mostProcesses, mostThreads, mostZombies = 1000, 8000, 30_000

// mayStart reports whether the limits of the process allow another thread or process. It ends the run at those of the machine.
func (t *thread) mayStart(isThread bool) bool {
	var processes, threads int
	for _, p := range t.p.m.processes {
		processes, threads = processes+when(!p.ended, 1), threads+when(!p.ended, len(p.threads))
	}
	const wayOut = "Look for a loop that starts them without end"
	switch {
	case uint64(threads) >= t.p.limits[unix.RLIMIT_NPROC].Cur:
		return false
	case threads >= mostThreads:
		t.stuck(wayOut, "wants more than the %d threads that a machine can have", mostThreads)
	case processes >= mostProcesses && !isThread:
		t.stuck(wayOut, "wants more than the %d processes that a machine can have", mostProcesses)
	case len(t.p.m.processes)-processes >= mostZombies:
		t.stuck("Let parents wait for their children", "starts a process while %d zombies exist, which is the limit of a machine", mostZombies)
	}
	return true
}

// checkMemory ends the run if the machine of a thread that has just run is full, or if the host is nearly so.
func (t *thread) checkMemory() {
	p, m := t.p, t.p.m
	p.resident = fieldsOf(t.proc("status"), "RssAnon:", "RssShmem:") << 10
	if m.resident() > memorySize {
		for _, o := range m.processes { // a page that processes share counts once
			o.resident = when(!o.ended, fieldsOf("/proc/"+strconv.Itoa(o.real)+"/smaps_rollup", "Pss_Anon:", "Pss_Shmem:")<<10)
		}
	}
	if m.resident() > memorySize {
		m.largest().stuck("Look for memory that grows without end", "has %s of memory, and a machine has %s in all", megabytes(m.largest().p.resident), megabytes(memorySize))
	}
	left, short := t.s.memory.short()
	if short {
		largest := m.largest()
		largest.stuck("Look for memory, files or processes that grow without end, or try fewer --jobs",
			"has %s of memory, and the host has only %s left", megabytes(largest.p.resident), megabytes(left))
	}
}

func (m *Machine) resident() (sum int64) {
	for _, p := range m.processes {
		sum += when(!p.ended, p.resident)
	}
	return sum
}

// largest returns a thread of the process that has most memory.
func (m *Machine) largest() *thread {
	running := slices.DeleteFunc(slices.Clone(m.processes), func(p *Process) bool { return p.ended })
	return slices.MaxFunc(running, func(a, b *Process) int { return int(a.resident - b.resident) }).threads[0]
}

func megabytes(n int64) string { return fmt.Sprint(max(n, 0)>>20, " MB") }
