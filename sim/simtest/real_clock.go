package simtest

import (
	"os"
	"regexp"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"trial/internal/reuse"
	"trial/sim/internal/gotest"
)

// clockUse is what is known about the real clock in a test of Run. Parallel runs do not use it.
type clockUse struct {
	afterPass, afterFailure bool // the clocks were compared then
	decides                 bool // the verdict differs with a virtual clock
}

// checkClock compares the clocks for the first failure of a test with services, and for its first pass if their source has a use of
// the clock. That needs another process, because a bubble ends a program whose variables keep its timers or channels.
// Of parallel runs any may end first, so it compares the clocks for each one that it gets.
func (r *runner) checkClock(t testing.TB, a attempt, o *outcome) {
	t.Helper()
	use := &r.clockUse
	if r.isParallel() {
		use = &clockUse{}
	}
	failed, compared := o.key() != "", &use.afterPass
	if failed {
		compared = &use.afterFailure
	}
	isPossible := len(o.mains) > 0 && runDir == "" && !r.cfg.realBrokers() && !gotest.IsFuzzWorker() && (r.drawn == nil || r.drawn.Draws != nil)
	if isPossible && !*compared && !use.decides && (failed || slices.ContainsFunc(o.mains, mentionsClock)) {
		exe, _ := os.Executable() // without it the comparison has no result
		p := r.newProcesses(t, exe)
		p.deadline = time.Now().Add(2 * r.cfg.Patience)
		other := p.run(a, order{Clock: true, Want: o.key()})
		o.usesClock = other.key() == unsimulated
		use.decides = o.usesClock && (failed || other.Broken != "")
	}
	*compared = true
	if use.decides {
		o.fails = []failure{{unsimulated, unknown, realClockText}}
	}
}

var clockCall = regexp.MustCompile(`\btime\.(Now|Since|Until|After|AfterFunc|NewTimer|NewTicker|Tick)\(|\bcontext\.With(Timeout|Deadline)`)

// mentionsClock reports whether the file of a function has a use of the clock.
func mentionsClock(pc uintptr) bool {
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	source, _ := os.ReadFile(file) // a binary may run without its source
	return clockCall.Match(source)
}

// compareClocks runs an attempt with a clock that stands still, as the real one nearly does, and with one that follows virtual time.
// The result fails if only the first run has the key want, or if a run without a failure differs.
func (r *runner) compareClocks(t *testing.T, a attempt, want string) outcome {
	reuse.UseBubbles()
	done, never := make(chan outcome), make(chan struct{})
	go synctest.Test(t, func(*testing.T) {
		rewind := func() {}
		if r.drawn != nil {
			rewind = r.drawn.Mark()
		}
		still, begun := r.run(a, nil, ""), time.Now()
		rewind()
		r.syncClock = func(now time.Duration) { time.Sleep(time.Until(begun.Add(now))) }
		moving := r.run(a, nil, "")
		o := outcome{seen: moving.seen}
		if still.key() == want && (moving.key() != want || want == "" && (differ(&still, &moving) != "" || still.effects != moving.effects)) {
			o.fails = []failure{{key: unsimulated}}
		}
		done <- o
		<-never // the function may have left goroutines
	})
	return <-done
}

func (c *Cluster) followClock() {
	if c.syncClock != nil {
		c.syncClock(c.Now())
	}
}
