package osdisk

import (
	"os"
	"sync"
	"testing"

	"trial/disk/internal/disktest"
	"trial/engine"
)

// driver runs operations on a Disk and waits for them.
type driver struct {
	t    testing.TB
	dirs []string
	d    *Disk

	max           int                // maximum number of files with a descriptor
	replacedFiles map[*file]*os.File // files that BreakReads has replaced

	mu   sync.Mutex
	cond *sync.Cond
	done []*engine.DiskOp
}

func newDriver(t testing.TB, dirs ...string) *driver {
	x := &driver{t: t, dirs: dirs}
	x.cond = sync.NewCond(&x.mu)
	x.open()
	t.Cleanup(func() { x.d.Close() })
	return x
}

func (x *driver) open() {
	x.t.Helper()
	d, err := Open(Config{Dirs: x.dirs, AllowBroken: true, MaxOpen: x.max, Complete: x.complete})
	if err != nil {
		x.t.Fatal(err)
	}
	x.d = d
}

func (x *driver) complete(first *engine.DiskOp) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for op := first; op != nil; op = op.Next {
		x.done = append(x.done, op)
	}
	x.cond.Broadcast()
}

func (x *driver) start(ops ...*engine.DiskOp) {
	var l list
	for _, op := range ops {
		l.push(op)
	}
	x.d.Submit(l.first)
}

func (x *driver) wait(n int) []*engine.DiskOp {
	x.mu.Lock()
	defer x.mu.Unlock()
	for len(x.done) < n {
		x.cond.Wait()
	}
	done := x.done
	x.done = nil
	return done
}

func (x *driver) Do(ops ...*engine.DiskOp) []*engine.DiskOp {
	x.start(ops...)
	return x.wait(len(ops))
}

func (x *driver) Crash(kind disktest.Crash) bool {
	if kind != disktest.Kill {
		return false
	}
	x.d.Kill()
	x.open()
	return true
}

// BreakReads replaces the open files by directories. The system refuses to read them with an error
// that package engine has no name for, as for a bad sector.
func (x *driver) BreakReads(broken bool) {
	x.t.Helper()
	x.d.mu.Lock()
	defer x.d.mu.Unlock()
	for f := range x.d.open {
		if !broken {
			if f.os != nil {
				f.os.Close()
			}
			f.os = x.replacedFiles[f]
			continue
		}
		dir, err := os.Open(x.dirs[0])
		if err != nil {
			x.t.Fatal(err)
		}
		if x.replacedFiles == nil {
			x.replacedFiles = map[*file]*os.File{}
		}
		x.replacedFiles[f], f.os = f.os, dir
	}
}

func TestPassesTheSuiteOfDisks(t *testing.T) {
	disktest.Run(t, func(t *testing.T) disktest.Disk { return newDriver(t, t.TempDir()) })
}
