package virtualtime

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

	"trial/internal/data/xslices"
	"trial/sim"
	"trial/sim/internal/process"
	"trial/sim/simtest/internal/memory"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/simtest/internal/usercode"
	"trial/sim/verdict"
)

var (
	findClock      atomic.Pointer[func() *Clock]
	realNow        atomic.Pointer[func() (sec int64, nsec int32, mono int64)]
	realNano       atomic.Pointer[func() int64]
	realNewTimer   atomic.Pointer[func(when, period int64, f func(any, uintptr, int64), arg any, channel unsafe.Pointer) *time.Timer]
	realPropagate  atomic.Pointer[func(ctx unsafe.Pointer, parent context.Context, child any)]
	realResetTimer atomic.Pointer[func(t *time.Timer, when, period int64) bool]
)

// Redirect makes package time ask ofCaller for the clock of each goroutine, where nil means real time. It reports whether the platform
// allows that. Call it only once.
func Redirect(ofCaller func() *Clock) bool {
	findClock.Store(&ofCaller)
	timers, resets := []any{time.NewTimer, time.NewTicker, time.AfterFunc}, []any{(*time.Timer).Reset, (*time.Ticker).Reset}
	return process.Redirect("time.runtimeNow", clockNow, &realNow, time.Now) &&
		process.Redirect("time.runtimeNano", clockNano, &realNano, slices.Concat([]any{time.Since, time.Until}, timers, resets)...) &&
		process.Redirect("time.newTimer", clockNewTimer, &realNewTimer, timers...) &&
		process.Redirect("time.resetTimer", clockResetTimer, &realResetTimer, resets...) &&
		process.Redirect("context.(*cancelCtx).propagateCancel", clockAfterFunc, &realPropagate, context.AfterFunc)
}

func clockOfCaller() *Clock { return (*findClock.Load())() }

func nanotime() int64 { return (*realNano.Load())() }

// Clock is package time for one run.
type Clock struct {
	now        func() time.Duration
	onCallback func() // is told of a callback that gets real time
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

// New returns the clock of a run that begins now. Redirect must have succeeded.
func New(now func() time.Duration, onCallback func()) *Clock {
	return &Clock{now: now, onCallback: onCallback, origin: nanotime()}
}

func (k *Clock) nano() int64 { return k.origin + int64(k.now()) }

func clockNow() (sec int64, nsec int32, mono int64) {
	k := clockOfCaller()
	if k == nil {
		return (*realNow.Load())()
	}
	wall := time.UnixMilli(sim.DefaultEpochMs).Add(k.now())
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
func (k *Clock) realWhen(when int64) int64 {
	if k == nil {
		return when
	}
	const century = int64(100 * 365 * 24 * time.Hour) // against an overflow
	return nanotime() + min(when-k.nano(), century)
}

// follow lets a timer fire in virtual time. That isn't possible for time.AfterFunc, whose callback needs a goroutine.
func (k *Clock) follow(t timer, isPossible bool) {
	switch {
	case k == nil:
	case isPossible:
		k.timers = slices.DeleteFunc(k.timers, func(old timer) bool { return old.Timer == t.Timer })
		k.timers = slices.Insert(k.timers, sort.Search(len(k.timers), func(i int) bool { return k.timers[i].when > t.when }), t)
	default:
		k.onCallback()
	}
}

// FireTimers precedes the user's code whenever virtual time may have passed. It accepts nil.
func (k *Clock) FireTimers() {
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

// GapOfCaller returns the coverage gap for the present call, which gets real time. It returns nil if the standard library has made it,
// as for a log line.
func GapOfCaller(code usercode.Code, how string) *verdict.Shortfall {
	caller := xslices.Find(usercode.Callers(), func(f *usercode.Frame) bool {
		return !code.IsHarness(*f) && usercode.PackagePath(f.Fn) != "time" && usercode.PackagePath(f.Fn) != "context"
	})
	if caller == nil || code.OriginOf(caller.Fn, caller.File) < memory.Library {
		return nil
	}
	at, callee := code.CallOfUser()
	return new(realClockGap(at, callee, how))
}

var clockReaders = []string{"time.Now", "time.Since", "time.Until", "time.NewTimer", "time.NewTicker", "time.After", "time.AfterFunc", "time.Tick",
	"context.WithTimeout", "context.WithTimeoutCause", "context.WithDeadline", "context.WithDeadlineCause"}

var clockCalls sync.Map // the results of FindGap

// FindGap is for platforms where the clock stays real. It follows the direct calls of a service through the user's code.
func FindGap(r usercode.Code, main any) *verdict.Shortfall {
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
