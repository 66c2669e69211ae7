//go:build detruntime

package process

import (
	"context"
	crand "crypto/rand"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// inBubble runs f in a bubble that follows the seed.
func inBubble(t *testing.T, seed uint64, f func(t *testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		Follow(seed)
		f(t)
	})
}

var registry struct {
	sync.Mutex
	once sync.Once
}

func TestLocksThatOthersNeedAreNamed(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		var own, shared, later sync.Mutex
		_, _, line, _ := runtime.Caller(0)
		Start(1, func() { registry.Lock(); time.Sleep(time.Hour) })
		Start(1, func() { registry.once.Do(func() { time.Sleep(time.Hour) }) })
		Start(1, func() {
			own.Lock()
			shared.Lock()
			later.Lock()
			time.Sleep(time.Hour)
		})
		time.Sleep(time.Second)
		Start(2, func() { shared.Lock() })
		time.Sleep(time.Second)
		locks := strings.Join(Kill(1), " ")
		for i, after := range []int{1, 2, 5} {
			want := fmt.Sprintf("func1.%d (patched_test.go:%d)", i+1, line+after)
			if strings.Count(locks, want) != 1 {
				t.Errorf("Kill named %s, without %s", locks, want)
			}
		}
		if got := AwaitedLocks(); len(got) != 1 {
			t.Errorf("one lock is awaited, not %v", got)
		}
		Start(2, func() { later.Lock() })
		time.Sleep(time.Second) // and virtual time goes on
		if got := AwaitedLocks(); len(got) != 2 {
			t.Errorf("two locks are awaited, not %v", got)
		}
		if got := Kill(2); len(got) != 0 {
			t.Errorf("process 2 held no lock, but %v", got)
		}
		registry.Unlock()
		registry.once = sync.Once{}
	})
}

// sarama locks a broker, and the goroutine that dials unlocks it.
func TestOneOfManyLocksIsUnlockedByAnotherGoroutine(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		var held [10]sync.Mutex
		for i := range held {
			held[i].Lock()
		}
		last, start := &held[len(held)-1], time.Now()
		go func() {
			time.Sleep(time.Second)
			last.Unlock()
		}()
		for i := range 5 {
			held[i].Unlock()
		}
		last.Lock()
		if took := time.Since(start); took != time.Second {
			t.Errorf("the lock was free after %v", took)
		}
	})
}

func TestGoroutineWithItsOwnThreadEnds(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		for process := range uint32(20) {
			Start(process+1, func() {
				runtime.LockOSThread()
				defer t.Error("a killed goroutine continued")
				select {
				case <-time.After(2 * time.Second):
				case <-t.Context().Done():
				}
			})
			time.Sleep(time.Duration(process%2) * time.Second) // it waits, or has not run yet
			Kill(process + 1)
		}
		time.Sleep(time.Minute)
	})
}

func TestCallbacksEndWithTheProcessThatRegistersThem(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		var runs []string
		register := func(name string) func() {
			return func() {
				context.AfterFunc(ctx, func() { runs = append(runs, "context "+name) })
				time.AfterFunc(time.Minute, func() {
					runs = append(runs, "timer "+name)
					time.AfterFunc(time.Minute, func() { runs = append(runs, "second timer "+name) })
				})
			}
		}
		var timer *time.Timer
		Start(1, register("1"))
		Start(2, register("2"))
		Start(1, func() { timer = time.AfterFunc(time.Second, func() { t.Error("a timer of an ended process ran") }) })
		synctest.Wait()
		timer.Stop()
		time.Sleep(90 * time.Second)
		Kill(1)
		timer.Reset(time.Second)
		cancel()
		time.Sleep(time.Hour)
		slices.Sort(runs)
		if got := strings.Join(runs, ", "); got != "context 2, second timer 2, timer 1, timer 2" {
			t.Error("ran: " + got)
		}
	})
}

// A paused process does nothing, as after SIGSTOP. Time goes on for the others, and when it continues,
// expired timers fire.
// ticker is like that of go-metrics, which sarama uses.
var ticker = time.NewTicker(5 * time.Second)

func TestTickerOfAPackageVariableUsesVirtualTime(t *testing.T) {
	if os.Getenv("SIM_RUN_DIR") == "" {
		t.Skip("only in a process for one run")
	}
	inBubble(t, 1, func(t *testing.T) {
		start := time.Now()
		<-ticker.C
		select {
		case <-ticker.C:
		case <-t.Context().Done():
		}
		if took := time.Since(start); took != 10*time.Second {
			t.Errorf("two ticks took %v", took)
		}
	})
}

// signal.Notify and signal.Stop wait for a goroutine outside the bubble, which takes a different time in each run.
// Meanwhile no other goroutine of the bubble may run.
func TestSignalsDoNotChangeTheOrderOfGoroutines(t *testing.T) {
	c := make(chan os.Signal, 1)
	signal.Notify(c, os.Interrupt) // the first call starts the goroutines of package os/signal
	signal.Stop(c)
	inBubble(t, 1, func(t *testing.T) {
		for range 100 {
			ran := false
			go func() { ran = true }()
			signal.Notify(c, os.Interrupt)
			signal.Stop(c)
			if ran {
				t.Fatal("another goroutine ran")
			}
			synctest.Wait()
		}
	})
}

// runtime.GOMAXPROCS hides some processors, but not from sync.Pool.
func TestPoolsWorkOnEveryProcessor(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(16))
	var all sync.WaitGroup
	for range 64 {
		all.Go(func() {
			for range 200 {
				pool := sync.Pool{New: func() any { return new(int) }}
				pool.Put(pool.Get())
				runtime.Gosched()
			}
		})
	}
	all.Wait()
}

