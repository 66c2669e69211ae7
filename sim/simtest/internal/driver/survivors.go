package driver

import (
	"fmt"
	"path"
	"slices"
	"testing"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/service/promise"
	"trial/sim/simtest/internal/memory"
	"trial/sim/simtest/internal/sharedmem"
	"trial/sim/simtest/internal/testrun"
)

// A kill erases neither package variables nor the objects that the function of a service has captured. The windows of a run show the
// records that have outlived their process. A second run then looks where they were.

// mostExamined runs of a test are examined for each kind of survivor.
const mostExamined = 2

// checkSurvivors makes a pass incomplete if it rests on memory that has outlived a process.
func (r *Runner) checkSurvivors(t testing.TB, a testrun.Attempt, o *testrun.Outcome) {
	t.Helper()
	list := xslices.Filter(o.Survivors, func(s sharedmem.Survivor) bool {
		return xslices.Count(r.examined, func(kind string) bool { return kind == s.Kind() }) < mostExamined && !slices.Contains(r.examined, s.Subject())
	})
	if len(list) == 0 {
		return
	}
	r.examined = append(r.examined, xslices.Union(xslices.Map(list, sharedmem.Survivor.Kind))...)
	if r.procs != nil {
		a.Probe = &sharedmem.Order{Survivors: list}
		second := r.Repeat(a, "")
		if len(second.Examined) > 0 { // otherwise the first run decides alone
			list = second.Examined
		}
	}
	var ends []promise.ProcessEnd
	for _, s := range list {
		ends = xslices.AppendNew(ends, s.ProcessEnd)
	}
	for _, end := range ends {
		own := xslices.Filter(list, func(s sharedmem.Survivor) bool {
			return s.ProcessEnd == end && !slices.Contains(r.examined, s.Subject())
		})
		own = r.trySuspects(a, own)
		for _, s := range own {
			if holder, is := s.InMemory(); is {
				r.examined = append(r.examined, s.Subject())
				r.leaveOut(t, s.Subject(), survivorText(s, holder))
				break
			}
		}
	}
}

func survivorText(s sharedmem.Survivor, h memory.Holder) string {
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
		s.ID, place, s.Machine, testrun.Millis(clock.Instant(s.At)), s.Effects, testrun.Millis(clock.Instant(s.Done)), realProcessText)
}
