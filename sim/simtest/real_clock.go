package simtest

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"reflect"
	"runtime"
	"slices"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"trial/internal/process"
	"trial/internal/verdict"
	"trial/internal/xslices"
	"trial/sim"
	"trial/sim/internal/memory"
	"trial/sim/internal/testrun"
	"trial/sim/internal/usercode"
)

// In Run, package time gives virtual time to the test function and the services, wherever they call it. Its calls into the runtime
// are redirected to the functions in this file, which pass on those of all other goroutines. A testing/synctest bubble can't do
// that job: it crashes the process once one of its timers or channels is used outside, as when t.Context ends.

var (
	realNow        atomic.Pointer[func() (sec int64, nsec int32, mono int64)]
	realNano       atomic.Pointer[func() int64]
	realNewTimer   atomic.Pointer[func(when, period int64, f func(any, uintptr, int64), arg any, channel unsafe.Pointer) *time.Timer]
	realPropagate  atomic.Pointer[func(ctx unsafe.Pointer, parent context.Context, child any)]
	realResetTimer atomic.Pointer[func(t *time.Timer, when, period int64) bool]
)

// redirectClock reports whether the platform allows that.
var redirectClock = sync.OnceValue(func() bool {
	timers, resets := []any{time.NewTimer, time.NewTicker, time.AfterFunc}, []any{(*time.Timer).Reset, (*time.Ticker).Reset}
	return process.Redirect("time.runtimeNow", clockNow, &realNow, time.Now) &&
		process.Redirect("time.runtimeNano", clockNano, &realNano, slices.Concat([]any{time.Since, time.Until}, timers, resets)...) &&
		process.Redirect("time.newTimer", clockNewTimer, &realNewTimer, timers...) &&
		process.Redirect("time.resetTimer", clockResetTimer, &realResetTimer, resets...) &&
		process.Redirect("context.(*cancelCtx).propagateCancel", clockAfterFunc, &realPropagate, context.AfterFunc)
})

func nanotime() int64 { return (*realNano.Load())() }

// runClock is package time for one run.
type runClock struct {
	c *stepper
	// origin is the real monotonic time at the start of the run, so that time.Since also works for a Time from before it.
	origin int64
	timers []timer // in the order in which they are due
}

// timer is a real timer that also fires when virtual time reaches it.
type timer struct {
	*time.Timer
	when, period int64
	expire       func() // of a context; nil if the timer has a channel
}

func newRunClock(c *stepper) *runClock {
	if !redirectClock() {
		return nil
	}
	return &runClock{c: c, origin: nanotime()}
}

func (k *runClock) nano() int64 { return k.origin + int64(k.c.Now()) }

// clockOfCaller returns nil if the calling goroutine gets real time.
func clockOfCaller() *runClock {
	s := currentScope()
	switch {
	case s == nil || s.c.clock == nil || s.machine == "" && s.c.cfg.Engine != nil: // another engine runs on the test's goroutine
	case s.isMain():
		return s.c.clock
	default:
		s.c.noteRealClock("on a goroutine that " + s.name() + " started")
	}
	return nil
}

func clockNow() (sec int64, nsec int32, mono int64) {
	k := clockOfCaller()
	if k == nil {
		return (*realNow.Load())()
	}
	wall := time.UnixMilli(sim.DefaultEpochMs).Add(k.c.Now())
	return wall.Unix(), int32(wall.Nanosecond()), k.nano()
}

func clockNano() int64 {
	if k := clockOfCaller(); k != nil {
		return k.nano()
	}
	return nanotime()
}

func clockNewTimer(when, period int64, f func(any, uintptr, int64), arg any, channel unsafe.Pointer) *time.Timer {
	k := clockOfCaller()
	t := (*realNewTimer.Load())(k.realWhen(when), period, f, arg, channel)
	expire, isFunc := arg.(func())
	k.follow(timer{t, when, period, expire}, !isFunc || k != nil && strings.HasPrefix(nameOf(expire), "context."))
	return t
}

func clockResetTimer(t *time.Timer, when, period int64) bool {
	k := clockOfCaller()
	k.follow(timer{t, when, period, nil}, t.C != nil)
	return (*realResetTimer.Load())(t, k.realWhen(when), period)
}

// clockAfterFunc is part of context.AfterFunc. A deadline starts its callback on a goroutine that races with the simulation.
func clockAfterFunc(ctx unsafe.Pointer, parent context.Context, child any) {
	if _, hasDeadline := parent.Deadline(); hasDeadline {
		clockOfCaller().follow(timer{}, false)
	}
	(*realPropagate.Load())(ctx, parent, child)
}