func TestPausedProcessContinuesLater(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		start, paused := time.Now(), false
		var log []string
		note := func(what string) {
			if paused {
				t.Errorf("%s: the process is paused", what)
			}
			log = append(log, fmt.Sprintf("%s %v", what, time.Since(start).Round(time.Second)))
		}
		ch, free := make(chan int, 10), make(chan int)
		ctx, cancel := context.WithCancel(t.Context())
		Start(1, func() {
			context.AfterFunc(ctx, func() { note("canceled") })
			time.AfterFunc(5*time.Second, func() { note("timer") })
			go func() { time.Sleep(time.Second); note("first"); time.Sleep(4 * time.Second); note("sleep") }()
			go func() {
				for x := range ch {
					note(fmt.Sprint("value ", x))
				}
			}()
			go func() { <-free; note("free") }()
			tick := time.NewTicker(4 * time.Second)
			for range 3 {
				<-tick.C
				note("tick")
			}
			tick.Stop()
		})
		Start(2, func() { time.Sleep(7 * time.Second); log = append(log, "other 7s") })
		time.Sleep(2 * time.Second)
		Pause(1, true)
		paused = true
		Start(1, func() { note("new") })
		ch <- 1
		time.Sleep(8 * time.Second)
		cancel()
		free <- 1
		if len(log) != 2 {
			t.Errorf("before it continued: %v", log)
		}
		paused = false
		Pause(1, false)
		time.Sleep(time.Minute)
		slices.Sort(log)
		const want = "canceled 10s, first 1s, free 10s, new 10s, other 7s, sleep 10s, tick 10s, tick 12s, tick 16s, timer 10s, value 1 10s"
		if got := strings.Join(log, ", "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		Pause(1, true)
		ch <- 2
		Kill(1)
		Pause(1, false)
		time.Sleep(time.Minute)
	})
}

// Killed goroutines leave the queues of locks and channels, so that every living one is served.
func TestLivingGoroutinesAreServed(t *testing.T) {
	for seed := range uint64(100) {
		inBubble(t, seed, func(t *testing.T) {
			var mu, cm sync.Mutex
			var rw sync.RWMutex
			var wg sync.WaitGroup
			cond, ch := sync.NewCond(&cm), make(chan int)
			wg.Add(1)
			var done atomic.Int32
			now, at := make(chan bool, 1), rand.N(60)
			// hold locks and unlocks while others wait. Only process 2 holds a lock while it waits itself.
			hold := func(l sync.Locker) {
				for range 20 {
					l.Lock()
					time.Sleep(time.Duration(rand.N(3)) * time.Millisecond)
					l.Unlock()
					if at--; at == 0 { // the goroutine that Unlock has woken may be killed before it runs
						now <- true
					}
					runtime.Gosched()
				}
			}
			jobs := []func(process uint32){
				func(process uint32) {
					if process == 2 {
						hold(&mu)
					}
					for range 20 {
						mu.Lock()
						mu.Unlock()
					}
				},
				func(process uint32) {
					if process == 2 {
						hold(&rw)
					}
					for range 20 {
						rw.RLock()
						rw.RUnlock()
					}
				},
				func(uint32) { wg.Wait() },
				func(uint32) { cm.Lock(); cond.Wait(); cm.Unlock() },
				func(uint32) { <-ch },
			}
			for i := range 30 {
				process := uint32(i%2 + 1)
				Start(process, func() {
					time.Sleep(time.Duration(rand.N(5)) * time.Millisecond)
					jobs[i/2%5](process)
					if process == 2 {
						done.Add(1)
					}
				})
			}
			select {
			case <-now:
			case <-time.After(time.Duration(1+rand.N(60)) * time.Millisecond):
			}
			Kill(1)
			time.Sleep(6 * time.Millisecond)
			for range 3 { // for the three living goroutines at the channel and at the condition
				ch <- 1
				cm.Lock()
				cond.Signal()
				cm.Unlock()
				time.Sleep(10 * time.Millisecond)
			}
			at = 0
			wg.Done()
			time.Sleep(time.Minute)
			if done.Load() != 15 {
				t.Errorf("seed %d: %d of 15 goroutines have ended", seed, done.Load())
				Kill(2)
			}
			if !mu.TryLock() || !rw.TryLock() {
				t.Errorf("seed %d: a lock is held at the end", seed)
			}
		})
	}
}

var early [8]byte // as ids that libraries make when the program starts

func init() { crand.Read(early[:]) }

// TestOneSeedIsOneRun prints what the other processes must print, too. See TestEveryProcessDoesTheSame.
func TestOneSeedIsOneRun(t *testing.T) {
	var hashes [3]string
	for i := range hashes {
		inBubble(t, settings.seed, func(t *testing.T) { hashes[i] = lives(t, settings.kills, i == 0) })
	}
	if hashes[1] != hashes[2] {
		t.Errorf("the third run differs from the second:\n%s\n%s", hashes[1], hashes[2])
	}
	host, _ := os.Hostname()
	fmt.Println("run: "+hashes[0]+", "+hashes[1], early, os.Getpid(), host, runtime.NumCPU(), runtime.GOMAXPROCS(0))
}

func TestGoroutinesKnowTheirProcess(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		got := make(chan uint32, 2)
		Start(7, func() {
			go func() { got <- Current() }()
			time.AfterFunc(time.Second, func() { got <- Current() })
		})
		if a, b := <-got, <-got; a != 7 || b != 7 || Current() != 0 {
			t.Errorf("a goroutine and a timer of process 7 run in %d and %d, the test in %d", a, b, Current())
		}
	})
}
