//go:build linux && (amd64 || arm64)

package supervisor

import (
	"sync"
	"sync/atomic"
	"time"
)

// label names a thread for other goroutines. A thread gets a new one when a name changes.
type label struct {
	machine, program, thread string
	process                  int
	call                     atomic.Uint64
}

// activity has the threads that Watch has found running.
type activity struct {
	now         atomic.Int64
	running     atomic.Pointer[label] // nil between steps
	interrupted atomic.Bool

	mu      sync.Mutex
	samples [2 * time.Second / watchEvery]*label
	taken   int
}

// begin is called before a thread runs.
func (a *activity) begin(t *thread) {
	if l := t.label; l == nil || l.thread != t.name || l.program != t.p.exe {
		t.label = &label{machine: t.p.m.name, program: t.p.exe, thread: t.name, process: t.p.id}
	}
	t.label.call.Store(t.nr)
	a.running.Store(t.label)
	a.now.Store(t.s.now)
}

func (a *activity) sample() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.samples[a.taken%len(a.samples)] = a.running.Load()
	a.taken++
}

// Activity returns the virtual time, and the process that is busy. Any goroutine may call it.
func (s *Supervisor) Activity() Activity {
	a := &s.activity
	a.mu.Lock()
	defer a.mu.Unlock()
	found, most := Activity{At: time.Duration(a.now.Load())}, [2]int{}
	for _, l := range a.samples {
		var n [2]int // the samples of its process, and of the thread itself
		for _, other := range a.samples {
			if l != nil && other != nil && l.machine == other.machine && l.process == other.process {
				n[0], n[1] = n[0]+1, n[1]+when(l == other, 1)
			}
		}
		if n[0] > most[0] || n[0] == most[0] && n[1] > most[1] {
			most = n
			found.Machine, found.Program, found.Thread, found.Call = l.machine, l.program, l.thread, callName(l.call.Load())
			found.Share = float64(n[0]) / float64(min(a.taken, len(a.samples)))
		}
	}
	return found
}

// Interrupt makes Step return ErrInterrupted soon, also while a program computes. Any goroutine may call it.
func (s *Supervisor) Interrupt() { s.activity.interrupted.Store(true) }

// checkInterrupt ends the run after Interrupt.
func (s *Supervisor) checkInterrupt() {
	if s.activity.interrupted.Load() {
		check(ErrInterrupted)
	}
}
