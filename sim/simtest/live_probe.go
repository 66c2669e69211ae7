package simtest

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"strconv"
	"time"
	"unsafe"

	"trial/internal/data/xslices"
	"trial/internal/text/traceback"
	"trial/sim/internal/process"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/child"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testrun"
)

// followStarts lets the function of a service note each of its starts, and obey the probe.
func (c *live) followStarts(run func(context.Context, *Machine) error) func(context.Context, *Machine) error {
	p := c.probe
	p.Watch(*(*unsafe.Pointer)(unsafe.Pointer(&run)))
	return func(ctx context.Context, m *Machine) error {
		c.note(testrun.Note{Kind: testrun.NoteStart, Variables: p.AtStart(c.Now)})
		c.mains.Store(m.Name(), strconv.Itoa(traceback.Current().ID))
		disk, _ := c.disks.LoadOrStore(m.Name(), &process.Disk{})
		disk.(*process.Disk).Attach()
		defer func() {
			if isInT("FailNow") { // the run would wait for a service that no longer exists
				c.failedWithoutMessage()
				c.halt()
			}
		}()
		if p == nil || !p.AtReturn {
			return run(ctx, m)
		}
		err := run(p.StopInTurn(ctx, c.Now), m)
		c.note(testrun.Note{Kind: testrun.NoteRestore, Variables: p.AfterReturn()})
		return err
	}
}

// endProbe completes the survivors after the checks of the function.
func (c *live) endProbe() {
	p := c.probe
	if p == nil || p.Erasure != nil {
		return
	}
	defer c.own()()
	if len(c.log.Restored) == 0 {
		c.resetVariables() // to learn whether the run has changed any
	}
	c.seen.Examined = p.AtLast()
}

// processEnd is the end of a process of a Service.
type processEnd struct {
	promise.ProcessEnd
	called time.Duration // see bubble.Config.OnEnd
}

// noteEnd is bubble.Config.OnEnd.
func (c *live) noteEnd(machine string, called time.Duration) {
	end := promise.ProcessEnd{Machine: machine, At: time.Duration(c.stage.Now())}
	c.ends = append(c.ends, processEnd{end, called})
	c.probe.AtEnd(end)
	c.resetVariables()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Ended = cmp.Or(c.seen.Ended, machine)
}

// mostSurvivors of a kind are reported by a run, because a correct outbox has many.
const mostSurvivors = 8

// noteSurvivor adds the stores that the tap does not see. The caller owns the simulation.
func (c *live) noteSurvivor(effects string, s promise.Survivor) {
	end := xslices.Find(c.ends, func(e *processEnd) bool { return e.ProcessEnd == s.ProcessEnd })
	isOfTest := s.By == "" && c.b.LastCall() <= s.At // the test may note an effect long after the work
	s.MayBeStored = s.MayBeStored || end.called >= max(s.Got, 1) || isOfTest || c.hasFiles()
	x := sharedmem.Survivor{Survivor: s, Effects: effects}
	c.mu.Lock()
	defer c.mu.Unlock()
	if xslices.Count(c.seen.Survivors, func(old sharedmem.Survivor) bool { return old.Kind() == x.Kind() }) < mostSurvivors {
		c.seen.Survivors = append(c.seen.Survivors, x)
	}
}

// hasFiles reports whether a process has opened a file, or the temporary folder of the run has one.
func hasFiles() (has bool) {
	if child.RunDir != "" {
		_ = fs.WalkDir(os.DirFS(child.RunDir), child.FolderTemp, func(_ string, d fs.DirEntry, err error) error {
			has = has || err == nil && !d.IsDir()
			return nil
		})
	}
	return has || process.HasOpenedFiles()
}

func (c *live) resetVariables() {
	if changed := c.probe.ResetVariables(); len(changed) > 0 {
		c.note(testrun.Note{Kind: testrun.NoteRestore, Variables: changed})
	}
}
