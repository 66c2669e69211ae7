//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"trial/sim/linux/supervisor"
	"trial/sim/testkit/sweep"
)

// story is a run of a guest with a branch point.
type story struct {
	t      *testing.T
	dir    string
	guest  string
	seed   uint64
	memory int64 // the limit of the machine
	step   int   // before which the branch point is; 0 for the time at which the guest prints "point"
	base   *supervisor.Snapshot
	lead   int        // the steps from the point of the base to the branch point
	after  func(*lab) // is called at the branch point
}

// ending is what must be equal in a branch and in its cold run.
type ending struct {
	output, err string
	hash        uint64
	steps       int
	status      supervisor.Status
}

func (s story) play(b *supervisor.Branch) (e ending) {
	l := newLab(s.t, supervisor.Config{Seed: s.seed, Shortcuts: true, Branch: b}, s.dir, memoryLimit(s.memory))
	defer l.Close()
	ended, passed, based := false, false, 0
	_, err := l.m.Start(supervisor.Command{Args: self(s.guest).Args, Env: []string{"PATH=/usr/bin:/bin"}, Dir: s.dir,
		Output: func(_ int, line string) { e.output += line + "\n" }, Exited: func(status supervisor.Status) { ended, e.status = true, status }})
	for ; err == nil && !ended && l.Next() < 2*time.Hour; e.steps++ {
		due := s.step > 0 && e.steps >= s.step && l.Obstacle() == nil || strings.Contains(e.output, "point\n")
		if due && based == 0 {
			based, err = e.steps, b.BasePoint(0)
		}
		if due && !passed && err == nil && e.steps >= based+s.lead {
			passed, err = true, b.Point(0)
			if s.after != nil {
				s.after(l)
			}
		}
		if err == nil {
			l.AdvanceTo(l.Next())
			err = l.Step()
		}
	}
	if err != nil {
		e.err = err.Error()
	}
	e.hash = l.Hash()
	return e
}

func (s story) branch(sn *supervisor.Snapshot) (e ending, void error) {
	void = sn.RunOn(s.t.Context(), s.base, func(b *supervisor.Branch) { e = s.play(b) })
	return e, void
}

// expect runs branches side by side.
func (s story) expect(sn *supervisor.Snapshot, branches int, want ending) {
	var all sync.WaitGroup
	for range branches {
		all.Go(func() {
			got, void := s.branch(sn)
			if got != want || void != nil || !sn.Ready() {
				s.t.Errorf("%s from step %d: %v, %v\nbranch: %+v\ncold: %+v", s.guest, s.step, void, sn.Err(), got, want)
			}
		})
	}
	all.Wait()
}

func TestABranchFromAnyStepEqualsItsColdRun(t *testing.T) {
	names := []string{"files", "tcp", "processes", "signals", "shared", "threads", "locks", "copies", "queued", "robust", "spin",
		"unix", "descriptors", "host files", "contents", "proc", "pipes", "named pipes", "sigio", "inotify", "jobs",
		"orphans", "pidfd", "semaphores", "counter", "programs", "ancillary", "polls", "epolls"}
	points := sweep.Runs(t, 1)
	for _, guest := range names {
		s := story{t: t, dir: newDir(t), guest: guest}
		cold := s.play(nil)
		if cold.err != "" || cold.output == "" {
			t.Fatalf("%s: %+v", guest, cold)
		}
		for i := range points {
			var sn supervisor.Snapshot
			s.step = cold.steps * (i + 2) / (points + 2)
			s.expect(&sn, 2, cold)
			sn.Release()
		}
	}
}

func TestBranchesKeepWhatAForkSharesOrLoses(t *testing.T) {
	s := story{t: t, dir: newDir(t), guest: "warm"}
	native := self(s.guest)
	native.Dir = newDir(t)
	cold, want := s.play(nil), string(ok(native.CombinedOutput()))
	if cold.output != want {
		t.Fatalf("cold: %+v\nLinux: %s", cold, want)
	}
	var sn supervisor.Snapshot
	defer sn.Release()
	s.expect(&sn, 3, cold)

	s.after = func(l *lab) { l.m.Stall(1, time.Minute, func(string) {}) }
	stalled := s.play(nil)
	if stalled.hash == cold.hash {
		t.Fatal("the stall has changed nothing")
	}
	s.expect(&sn, 1, stalled)
}

