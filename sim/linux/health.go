package linux

import (
	"cmp"
	"fmt"
	"syscall"
	"time"
)

// HealthCheck is a healthcheck of Compose. Zero values stand for Docker's defaults.
//
// Compose acts only on the first result, so the checks end when a machine is healthy or unhealthy. They begin again at its
// next start.
type HealthCheck struct {
	// Interval is the time before each check, and Timeout the longest time of one.
	Interval, Timeout time.Duration
	// Retries is the number of failures in a row that make a machine unhealthy.
	Retries int
	// In the StartPeriod failures do not count, and StartInterval is the time before each check.
	StartPeriod, StartInterval time.Duration
}

func (h HealthCheck) withDefaults() HealthCheck {
	h.Interval, h.Timeout = cmp.Or(h.Interval, 30*time.Second), cmp.Or(h.Timeout, 30*time.Second)
	h.Retries, h.StartInterval = cmp.Or(h.Retries, 3), cmp.Or(h.StartInterval, 5*time.Second)
	return h
}

// Longest returns the longest time from the start of a program to the result of its checks.
func (h HealthCheck) Longest() time.Duration {
	h = h.withDefaults()
	return h.StartPeriod + h.StartInterval + time.Duration(h.Retries+1)*(h.Interval+h.Timeout)
}

// AsProbe returns the check as a probe of Kubernetes.
func (h HealthCheck) AsProbe(command []string) *Probe {
	h = h.withDefaults()
	return &Probe{Action: Action{Kind: ExecAction, Command: command}, InitialDelay: h.StartPeriod, Period: h.Interval, Timeout: h.Timeout, Failures: h.Retries}
}

// Health is the result of the checks since the last start of a machine.
type Health int

// The results. A machine without a check is always Undecided.
const (
	Undecided Health = iota
	Healthy
	Unhealthy
)

// Health returns the result of the health check, and the error of its last command.
func (m *Machine) Health() (Health, error) { return m.health, m.ailment }

// checkHealth schedules the next check after some failures.
func (m *Machine) checkHealth(failures int) {
	h := m.Service.Health.withDefaults()
	starting := func() bool { return m.w.Now()-m.begun < h.StartPeriod }
	wait := h.Interval
	if starting() {
		wait = h.StartInterval
	}
	m.whileRunning(wait, func() {
		excused := starting()
		m.runCheck(h.Timeout, func(err error) {
			if !excused {
				failures++
			}
			m.ailment = err
			switch {
			case err == nil:
				m.health, m.ReadyAt = Healthy, m.w.Now()
				m.note("is healthy")
				m.keepInitialState(&m.wasHealthy)
			case failures < h.Retries:
				m.checkHealth(failures)
			default:
				m.health = Unhealthy
				m.note("is unhealthy")
			}
		})
	})
}

// runCheck calls done with the result of one check, unless the program ends before it.
func (m *Machine) runCheck(timeout time.Duration, done func(error)) {
	x := m.execOrFail(m.Service.HealthCommand(m), func(_ []string, err error) {
		if m.Running() {
			done(err)
		}
	})
	m.whileRunning(timeout, func() {
		if !x.finished {
			x.signal(syscall.SIGKILL)
			x.finish(fmt.Errorf("it has not ended within %v", timeout))
		}
	})
}
