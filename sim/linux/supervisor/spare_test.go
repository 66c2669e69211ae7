//go:build linux && (amd64 || arm64)

package supervisor

import (
	"testing"
	"time"
)

func TestASpareDoesNotFitAfterAChange(t *testing.T) {
	for name, change := range map[string]func(*Machine){
		"none":  func(*Machine) {},
		"clock": func(m *Machine) { m.SetClock(time.Hour) },
		"jump":  func(m *Machine) { m.s.Jump(time.Hour) },
		"names": func(m *Machine) { m.cfg.Hosts = func() string { return "10.0.0.9 app-3\n" } },
		"stall": func(m *Machine) { m.Stall(5, time.Second, nil) },
	} {
		old := &Machine{s: &Supervisor{}}
		m := &Machine{s: old.s, spare: &spare{hosts: old.hosts()}}
		m.standBy()
		change(old)
		if got := m.CanReplace(old); got != (name == "none") {
			t.Errorf("%s: %v", name, got)
		}
	}
}
