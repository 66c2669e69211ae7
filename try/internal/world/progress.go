package world

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// status is what other goroutines may know of a run.
type status struct {
	mu      sync.Mutex
	world   *linux.World // nil while the brokers start
	doing   doing
	partial Outcome // stands for the run if it does not end after an interrupt
	still   standstill
}

// standstill notices that virtual time does not advance.
type standstill struct {
	at    time.Duration
	since time.Time
}

// stuckAfter is the real time without any virtual time after which a run seems stuck.
const stuckAfter = 3 * time.Second

// stuck takes the virtual and the real time, and reports whether the run seems stuck.
func (s *standstill) stuck(at time.Duration, now time.Time) bool {
	if at != s.at || s.since.IsZero() {
		s.at, s.since = at, now
	}
	return now.Sub(s.since) >= stuckAfter
}

// doing says where a run is.
type doing struct {
	at    time.Duration
	phase string
	waits string // such as "waits for 3 effects"; "" if it only lets time pass
}

// Enter begins a phase of the run.
func (w *World) Enter(phase string) {
	w.phase, w.waits = phase, ""
	w.publish()
}

// publish shows the state of the run to other goroutines.
func (w *World) publish() {
	d := doing{phase: w.phase, waits: w.waits}
	if w.Programs != nil {
		d.at = w.Now()
	} else if w.Stage != nil {
		d.at = time.Duration(w.Stage.Now())
	}
	if i := slices.IndexFunc(w.Machines, (*linux.Machine).Starting); i >= 0 && d.waits == "" && !w.Injector.Waits() && d.at >= w.Injector.Until {
		d.waits = "waiting for " + w.Machines[i].Name() + " (" + w.Machines[i].NotReady() + ")"
	}
	s := &w.status
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world, s.doing, s.partial = w.Programs, d, w.outcome
	s.partial.Faults = slices.Clone(w.outcome.Faults)
}

// Doing returns a sentence about the run, and the machine that is busy, or "". Other goroutines may call it.
func (w *World) Doing() (text, busy string) {
	s := &w.status
	s.mu.Lock()
	d, programs := s.doing, s.world
	s.mu.Unlock()
	var a supervisor.Activity
	if programs != nil {
		a = programs.Activity()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return describe(w.Seed, d, a, w.RealTime, s.still.stuck(a.At, time.Now())), a.Machine
}

// Abandoned returns the last published outcome of a run that has not ended after an interrupt. Other goroutines may call it.
func (w *World) Abandoned() Outcome {
	s := &w.status
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.partial
	o.Interrupted, o.Virtual = !o.Failed(), s.doing.at
	if s.world != nil {
		o.Output = s.world.Lines()
	}
	return o
}

// leastShare is the part of the real time from which a process is called busy.
const leastShare = 0.2

// describe names threads and system calls only for a run that seems stuck.
func describe(seed uint64, d doing, a supervisor.Activity, realTime, stuck bool) string {
	text := fmt.Sprintf("seed %d at %.1fs", seed, max(d.at, a.At).Seconds())
	if !realTime {
		text += " of virtual time"
	}
	if text += ", " + d.phase; d.waits != "" {
		text += ": " + d.waits
	}
	if a.Share < leastShare {
		return text
	}
	name := filepath.Base(a.Program)
	text += fmt.Sprintf("; %s on %s is busy", name, a.Machine)
	if !stuck {
		return text
	}
	text += " (virtual time is not advancing"
	if !strings.HasPrefix(name, a.Thread) { // Linux shortens the names of threads
		text += ", thread " + a.Thread
	}
	if a.Call != "" {
		text += ", last call " + a.Call
	}
	return text + ")"
}

// TellWait says for what the run waits, as in "waits for 3 effects"; "" if it only lets time pass.
func (w *World) TellWait(text string) { w.waits = text }
