package linux

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/internal/text/phrase"
)

// A program may end mostStarts times before it has worked. A job may try mostAttempts times.
const mostStarts, mostAttempts = 4, 10

// EndsAtEachStart describes a machine whose program has not worked yet, and has ended too often. For others it returns "".
func (m *Machine) EndsAtEachStart() string {
	switch s, n := m.Service, len(m.Exits); {
	case m.done || s.MostRestarts > 0:
	case s.Job && n >= mostAttempts, !s.Job && n >= mostStarts && m.failsAlone():
		return fmt.Sprintf("%s exited after each of its %d starts, most recently with %v", m.name, n, m.Exits[n-1])
	}
	return ""
}

// longestStart is how long a program may take to fail at its start, or to become ready after a fault.
const longestStart = time.Minute

func (m *Machine) noteInterruption() {
	if m.Running() && (m.interrupted == 0 || m.ready) {
		m.interrupted = m.w.Now()
	}
}

// FailedRestart says that a program has not worked since a fault ended it.
type FailedRestart struct {
	Since    time.Duration // the time of the fault
	From, To time.Duration // of the start that Text describes
	Text     string
}

// FailedRestart returns nil unless the program exits at each start after a fault, or hangs in its start.
func (m *Machine) FailedRestart() *FailedRestart {
	if m.interrupted == 0 || m.Service.Job || m.ready {
		return nil
	}
	list := slices.DeleteFunc(slices.Clone(m.Exits), func(e Exit) bool { return e.Began < m.interrupted })
	switch {
	case slices.ContainsFunc(list, func(e Exit) bool { return e.At-e.Began > longestStart }): // it has worked since
	case len(list) > 0:
		return &FailedRestart{m.interrupted, list[0].Began, list[0].At, fmt.Sprintf("%s exited (%v), and has not recovered in %s",
			m.name, list[0], phrase.Count(len(list), "restart"))}
	case m.Running() && m.w.Now()-m.begun > longestStart:
		return &FailedRestart{m.interrupted, m.begun, m.w.Now(), m.name + " is not ready since its restart: " + m.NotReady()}
	}
	return nil
}

// Starting reports whether a machine can still become ready, or its health check has no result yet.
func (m *Machine) Starting() bool {
	health, _ := m.Health()
	return !m.Done() && (!m.Ready() || m.Service.HealthCommand != nil && health == Undecided)
}

// IsOptional reports whether others depend on a service, and none requires it.
func (w *World) IsOptional(s *Service) (optional bool) {
	for _, m := range w.allMachines() {
		for _, need := range m.Service.After {
			if need.Service == s && !need.Optional {
				return false
			}
			optional = optional || need.Service == s
		}
	}
	return optional
}

// failsAlone reports whether the last start of a program has ended although its dependencies were up. With service_started it
// may rely on restarts until they are.
func (m *Machine) failsAlone() bool {
	for _, need := range m.Service.After {
		if slices.ContainsFunc(need.Machines(), func(d *Machine) bool { return d.Starting() || d.ReadyAt > m.Exits[len(m.Exits)-2].At }) {
			return false
		}
	}
	return true
}

// Trouble describes a machine that is unhealthy or does not start again.
func (m *Machine) Trouble() string {
	health, err := m.Health()
	switch n := len(m.Exits); {
	case health == Unhealthy:
		return fmt.Sprintf("%s is unhealthy; its last check: %v", m.Name(), err)
	case n == 0:
		return m.Name() + " has not started"
	case m.Service.Job && n == 1:
		return fmt.Sprintf("the job %s has failed: %v", m.Name(), m.Exits[0].Status)
	default:
		return fmt.Sprintf("%s exited with %v after %s, and its restart policy allows no more", m.Name(), m.Exits[n-1], phrase.Count(m.Starts, "start"))
	}
}

var conditionWords = map[Condition]string{
	IsReady: "is ready", HasStarted: "has started", IsHealthy: "is healthy", HasSucceeded: "has completed",
}

// NotReady says what a machine waits for.
func (m *Machine) NotReady() string {
	s := m.Service
	health, _ := m.Health()
	if need := m.Awaited(); need != nil {
		return fmt.Sprintf("it waits until %s %s", need.Name, conditionWords[need.Condition])
	} else if s.Job {
		return "it must end, because it is a job"
	}
	if probe, last := m.awaitsProbe(); last != nil && probe != "" {
		return fmt.Sprintf("it must pass its %s probe; the last result: %v", probe, last)
	}
	var wants []string
	for _, w := range []struct {
		is   bool
		text string
	}{
		{s.Port != 0 && !m.Ready(), fmt.Sprint("listen at port ", m.Port())},
		{s.ReadyLine != nil && !m.Ready(), fmt.Sprintf("print a line that matches %q", s.ReadyLine)},
		{s.ReadyCommand != nil && !m.Ready(), "pass its ready command"},
		{s.HealthCommand != nil && health != Healthy, "pass its health check"},
	} {
		if w.is {
			wants = append(wants, w.text)
		}
	}
	return "it must " + cmp.Or(phrase.List(wants, "and"), "run")
}