func nameOf(function any) string {
	return runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name()
}

// realWhen converts a virtual deadline. So code that blocks on a timer, which stops virtual time, continues after the real delay.
func (k *runClock) realWhen(when int64) int64 {
	if k == nil {
		return when
	}
	const century = int64(100 * 365 * 24 * time.Hour) // against an overflow
	return nanotime() + min(when-k.nano(), century)
}

// follow lets a timer fire in virtual time. That isn't possible for time.AfterFunc, whose callback needs a goroutine.
func (k *runClock) follow(t timer, isPossible bool) {
	switch {
	case k == nil:
	case isPossible:
		k.timers = slices.DeleteFunc(k.timers, func(old timer) bool { return old.Timer == t.Timer })
		k.timers = slices.Insert(k.timers, sort.Search(len(k.timers), func(i int) bool { return k.timers[i].when > t.when }), t)
	default:
		k.c.noteRealClock("for a callback")
	}
}

// fireTimers precedes the user's code whenever virtual time may have passed.
func (k *runClock) fireTimers() {
	for k != nil && len(k.timers) > 0 && k.timers[0].when <= k.nano() {
		t := k.timers[0]
		if k.timers = k.timers[1:]; !t.Stop() {
			continue
		} else if t.expire != nil {
			t.expire()
			continue
		}
		late := k.nano() - t.when
		if t.period > 0 {
			t.when += late - late%t.period + t.period
			(*realResetTimer.Load())(t.Timer, k.realWhen(t.when), t.period)
			k.follow(t, true)
		}
		select {
		case *(*chan time.Time)(unsafe.Pointer(&t.C)) <- time.Now().Add(-time.Duration(late)):
		default:
		}
	}
}

func realClockGap(at, callee, how string) verdict.Shortfall {
	return verdict.Shortfall{Subject: testrun.RealClock, Text: fmt.Sprintf("%s calls %s %s, which gets the real clock in simtest.Run, so faults "+
		"and waits take no time for that code. Use Cluster.Now and Process.Sleep, or simtest.Live", at, callee, how)}
}

// noteRealClock notes the first such call of a run, unless the standard library has made it, as for a log line.
func (c *stepper) noteRealClock(how string) {
	if c.realClock.Load() != nil {
		return
	}
	r := c.test
	caller := xslices.Find(usercode.Callers(), func(f *usercode.Frame) bool {
		return !r.IsHarness(*f) && usercode.PackagePath(f.Fn) != "time" && usercode.PackagePath(f.Fn) != "context"
	})
	if caller != nil && r.OriginOf(caller.Fn, caller.File) >= memory.Library {
		at, callee := r.CallOfUser()
		c.realClock.CompareAndSwap(nil, new(realClockGap(at, callee, how)))
	}
}

var clockReaders = []string{"time.Now", "time.Since", "time.Until", "time.NewTimer", "time.NewTicker", "time.After", "time.AfterFunc", "time.Tick",
	"context.WithTimeout", "context.WithTimeoutCause", "context.WithDeadline", "context.WithDeadlineCause"}

var clockCalls sync.Map // the results of findRealClock

// findRealClock is for platforms where the clock stays real. It follows the direct calls of a service through the user's code.
func findRealClock(r usercode.Code, main any) *verdict.Shortfall {
	key := reflect.ValueOf(main).Pointer()
	gap, known := clockCalls.Load(key)
	if known {
		return gap.(*verdict.Shortfall)
	}
	frameAt := func(pc uintptr) usercode.Frame {
		f := runtime.FuncForPC(pc)
		file, line := f.FileLine(pc)
		return usercode.Frame{Fn: f.Name(), File: file, Line: fmt.Sprint(line)}
	}
	var found *verdict.Shortfall
	for c := range process.CallsFrom(main, func(f *runtime.Func) bool { return r.Owns(frameAt(f.Entry())) && !r.IsHarness(frameAt(f.Entry())) }) {
		if slices.Contains(clockReaders, c.Callee.Name()) {
			found = cmp.Or(found, new(realClockGap(frameAt(c.At).At(), path.Base(c.Callee.Name()), "on "+runtime.GOOS+"/"+runtime.GOARCH)))
		}
	}
	clockCalls.Store(key, found)
	return found
}
