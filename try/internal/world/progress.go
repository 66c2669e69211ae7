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
	doing   Position
	partial Outcome // stands for the run if it does not end after an interrupt
	still   Watchdog
}

// Watchdog notices that virtual time does not advance.
type Watchdog struct {
	at    time.Duration
	since time.Time
}

// StuckAfter is the real time without any virtual time after which a run seems stuck.
const StuckAfter = 3 * time.Second

// Stuck takes the virtual and the real time, and reports whether the run seems stuck.
func (s *Watchdog) Stuck(at time.Duration, now time.Time) bool {
	if at != s.at || s.since.IsZero() {
		s.at, s.since = at, now
	}
	return now.Sub(s.since) >= StuckAfter
}

// Position says where a run is.
type Position struct {
	At    time.Duration
	Phase string
	Waits string // such as "waits for 3 effects"; "" if it only lets time pass
}

// Enter begins a phase of the run.
func (w *World) Enter(phase string) {
	w.phase, w.waits = phase, ""
	w.publish()
}

// publish shows the state of the run to other goroutines.
func (w *World) publish() {
	d := Position{Phase: w.phase, Waits: w.waits}
	if w.Programs != nil {
		d.At = w.Now()
	} else if w.Stage != nil {
		d.At = time.Duration(w.Stage.Now())
	}
	if i := slices.IndexFunc(w.Machines, (*linux.Machine).Starting); i >= 0 && d.Waits == "" && !w.Injector.Waits() && d.At >= w.Injector.Until {
		d.Waits = "waiting for " + w.Machines[i].Name() + " (" + w.Machines[i].NotReady() + ")"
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
	return Describe(w.Seed, d, a, w.RealTime, s.still.Stuck(a.At, time.Now())), a.Machine
}

// Abandoned returns the last published outcome of a run that has not ended after an interrupt. Other goroutines may call it.
func (w *World) Abandoned() Outcome {
	s := &w.status
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.partial
	o.Interrupted, o.Virtual = !o.Failed(), s.doing.At
	if s.world != nil {
		o.Output = s.world.Lines()
	}
	return o
}

// leastShare is the part of the real time from which a process is called busy.
const leastShare = 0.2

// Describe returns the line of progress for a run. It names threads and system calls only for a run that seems stuck.
func Describe(seed uint64, d Position, a supervisor.Activity, realTime, stuck bool) string {
	text := fmt.Sprintf("seed %d at %.1fs", seed, max(d.At, a.At).Seconds())
	if !realTime {
		text += " of virtual time"
	}
	if text += ", " + d.Phase; d.Waits != "" {
		text += ": " + d.Waits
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
