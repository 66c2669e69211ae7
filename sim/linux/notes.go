package linux

import (
	"slices"
	"strings"

	"trial/sim/linux/supervisor"
)

// supervised is what only the computers of virtual time know. Interrupt and Activity are for any goroutine.
type supervised interface {
	Ignored() []string
	Refusals() []supervisor.Refusal
	Activity() supervisor.Activity
	HostView() supervisor.HostView
	HostLooks() supervisor.HostLooks
	ReadFiles() []string
	Interrupt()
	Obstacle() error
	CatchingUp() error
}

// Note says what programs have met here and would not meet on real machines. Its items may be nil.
type Note struct {
	Text  string
	Items []string
}

func (n Note) String() string {
	if n.Items == nil {
		return n.Text
	}
	return n.Text + ": " + strings.Join(n.Items, "; ")
}

// Notes returns those of all programs.
func (w *World) Notes() []Note {
	notes := slices.Clone(w.notes)
	if _, _, refused := w.computers.report(); len(refused) > 0 {
		notes = append(notes, Note{"a program got an error, because the simulation does not support", refused})
	}
	if s, ok := w.computers.(supervised); ok && len(s.Ignored()) > 0 {
		notes = append(notes, Note{"a program uses a feature that the simulation accepts but ignores", s.Ignored()})
	}
	return notes
}

// Refusals returns the refused calls that may explain why a program does not work, the likeliest first.
func (w *World) Refusals() []supervisor.Refusal {
	if s, ok := w.computers.(supervised); ok {
		return s.Refusals()
	}
	return nil
}

// HostView returns what programs have seen of the host's files. It is nil in real time, and if those have changed meanwhile.
func (w *World) HostView() supervisor.HostView {
	if s, ok := w.computers.(supervised); ok {
		return s.HostView()
	}
	return nil
}

// HostLooks returns the paths from which HostView is made. It is nil in real time.
func (w *World) HostLooks() supervisor.HostLooks {
	if s, ok := w.computers.(supervised); ok {
		return s.HostLooks()
	}
	return nil
}

// ReadFiles returns the host files that programs have read. Unlike HostFiles, it includes those of container images.
func (w *World) ReadFiles() []string {
	if s, ok := w.computers.(supervised); ok {
		return s.ReadFiles()
	}
	return nil
}

// Activity returns the virtual time, and the process that is busy. It is zero in real time. Any goroutine may call it.
func (w *World) Activity() supervisor.Activity {
	if s, ok := w.computers.(supervised); ok {
		return s.Activity()
	}
	return supervisor.Activity{}
}

// Interrupt makes Run return supervisor.ErrInterrupted soon, also while a program computes. In real time it does nothing,
// because Run never takes longer than it was asked to. Any goroutine may call it.
func (w *World) Interrupt() {
	if s, ok := w.computers.(supervised); ok {
		s.Interrupt()
	}
}

// Steady reports whether the programs are in a state that a snapshot can copy. In real time it is always true.
func (w *World) Steady() bool {
	s, ok := w.computers.(supervised)
	return !ok || s.Obstacle() == nil
}
