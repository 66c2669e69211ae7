//go:build detruntime

package process

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"hash"
	"hash/fnv"
	"iter"
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"
	"time"
	"unique"
	"weak"
)

// world is what the processes of one bubble share. It outlives them, as package variables do.
type world struct {
	t     *testing.T
	first bool // nobody has used package unique yet
	trace hash.Hash64
	start time.Time
	alive uint32 // the process that may act
	acts  int
	next  int // number of acts at which now is sent
	now   chan bool
	jobs  chan int
	mu    sync.Mutex
	seen  map[*int]int // its order depends on the pointers
}

// act notes a step of a process. Only the running process may call it.
func (w *world) act(process uint32, what, value int) {
	if process != w.alive || Current() != process {
		w.t.Errorf("a goroutine of process %d (%d) acts, but process %d runs", process, Current(), w.alive)
	}
	w.acts++
	if w.acts == w.next {
		w.now <- true
	}
	var b [24]byte
	binary.LittleEndian.PutUint64(b[:], uint64(time.Since(w.start)))
	binary.LittleEndian.PutUint64(b[8:], uint64(process)<<32|uint64(what))
	binary.LittleEndian.PutUint64(b[16:], uint64(value))
	w.trace.Write(b[:])
	w.mu.Lock()
	w.seen[new(int)] = w.acts
	w.mu.Unlock()
}

// lives starts a worker again after each kill, and pauses some of them. It returns the hash of all that
// the workers did. first is true for the first bubble of the program.
func lives(t *testing.T, kills int, first bool) string {
	ctx, cancel := context.WithCancel(t.Context())
	w := &world{t: t, first: first, trace: fnv.New64a(), start: time.Now(), jobs: make(chan int), now: make(chan bool, 1), seen: map[*int]int{}}
	ended := make(chan bool)
	go func() {
		defer close(ended)
		for i := 0; ctx.Err() == nil; i++ {
			select {
			case w.jobs <- i:
			case <-ctx.Done():
			}
			time.Sleep(rand.N(time.Second))
		}
	}()
	for k := range uint32(kills) {
		w.alive = k + 1
		Start(w.alive, func() { worker(ctx, w, k+1) })
		if k%3 == 2 {
			time.Sleep(rand.N(time.Minute))
			id := w.alive
			Pause(id, true)
			w.alive = 0
			time.Sleep(rand.N(time.Minute))
			w.alive = id
			Pause(id, false)
		}
		if k%2 == 0 { // all goroutines wait
			time.Sleep(rand.N(2 * time.Minute))
		} else { // others can run
			w.next = w.acts + 1 + rand.N(10_000)
			<-w.now
			for range rand.N(4) {
				runtime.Gosched()
			}
		}
		ended, lost := detKill(w.alive)
		w.alive = 0
		fmt.Fprintln(w.trace, ended, lost, len(Kill(k+1)))
		time.Sleep(rand.N(10 * time.Second))
	}
	cancel()
	<-ended
	for _, n := range w.seen {
		fmt.Fprint(w.trace, n, " ")
	}
	return fmt.Sprintf("%x, %d acts in %v", w.trace.Sum64(), w.acts, time.Since(w.start))
}

