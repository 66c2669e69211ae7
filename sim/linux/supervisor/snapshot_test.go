//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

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
	base   *Snapshot
	lead   int        // the steps from the point of the base to the branch point
	after  func(*lab) // is called at the branch point
}

// ending is what must be equal in a branch and in its cold run.
type ending struct {
	output, err string
	hash        uint64
	steps       int
	status      Status
}

func (s story) play(b *Branch) (e ending) {
	l := newLimitedLab(s.t, Config{Seed: s.seed, Shortcuts: true, Branch: b}, s.dir, s.memory)
	defer l.Close()
	ended, passed, based := false, false, 0
	_, err := l.m.Start(Command{Args: self(s.guest).Args, Env: []string{"PATH=/usr/bin:/bin"}, Dir: s.dir,
		Output: func(_ int, line string) { e.output += line + "\n" }, Exited: func(status Status) { ended, e.status = true, status }})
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

func (s story) branch(sn *Snapshot) (e ending, void error) {
	void = sn.RunOn(s.t.Context(), s.base, func(b *Branch) { e = s.play(b) })
	return e, void
}

// expect runs branches side by side.
func (s story) expect(sn *Snapshot, branches int, want ending) {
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
			var sn Snapshot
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
	var sn Snapshot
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
	for _, guest := range []string{"warm", "files", "threads", "signals", "shared", "processes"} {
		s := story{t: t, dir: newDir(t), guest: guest, base: new(Snapshot), memory: when[int64](guest == "threads", 1<<30)}
		cold := s.play(nil)
		s.step = when(guest != "warm", cold.steps*2/3)
		empty := held()
		var first, second Snapshot
		s.expect(&first, 2, cold)
		s.lead = when(guest != "warm", cold.steps/8)
		s.expect(&second, 1, cold)
		if first.base == nil || second.base == nil {
			t.Errorf("%s: a snapshot has started the program again: %v", guest, s.base.Err())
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

func TestShelvedFilesBranch(t *testing.T) {
	var sn Snapshot
	defer sn.Release()
	dir := newDir(t)
	for range 3 {
		void := sn.Run(t.Context(), func(b *Branch) {
			l := newLab(t, Config{Branch: b}, dir)
			defer l.Close()
			c := l.newContent()
			defer c.free()
			c.writeText("old")
			c.shelve()
			err := b.Point(0)
			if got := string(c.all()); got != "old" || err != nil {
				t.Errorf("%q, %v", got, err)
			}
			c.writeText("newer")
		})
		if void != nil {
			t.Error(void)
		}
	}
}

func TestAnotherBeginningIsNoticed(t *testing.T) {
	var sn Snapshot
	defer sn.Release()
	s := story{t: t, dir: newDir(t), guest: "threads", step: 60}
	s.expect(&sn, 1, s.play(nil))
	s.seed++
	_, void := s.branch(&sn)
	if !errors.Is(void, errLeftTape) || sn.Ready() {
		t.Fatalf("%v, ready: %v", void, sn.Ready())
	}
	got, void := s.branch(&sn)
	if want := s.play(nil); got != want || void != nil {
		t.Errorf("the next run is not cold: %v, %+v, want %+v", void, got, want)
	}
}

func TestAChangeThatACopyWouldMissMakesTheBranchVoid(t *testing.T) {
	var alone, base, onBase Snapshot
	defer base.Release()
	s := story{t: t, dir: newDir(t), guest: "private mapping"}
	for _, sn := range []*Snapshot{&alone, &onBase, &onBase} {
		defer sn.Release()
		_, void := s.branch(sn)
		if void == nil || !strings.Contains(void.Error(), "has mapped privately") {
			t.Error(void)
		}
		s.base = &base
	}
}

func TestARunWithAnObstacleContinuesCold(t *testing.T) {
	var sn Snapshot
	defer sn.Release()
	dir, output := newDir(t), ""
	void := sn.Run(t.Context(), func(b *Branch) {
		l := newLab(t, Config{Branch: b}, dir)
		defer l.Close()
		_, err := l.m.Start(Command{Args: self("processes").Args, Dir: dir, Output: func(int, string) {}})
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

func TestAKilledImageMakesTheBranchVoid(t *testing.T) {
	var sn Snapshot
	defer sn.Release()
	s := story{t: t, dir: newDir(t), guest: "warm"}
	s.expect(&sn, 1, s.play(nil))
	real := sn.worlds[0].images[1].real
	_ = unix.Kill(real, unix.SIGKILL)
	awaitEnd(t, real)
	_, void := s.branch(&sn)
	if void == nil || sn.Ready() {
		t.Errorf("%v, ready: %v", void, sn.Ready())
	}
}

func TestAReplayHasNoIdsOfProcesses(t *testing.T) {
	var sn Snapshot
	defer sn.Release()
	s := story{t: t, dir: newDir(t), guest: "warm"}
	s.expect(&sn, 1, s.play(nil))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	void := sn.Run(ctx, func(b *Branch) {
		l := newLab(t, Config{Shortcuts: true, Branch: b}, s.dir)
		defer l.Close()
		p, err := l.m.Start(Command{Args: self(s.guest).Args, Dir: s.dir})
		for err == nil && len(p.threads) < 2 {
			err = l.Step()
		}
		if err != nil || p.real < noID || p.threads[1].real < noID {
			t.Errorf("%v, id %d", err, p.real)
		}
		cancel()
	})
	if void != nil || !sn.Ready() {
		t.Errorf("an interrupted replay has spoiled the snapshot: %v", void)
	}
}

// held returns the numbers of descriptors and children of this process.
func held() (n [2]int) {
	n[0] = len(ok(os.ReadDir("/proc/self/fd")))
	for _, e := range ok(os.ReadDir("/proc")) {
		id, _ := strconv.Atoi(e.Name())
		stat := threadStat(id)
		n[1] += when(len(stat) > 1 && stat[1] == strconv.Itoa(os.Getpid()), 1)
	}
	return n
}

func TestBranchesLeaveNothingBehind(t *testing.T) {
	s := story{t: t, dir: newDir(t), guest: "warm"}
	cold := s.play(nil)
	var sn Snapshot
	empty := held()
	s.expect(&sn, 1, cold)
	one := held()
	s.expect(&sn, 6, cold)
	many := held()
	sn.Release()
	end := held()
	for i, what := range []string{"descriptors", "children"} { // the collector may close files of other tests
		if one[i] <= end[i] || many[i] > one[i] || end[i] > empty[i] {
			t.Errorf("%s: %d at first, %d after one branch, %d after seven, %d at the end", what, empty[i], one[i], many[i], end[i])
		}
	}
}

func TestNoCopyOutlivesAKilledSupervisor(t *testing.T) {
	cmd := self("supervise copies")
	out := ok(cmd.StdoutPipe())
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	var image, running int
	_, err := fmt.Fscan(out, &image, &running)
	_, _ = cmd.Process.Kill(), cmd.Wait()
	if err != nil {
		t.Fatal(err)
	}
	awaitEnd(t, image)
	awaitEnd(t, running)
}

func TestACopyListsTheMappingsOfItsOriginal(t *testing.T) {
	var sn Snapshot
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
