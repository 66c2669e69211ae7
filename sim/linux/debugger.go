package linux

import (
	"maps"
	"time"

	"trial/sim/linux/supervisor"
)

// Debugger attends a run in virtual time.
type Debugger interface {
	// Files returns further files for Machine.File.
	Files(m *Machine) map[string][]byte
	// Prepare may change the command with which the program of a machine starts. Health checks and other commands do not pass it.
	Prepare(m *Machine, c *supervisor.Command)
	// Attend is called after each step of a thread. The world stands still until it returns, except for what it runs with
	// Machine.Alone. An error ends the run.
	Attend() error
}

func (w *World) attend() error {
	if w.debugger == nil {
		return nil
	}
	return w.debugger.Attend()
}

func (m *Machine) debugged(c supervisor.Command) supervisor.Command {
	if d := m.w.debugger; d != nil {
		d.Prepare(m, &c)
	}
	return c
}

func (m *Machine) addDebuggerFiles(files map[string][]byte) {
	if d := m.w.debugger; d != nil {
		maps.Copy(files, d.Files(m))
	}
}

// Alone is a machine that runs while the world stands still.
type Alone struct {
	solo
	m *Machine
}

// solo has the methods of supervisor.Machine for that.
type solo interface {
	StepAlone() (ran bool, err error)
	EndShortWaits() bool
}

// Alone returns the machine for Debugger.Attend.
func (m *Machine) Alone() Alone { return Alone{m.computer.(solo), m} }

// Now returns the time at which the world stands.
func (a Alone) Now() time.Duration { return a.m.w.Now() }

// Paused reports whether a fault keeps the machine from running.
func (a Alone) Paused() bool { return a.m.paused }

// Effects counts what programs have done and the world has not seen yet, such as writes to the network and moments of faults.
func (a Alone) Effects() int { return len(a.m.w.queue) }
