package linux

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestHealthChecksFollowTheTimesOfDocker(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		check  HealthCheck
		codes  []int
		starts []float64
		want   Health
		why    string
	}{
		"the defaults":          {HealthCheck{}, []int{1, 1, 1}, []float64{30, 60, 90}, Unhealthy, "exit status 1"},
		"a late success":        {HealthCheck{Interval: 2 * s}, []int{1, 1, 0}, []float64{2, 4, 6}, Healthy, "<nil>"},
		"the start period":      {HealthCheck{Interval: 20 * s, Retries: 2, StartPeriod: 12 * s}, []int{1, 1, 1, 1}, []float64{5, 10, 15, 35}, Unhealthy, "exit status 1"},
		"a success within that": {HealthCheck{StartPeriod: 60 * s, StartInterval: s}, []int{1, 1, 1, 1, 0}, []float64{1, 2, 3, 4, 5}, Healthy, "<nil>"},
		"a timeout":             {HealthCheck{Interval: s, Timeout: 3 * s, Retries: 2}, nil, []float64{1, 5}, Unhealthy, "has not ended within 3s"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeWorld(t)
			w.programs["check"] = exitsWith(c.codes...)
			m, computer := w.start(&Service{Name: "db", HealthCommand: fakeCommand("check"), Health: c.check})
			w.until(c.check.Longest().Seconds())
			computer.wantStarts("check", c.starts...)
			if got, err := m.Health(); got != c.want || !strings.Contains(fmt.Sprint(err), c.why) {
				t.Errorf("health %v: %v", got, err)
			}
			if killed := slices.Contains(computer.processes[1].signals, syscall.SIGKILL); killed != (c.codes == nil) {
				t.Errorf("the first check was killed: %v", killed)
			}
		})
	}
}

func TestEachStartHasItsOwnHealth(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["check"] = exitsWith(0)
	m, c := w.start(&Service{Name: "db", HealthCommand: fakeCommand("check"), Health: HealthCheck{Interval: time.Second, Retries: 1}})
	w.until(2)
	w.fault("kill db for 1s")
	w.until(4.5)
	w.fault("kill db for 1s") // during the second check
	w.until(6)
	c.wantStarts("check", 1, 4)
	if got, _ := m.Health(); got != Undecided || slices.Contains(w.notes("db"), "is unhealthy") {
		t.Errorf("health %v after %q", got, w.notes("db"))
	}
}
