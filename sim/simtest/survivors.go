package simtest

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"testing"
	"time"

	"trial/clock"
	"trial/internal/process"
	"trial/internal/service/ledger"
	"trial/internal/service/promise"
	"trial/internal/xslices"
	"trial/sim/simtest/internal/memory"
)

// A kill erases neither package variables nor the objects that the function of a service has captured. The windows of a run show the
// records that have outlived their process. A second run then looks where they were.

// survivor is such a record.
type survivor struct {
	promise.Survivor
	Effects string

	// The second run adds the memory that had the record at the end of its process, and at the end of the run.
	AtKill, AtLast []memory.Holder
	Taken          bool // no memory of the test had it at its effect, whereas a correct service leaves it in a database until then
	HasFakes       bool

	// A run with an erasure adds the memory that still had the record, and whether it has got its effect.
	Left    []memory.Holder
	Reached bool
	needs   *memory.Holder // see trySuspects
}

func (s survivor) isIn(text string) bool {
	return text == s.ID || text == s.Value || ledger.HasID(s.ID, text)
}

// A correct outbox has survivors in many runs. So a run reports mostSurvivors of a kind, and a test examines mostExamined such runs.
const mostSurvivors, mostExamined = 8, 2

func (s survivor) kind() string {
	return fmt.Sprintln(promise.ServiceOf(s.Machine), s.Topic, s.Effects, s.MayBeStored)
}

// processEnd is the end of a process of a Service.
type processEnd struct {
	promise.ProcessEnd
	called time.Duration // see bubble.Config.OnEnd
}

// noteEnd is bubble.Config.OnEnd.
func (c *Cluster) noteEnd(machine string, called time.Duration) {
	end := promise.ProcessEnd{Machine: machine, At: time.Duration(c.stage.Now())}
	c.live.ends = append(c.live.ends, processEnd{end, called})
	c.live.probe.atEnd(end)
	c.resetVariables()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Ended = cmp.Or(c.seen.Ended, machine)
}

// noteSurvivor adds the stores that the tap does not see. The caller owns the simulation.
func (c *Cluster) noteSurvivor(effects string, s promise.Survivor) {
	end := xslices.Find(c.live.ends, func(e *processEnd) bool { return e.ProcessEnd == s.ProcessEnd })
	isOfTest := s.By == "" && c.live.b.LastCall() <= s.At // the test may note an effect long after the work
	s.MayBeStored = s.MayBeStored || end.called >= max(s.Got, 1) || isOfTest || c.live.hasFiles()
	x := survivor{Survivor: s, Effects: effects}
	c.mu.Lock()
	defer c.mu.Unlock()
	if xslices.Count(c.seen.Survivors, func(old survivor) bool { return old.kind() == x.kind() }) < mostSurvivors {
		c.seen.Survivors = append(c.seen.Survivors, x)
	}
}

// hasFiles reports whether a process has opened a file, or the temporary folder of the run has one.
func hasFiles() (has bool) {
	if runDir != "" {
		_ = fs.WalkDir(os.DirFS(runDir), folderTemp, func(_ string, d fs.DirEntry, err error) error {
			has = has || err == nil && !d.IsDir()
			return nil
		})
	}
	return has || process.HasOpenedFiles()
}

// inMemory reports whether a real crash would have erased the record. The holder is zero if it is not known.
func (s survivor) inMemory() (memory.Holder, bool) {
	if s.needs != nil {
		return *s.needs, true
	}
	others := xslices.Filter(s.AtKill, func(h memory.Holder) bool { return !h.Fake && (!h.OfTest || s.Taken) })
	for _, h := range others {
		if isBuffer := h.Direct && !slices.Contains(s.AtLast, h); isBuffer { // a cache or a log keeps the record
			return h, true
		}
	}
	inFake := len(others) < len(s.AtKill) || len(others) == 0 && s.HasFakes
	return cmp.Or(others...), !s.MayBeStored && !inFake
}

// checkSurvivors makes a pass incomplete if it rests on memory that has outlived a process.
func (r *runner) checkSurvivors(t testing.TB, a attempt, o *outcome) {
	t.Helper()
	list := xslices.Filter(o.Survivors, func(s survivor) bool {
		return xslices.Count(r.examined, func(kind string) bool { return kind == s.kind() }) < mostExamined && !slices.Contains(r.examined, s.subject())
	})
	if len(list) == 0 {
		return
	}
	r.examined = append(r.examined, xslices.Union(xslices.Map(list, survivor.kind))...)
	if r.procs != nil {
		a.probe = &probeOrder{Survivors: list}
		second := r.repeat(a, "")
		if len(second.Examined) > 0 { // otherwise the first run decides alone
			list = second.Examined
		}
	}
	var ends []promise.ProcessEnd
	for _, s := range list {
		ends = xslices.AppendNew(ends, s.ProcessEnd)
	}
	for _, end := range ends {
		own := xslices.Filter(list, func(s survivor) bool { return s.ProcessEnd == end && !slices.Contains(r.examined, s.subject()) })
		own = r.trySuspects(a, own)
		for _, s := range own {
			if holder, is := s.inMemory(); is {
				r.examined = append(r.examined, s.subject())
				r.leaveOut(t, s.subject(), s.text(holder))
				break
			}
		}
	}
}

func (s survivor) subject() string { return "memory of " + promise.ServiceOf(s.Machine) }

func (s survivor) text(h memory.Holder) string {
	place := "a package variable, or an object created outside the service function"
	if h.Variable != "" && h.Line == "" {
		place = "the package variable " + path.Base(h.Variable)
	} else if h.Variable != "" {
		place = fmt.Sprintf("the package variable %s (%s)", path.Base(h.Variable), h.Line)
	} else if h.Line != "" {
		place = fmt.Sprintf("an object that outlives the service function (%s)", h.Line)
	}
	return fmt.Sprintf("the record %.60q survived in %s, but a real crash would lose it: %s stopped at %s, and the record reached %s at %s without being redelivered. "+
		"%s. If that memory is a fake database, see \"Shared memory\" in docs/reference/go.md",
		s.ID, place, s.Machine, ms(clock.Instant(s.At)), s.Effects, ms(clock.Instant(s.Done)), realProcessText)
}