// worker is a process that waits in every way that Go has.
func worker(ctx context.Context, w *world, id uint32) {
	defer func() { w.t.Error("a deferred function of a killed process ran") }()
	context.AfterFunc(ctx, func() { w.t.Errorf("process %d was called after its end", id) })
	var wg sync.WaitGroup
	ch, buffered := make(chan int), make(chan int, 3)
	wg.Go(func() {
		ticker := time.NewTicker(700 * time.Millisecond)
		defer ticker.Stop()
		for range ticker.C {
			w.act(id, 0, 0)
		}
	})
	wg.Go(func() {
		for i := 0; ; i++ {
			ch <- i
			time.Sleep(rand.N(time.Second))
		}
	})
	wg.Go(func() {
		for {
			select {
			case x := <-ch:
				w.act(id, 1, x)
				buffered <- x
			case x := <-w.jobs:
				w.act(id, 2, x)
			case <-time.After(300 * time.Millisecond):
				w.act(id, 3, 0)
			case <-ctx.Done():
				w.t.Error("a killed process has seen the end of the context")
			}
		}
	})
	locks(w, id, &wg, buffered)
	wg.Go(func() { collector(w, id) })
	wg.Go(func() { // AfterFunc, and goroutines with a deadline
		var again func()
		again = func() {
			w.act(id, 4, 0)
			time.AfterFunc(rand.N(time.Second), again)
		}
		time.AfterFunc(time.Millisecond, again)
		for {
			c, cancel := context.WithTimeout(ctx, 900*time.Millisecond)
			var in sync.WaitGroup
			for k := range 3 {
				in.Go(func() { <-c.Done(); w.act(id, 5, k) })
			}
			in.Wait()
			cancel()
		}
	})
	wg.Go(func() { // a coroutine
		next, stop := iter.Pull(func(yield func(int) bool) {
			for i := 0; yield(i); i++ {
				time.Sleep(rand.N(time.Second))
			}
		})
		defer stop()
		for {
			x, _ := next()
			w.act(id, 6, x)
		}
	})
	wg.Go(func() { // large stacks
		for {
			deep(rand.N(60), func() { time.Sleep(500 * time.Millisecond); w.act(id, 7, 0) })
		}
	})
	wg.Wait()
}

// locks starts goroutines that hold locks while they sleep.
func locks(w *world, id uint32, wg *sync.WaitGroup, buffered chan int) {
	var mu sync.Mutex
	var rw sync.RWMutex
	cond := sync.NewCond(&mu)
	n := 0
	for i := range 2 {
		wg.Go(func() {
			for {
				mu.Lock()
				n++
				time.Sleep(rand.N(50 * time.Millisecond))
				w.act(id, 8+i, n)
				cond.Broadcast()
				mu.Unlock()
				time.Sleep(rand.N(100 * time.Millisecond))
			}
		})
	}
	wg.Go(func() {
		for last := 0; ; {
			mu.Lock()
			for n < last+5 {
				cond.Wait()
			}
			last = n
			mu.Unlock()
			w.act(id, 10, last)
		}
	})
	wg.Go(func() {
		for {
			rw.Lock()
			time.Sleep(10 * time.Millisecond)
			rw.Unlock()
			w.act(id, 11, 0)
			runtime.Gosched()
		}
	})
	wg.Go(func() {
		for x := range buffered {
			rw.RLock()
			time.Sleep(20 * time.Millisecond)
			w.act(id, 12, x)
			rw.RUnlock()
		}
	})
}

// collector tries to see when the garbage collector runs.
func collector(w *world, id uint32) {
	var weaks []weak.Pointer[[64]byte]
	names := map[unique.Handle[string]]int{}
	cleaned := 0
	for i := 0; ; i++ {
		object := new([64]byte)
		weaks = append(weaks, weak.Make(object))
		runtime.AddCleanup(object, func(int) { cleaned++ }, 0)
		runtime.SetFinalizer(new([64]byte), func(*[64]byte) { cleaned++ })
		if w.first { // values of an earlier bubble may still exist, and then have other numbers
			names[unique.Make(fmt.Sprint("name ", i%50))] = i
		}
		time.Sleep(time.Second)
		alive := cleaned
		for _, p := range weaks {
			if p.Value() != nil {
				alive++
			}
		}
		w.act(id, 13, alive)
		for _, n := range names {
			w.act(id, 14, n)
		}
		stack := make([]byte, 100)
		stack = stack[:runtime.Stack(stack, false)]
		w.trace.Write(stack[:bytes.IndexByte(stack, '[')])
		fmt.Fprintf(w.trace, "%p %v", object, &i)
	}
}

func deep(n int, f func()) byte {
	var pad [1024]byte
	if n == 0 {
		f()
		return pad[3]
	}
	pad[n%1024] = deep(n-1, f)
	return pad[0]
}
