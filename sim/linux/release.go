package linux

import (
	"fmt"
	"time"

	"trial/sim/linux/supervisor"
)

// Release has the fields of a Service that differ between two releases. Its functions ask Machine.OnPrevious.
type Release struct {
	Dir    string
	Root   *supervisor.Root
	Files  map[string][]byte
	Probes Probes
}

// OnPrevious reports whether the machine has Service.Previous.
func (m *Machine) OnPrevious() bool { return m.previous }

// Release returns the release that the machine has.
func (m *Machine) Release() Release {
	s := m.Service
	if m.previous {
		return *s.Previous
	}
	return Release{s.Dir, s.Root, s.Files, s.Probes}
}

// install gives the machine the release of its next start.
func (m *Machine) install() {
	changes := m.previous != m.nextPrevious
	m.previous, m.replacing = m.nextPrevious, m.replacing && m.stopAsked
	if changes {
		m.computer.install()
	}
	if m.Service.Previous == nil || !changes && m.Starts > 0 {
		return
	}
	if m.previous {
		m.addChange(NewRelease, "began to run the previous release")
	} else {
		m.addChange(NewRelease, "began to run the new release")
	}
}

// Change is something that the platform has done to a machine.
type Change struct {
	At      time.Duration
	Machine string
	Kind    ChangeKind
	Text    string // follows the name of the machine
}

// ChangeKind says what a Change is.
type ChangeKind int

// The kinds of changes.
const (
	NewRelease ChangeKind = iota // it starts with another release
	ProbeStop                    // its liveness or startup probe stops it
	Withdrawal                   // its readiness probe takes its requests away
)

// addChange adds a change, and notes it in the output.
func (m *Machine) addChange(kind ChangeKind, format string, args ...any) {
	m.note(format, args...)
	m.w.Changes = append(m.w.Changes, Change{m.w.Now(), m.name, kind, fmt.Sprintf(format, args...)})
}
