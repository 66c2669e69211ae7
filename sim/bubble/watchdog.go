package bubble

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"trial/internal/text/traceback"
	"trial/sim/internal/process"
)

// watchdog runs outside the bubble, in real time. It ends the process if virtual time
// does not advance. That happens when a goroutine waits for a mutex forever: synctest
// does not count it as blocked, so the bubble's clock stops.
type watchdog struct {
	virtual *atomic.Int64
	off     atomic.Bool
	stop    chan struct{}
	locks   *lockDetector
	job     atomic.Pointer[func()] // for a goroutine outside the bubble
}

// outside runs a function in real time, from the next tick on.
func (w *watchdog) outside(f func()) { w.job.Store(&f) }

func watch(cfg Config) *watchdog {
	w := newWatchdog(cfg.Clock)
	w.stop = make(chan struct{})
	w.locks = &lockDetector{again: make(chan struct{})}
	if cfg.OwnProcess && !process.CanKill {
		w.locks.standIns = &standIns{called: make(chan struct{})}
	}
	go w.run(cfg.Patience, w.stop)
	if !process.CanKill {
		go w.locks.run(w.stop)
	}
	return w
}

// newWatchdog returns a watchdog that does not run.
func newWatchdog(clock *atomic.Int64) *watchdog {
	if clock == nil {
		clock = new(atomic.Int64)
	}
	return &watchdog{virtual: clock}
}

// runOutside runs the watchdog of a caller in a bubble until it calls end. Goroutines of a bubble cannot start others
// outside of it, but the runtime calls cleanup functions there. The patched runtime hides the garbage collector, and
// goroutines that wait for a mutex do not stop virtual time there.
func (w *watchdog) runOutside(patience time.Duration) (end func()) {
	if process.CanKill {
		return func() {}
	}
	var mu sync.Mutex
	var stop chan struct{} // made outside
	ended := false
	runtime.AddCleanup(new([64]byte), func(int) {
		mu.Lock()
		defer mu.Unlock()
		if !ended {
			stop = make(chan struct{})
			go w.run(patience, stop)
		}
	}, 0)
	runtime.GC()
	return func() {
		mu.Lock()
		defer mu.Unlock()
		ended = true
		if stop != nil {
			close(stop)
			stop = nil
		}
	}
}

func (w *watchdog) run(patience time.Duration, stop <-chan struct{}) {
	tick := time.NewTicker(min(max(patience/20, 50*time.Millisecond), 500*time.Millisecond))
	defer tick.Stop()
	last, since, cpu, calls := int64(-1), time.Now(), cpuTime(), runtime.NumCgoCall()
	for {
		select {
		case <-stop:
			return
		case <-tick.C:
		}
		if f := w.job.Swap(nil); f != nil {
			go (*f)()
		}
		if v := w.virtual.Load(); v != last || w.off.Load() {
			last, since, cpu = v, time.Now(), cpuTime()
			continue
		}
		if runtime.NumCgoCall() != calls && inLibrdkafka(stacks()) {
			w.fail(process.InLibrdkafka, time.Duration(last), "a goroutine waits in librdkafka, and a client that uses cgo cannot work in a bubble: C code has threads, sockets and a clock of its own")
		}
		if !process.CanKill && inAnyBubble(stacks(), realTicker) {
			w.fail(process.Frozen, time.Duration(last), "the metrics of a client wait for real time; set metrics.UseNilMetrics = true of go-metrics in an init function")
		}
		if exhausted(patience, time.Since(since), cpuTime()-cpu) {
			w.fail(process.Frozen, time.Duration(last), fmt.Sprintf("for %v of real time, a goroutine of the bubble has been running, or waits in a way that synctest does not count as blocked (a sync.Mutex, a real socket, a channel made outside the bubble)", patience))
		}
	}
}

// exhausted reports whether virtual time has stood still for too long. A process that computes gets the same processor
// time on a busy machine as on an idle one, within bounds. A process that hardly uses any is waiting.
func exhausted(patience, real, cpu time.Duration) bool {
	return real >= patience && (cpu >= patience || cpu < real/20 || real >= 6*patience)
}

// librdkafka matches the frame of a call of this library, or of the C functions of confluent-kafka-go.
var librdkafka = regexp.MustCompile(`\._Cfunc_rd_kafka_|/confluent-kafka-go\S*\._Cfunc_`)

// inLibrdkafka reports whether a goroutine of a bubble is in a call of librdkafka.
func inLibrdkafka(stacks []byte) bool {
	return inAnyBubble(stacks, func(g traceback.Goroutine) bool { return librdkafka.MatchString(g.Stack) })
}

// realTicker reports whether g is the goroutine of go-metrics, which sarama uses, and its ticker was made outside the bubble.
func realTicker(g traceback.Goroutine) bool {
	innermost, _, _ := strings.Cut(g.Stack, "\n")
	return (g.Status() == "chan receive" || g.Status() == "select") && !g.Durable() && strings.Contains(innermost, "go-metrics.(*meterArbiter).tick(")
}

// inAnyBubble reports whether a goroutine of a bubble matches.
func inAnyBubble(stacks []byte, matches func(traceback.Goroutine) bool) bool {
	return slices.ContainsFunc(traceback.Parse(string(stacks)), func(g traceback.Goroutine) bool { return g.Bubble() != 0 && matches(g) })
}

// fail ends the process, because virtual time does not advance.
func (w *watchdog) fail(kind process.HaltKind, at time.Duration, why string) {
	all := stacks()
	fmt.Fprintf(os.Stderr, "%s\n", all)
	haltWithLocks(kind, fmt.Sprintf("virtual time has not advanced from %v: %s%s; all stacks are above", at, why, clientHint(all)))
}

// settings are those of clients that avoid a mutex on which their goroutines stop virtual time.
var settings = []struct{ function, setting string }{
	{"kgo.(*groupConsumer).loopCommit", "kgo.DisableAutoCommit and commits of your own"},
}

// clientHint names the setting of a client that avoids the mutex for which its goroutines wait.
func clientHint(stacks []byte) string {
	for _, g := range traceback.Parse(string(stacks)) {
		for _, s := range settings {
			if waitsForLock(g) && strings.Contains(g.Stack, s.function) {
				return ", or " + s.setting
			}
		}
	}
	return ""
}

// at stores the current virtual time.
func (w *watchdog) at(v time.Duration) { w.virtual.Store(int64(v)) }

// rest stops the watchdog while only the world runs, which has limits of its own.
func (w *watchdog) rest() { w.off.Store(true) }
