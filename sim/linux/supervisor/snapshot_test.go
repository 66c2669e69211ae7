//go:build linux && (amd64 || arm64)

package supervisor

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){"parent": func() {
	must(self("child").Start())
	fmt.Println("point")
}, "child": func() { time.Sleep(time.Hour) }})

// story is a run of a guest with a branch point.
type story struct {
	t     *testing.T
	dir   string
	guest string
	seed  uint64
	step  int // before which the branch point is; 0 for the time at which the guest prints "point"
	base  *Snapshot
}

// ending is what must be equal in a branch and in its cold run.
type ending struct {
	output, err string
	hash        uint64
	steps       int
	status      Status
}

func (s story) play(b *Branch) (e ending) {
	l := newLab(s.t, Config{Seed: s.seed, Shortcuts: true, Branch: b}, s.dir)
	defer l.Close()
	ended, passed := false, false
	_, err := l.m.Start(Command{Args: self(s.guest).Args, Env: []string{"PATH=/usr/bin:/bin"}, Dir: s.dir,
		Output: func(_ int, line string) { e.output += line + "\n" }, Exited: func(status Status) { ended, e.status = true, status }})
	for ; err == nil && !ended && l.Next() < 2*time.Hour; e.steps++ {
		due := s.step > 0 && e.steps >= s.step && l.Obstacle() == nil || strings.Contains(e.output, "point\n")
		if due && !passed {
			passed, err = true, errors.Join(b.BasePoint(0), b.Point(0))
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

func (s story) expect(sn *Snapshot, branches int, want ending) {
	for range branches {
		if got, void := s.branch(sn); got != want || void != nil || !sn.Ready() {
			s.t.Errorf("%s from step %d: %v, %v\nbranch: %+v\ncold: %+v", s.guest, s.step, void, sn.Err(), got, want)
		}
	}
}

func TestASecondSnapshotStartsFromTheBaseOfTheFirst(t *testing.T) {
	s := story{t: t, dir: newDir(t), guest: "parent", base: new(Snapshot)}
	defer s.base.Release()
	cold := s.play(nil)
	for range 2 {
		var sn Snapshot
		defer sn.Release()
		if s.expect(&sn, 1, cold); sn.base == nil {
			t.Errorf("a snapshot has started the program again: %v", s.base.Err())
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
	s := story{t: t, dir: newDir(t), guest: "parent"}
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

func TestAKilledImageMakesTheBranchVoid(t *testing.T) {
	var sn Snapshot
	defer sn.Release()
	s := story{t: t, dir: newDir(t), guest: "parent"}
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
	s := story{t: t, dir: newDir(t), guest: "parent"}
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

func awaitEnd(t *testing.T, id int) {
	for range 500 {
		if stat := threadStat(id); len(stat) == 0 || stat[0] == "Z" {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Errorf("process %d still runs", id)
}
