package world

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"trial/internal/supervisor"
	"trial/sim/program"
)

// status is what other goroutines may know of a run.
type status struct {
	mu      sync.Mutex
	world   *program.World // nil while the brokers start
	doing   doing
	partial Outcome // stands for the run if it does not end after an interrupt
}

// doing says where a run is.
type doing struct {
	at    time.Duration
	phase string
	waits string // such as "waits for 3 effects"; "" if it only lets time pass
}

// Enter begins a phase of the run.
func (w *World) Enter(phase string) {
	w.phase, w.Waits = phase, ""
	w.publish()
}

// publish shows the state of the run to other goroutines.
func (w *World) publish() {
	d := doing{phase: w.phase, waits: w.Waits}
	if w.Programs != nil {
		d.at = w.Now()
	} else if w.Stage != nil {
		d.at = time.Duration(w.Stage.Now())
	}
	if i := slices.IndexFunc(w.Machines, isStarting); i >= 0 && d.waits == "" && !w.Injector.Waits() && d.at >= w.Injector.Until {
		d.waits = "waits for " + w.Machines[i].Name() + " (" + notReady(w.Machines[i]) + ")"
	}
	s := &w.status
	s.mu.Lock()
	defer s.mu.Unlock()
	s.world, s.doing, s.partial = w.Programs, d, w.Outcome
	s.partial.Faults = slices.Clone(w.Faults)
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
	return describe(w.Seed, d, a, w.RealTime), a.Machine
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

func describe(seed uint64, d doing, a supervisor.Activity, realTime bool) string {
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
	text += fmt.Sprintf("; %s on %s is busy (%.0f %%", name, a.Machine, 100*a.Share)
	if !strings.HasPrefix(name, a.Thread) { // Linux shortens the names of threads
		text += ", thread " + a.Thread
	}
	if a.Call != "" {
		text += ", last call " + a.Call
	}
	return text + ")"
}
