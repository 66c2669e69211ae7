//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
)

var _ = addGuests(map[string]func(){
	"grow": growGuest, "stay small": staySmallGuest, "spike": spikeGuest, "two children": twoChildrenGuest, "hold": holdGuest, "cgroup": cgroupGuest,
})

const testLimit = 64 << 20

func reserveMB(megabytes int) []byte {
	return ok(unix.Mmap(-1, 0, megabytes<<20, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS|unix.MAP_NORESERVE))
}

func touch(b []byte, step int) []byte {
	for i := 0; i < len(b); i += step {
		b[i] = 1
	}
	return b
}

func growGuest() {
	for n := range 1000 {
		touch(reserveMB(1), pageSize)
		fmt.Println(n)
		if n == 20 {
			fmt.Println("point")
		}
		time.Sleep(time.Millisecond)
	}
}

// staySmallGuest does what looks like much memory, and is none.
func staySmallGuest() {
	sparse := reserveMB(1024)
	_ = unix.Prctl(unix.PR_SET_THP_DISABLE, 0, 0, 0, 0)
	_ = unix.Madvise(sparse, unix.MADV_HUGEPAGE)
	touch(sparse, 2<<20)
	for range 4 {
		say("free", unix.Madvise(touch(reserveMB(30), pageSize), unix.MADV_FREE))
	}
	touch(reserveMB(36), pageSize)
	child, _, _ := unix.RawSyscall(unix.SYS_CLONE, uintptr(unix.SIGCHLD), 0, 0)
	for child == 0 {
		_, _, _ = unix.RawSyscall6(unix.SYS_PPOLL, 0, 0, 0, 0, 0, 0)
	}
	time.Sleep(time.Second)
	ok(os.ReadFile("/sys/fs/cgroup/memory.current"))
	for range 4 { // the memory is counted again
		say("unmap", unix.Munmap(touch(reserveMB(10), pageSize)))
	}
}

func spikeGuest() {
	_ = unix.Munmap(touch(reserveMB(80), pageSize))
	fmt.Println("survived")
}

func holdGuest() {
	touch(reserveMB(35), pageSize)
	time.Sleep(time.Minute)
}

func twoChildrenGuest() {
	say("start", self("hold").Start())
	say("run", self("hold").Run())
}

func cgroupGuest() {
	touch(reserveMB(40), pageSize)
	var limit, current, size, resident int64
	ok(fmt.Sscan(string(ok(os.ReadFile("/sys/fs/cgroup/memory.max"))), &limit))
	ok(fmt.Sscan(string(ok(os.ReadFile("/sys/fs/cgroup/memory.current"))), &current))
	ok(fmt.Sscan(string(ok(os.ReadFile("/proc/self/statm"))), &size, &resident))
	fmt.Println(limit>>20, current>>20/20*20, resident*pageSize>>20/20*20, strings.Contains(string(ok(os.ReadFile("/proc/cgroups"))), "memory\t0"))
}

func TestOnlyUsedMemoryCountsForTheLimit(t *testing.T) {
	for guest, killed := range map[string]bool{"stay small": false, "hold": false, "spike": true, "two children": true} {
		l := newLab(t, supervisor.Config{Seed: 1}, newDir(t), memoryLimit(testLimit))
		output, err := l.try(guest)
		l.Close()
		if killed != (err != nil) || killed && (!strings.HasPrefix(err.Error(), "killed at its memory limit of 64 MB, with ") || strings.Contains(output, "survived")) {
			t.Errorf("%s: %v\n%s", guest, err, output)
		}
	}
}

func TestProgramsSeeTheLimitAndTheirMemory(t *testing.T) {
	l := newLab(t, supervisor.Config{Seed: 1}, newDir(t), memoryLimit(testLimit))
	defer l.Close()
	if got, want := l.run("cgroup"), "64 40 40 true\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTheKillAtTheLimitRepeatsInBranches(t *testing.T) {
	s := story{t: t, dir: newDir(t), guest: "grow", seed: 1, memory: testLimit}
	cold := s.play(nil)
	if cold.status.Used <= testLimit || cold.status.Used > testLimit+1<<20 || !strings.Contains(cold.output, "\n50\n") {
		t.Fatalf("%v\n%s", cold.status, cold.output)
	}
	sn := &supervisor.Snapshot{}
	defer sn.Release()
	s.expect(sn, 3, cold)
}