func TestSnapshotsShareTheirBase(t *testing.T) {
	guests := []string{"warm", "threads", "files", "signals", "shared", "processes"}
	for _, guest := range guests[:min(sweep.Runs(t, 2), len(guests))] {
		s := story{t: t, dir: newDir(t), guest: guest, base: new(supervisor.Snapshot), memory: when[int64](guest == "threads", 1<<30)}
		cold := s.play(nil)
		s.step = when(guest != "warm", cold.steps*2/3)
		empty := held()
		var first, second supervisor.Snapshot
		s.expect(&first, 2, cold)
		s.lead = when(guest != "warm", cold.steps/8)
		s.expect(&second, 1, cold)
		if !s.base.Ready() {
			t.Errorf("%s: the base has no copy: %v", guest, s.base.Err())
		}
		s.base.Release()
		first.Release()
		s.expect(&second, 1, cold)
		second.Release()
		if end := held(); end[0] > empty[0] || end[1] > empty[1] {
			t.Errorf("%s: %v descriptors and children, and %v before", guest, end, empty)
		}
	}
}

func TestAChangeThatACopyWouldMissMakesTheBranchVoid(t *testing.T) {
	var alone, base, onBase supervisor.Snapshot
	defer base.Release()
	s := story{t: t, dir: newDir(t), guest: "private mapping"}
	for _, sn := range []*supervisor.Snapshot{&alone, &onBase, &onBase} {
		defer sn.Release()
		_, void := s.branch(sn)
		if void == nil || !strings.Contains(void.Error(), "has mapped privately") {
			t.Error(void)
		}
		s.base = &base
	}
}

func TestARunWithAnObstacleContinuesCold(t *testing.T) {
	var sn supervisor.Snapshot
	defer sn.Release()
	dir, output := newDir(t), ""
	void := sn.Run(t.Context(), func(b *supervisor.Branch) {
		l := newLab(t, supervisor.Config{Branch: b}, dir)
		defer l.Close()
		_, err := l.m.Start(supervisor.Command{Args: self("processes").Args, Dir: dir, Output: func(int, string) {}})
		for err == nil && l.Obstacle() == nil && l.Next() < time.Hour { // Go starts a process by vfork
			l.AdvanceTo(l.Next())
			err = l.Step()
		}
		err = b.Point(0)
		if err == nil {
			output, _ = l.try("list", "old")
		}
	})
	if void != nil || output == "" || sn.Err() == nil || !strings.Contains(sn.Err().Error(), "in the middle of clone") {
		t.Errorf("%v, %q, %v", void, output, sn.Err())
	}
}

// held returns the numbers of descriptors and children of this process.
func held() [2]int { return [2]int{len(ok(os.ReadDir("/proc/self/fd"))), len(childrenOf(os.Getpid()))} }

func TestBranchesLeaveNothingBehind(t *testing.T) {
	s := story{t: t, dir: newDir(t), guest: "warm"}
	cold := s.play(nil)
	var sn supervisor.Snapshot
	empty := held()
	s.expect(&sn, 1, cold)
	one := held()
	s.expect(&sn, 3, cold)
	many := held()
	sn.Release()
	end := held()
	for i, what := range []string{"descriptors", "children"} { // the collector may close files of other tests
		if one[i] <= end[i] || many[i] > one[i] || end[i] > empty[i] {
			t.Errorf("%s: %d at first, %d after one branch, %d after four, %d at the end", what, empty[i], one[i], many[i], end[i])
		}
	}
}

func TestNoCopyOutlivesAKilledSupervisor(t *testing.T) { killSupervisor(t, "supervise copies", 2) }

func TestACopyListsTheMappingsOfItsOriginal(t *testing.T) {
	var sn supervisor.Snapshot
	defer sn.Release()
	s := story{t: t, dir: newDir(t), guest: "maps"}
	s.expect(&sn, 1, s.play(nil))
}

func TestBranchesNeedNoRoot(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("all other tests show that")
	}
	const nobody = 65534
	dir := newDir(t)
	err := errors.Join(os.Chmod(dir, 0o755), os.WriteFile(dir+"/test", ok(os.ReadFile("/proc/self/exe")), 0o755))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(dir+"/test", "-test.v", "-test.run", "TestBranchesKeep|TestNoCopyOutlives")
	cmd.Dir, cmd.Env, cmd.SysProcAttr = dir, []string{}, &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	out, err := cmd.CombinedOutput()
	if err != nil || bytes.Count(out, []byte("--- PASS")) != 2 {
		t.Errorf("%v\n%s", err, out)
	}
}
