//go:build linux && (amd64 || arm64)

package linux

import (
	"trial/faults"
	"trial/sim/cluster/run"
)

// atSync lets a fault begin before or after the sync of a file; see supervisor.MachineConfig.
func (m *Machine) atSync(done bool) (waits bool) {
	stage, when := m.w.live.Stage(), faults.Before
	if !run.AwaitsMoment(stage, m.name) {
		return false
	}
	if done {
		when = faults.After
	}
	m.later(func() { run.AtSync(stage, m.name, when) })
	return true
}

// atRename lets a fault begin after the rename of a file; see supervisor.MachineConfig.
func (m *Machine) atRename() (waits bool) {
	waits = m.awaits(faults.Renamed)
	if waits {
		m.later(func() { m.reach(newAct(faults.After, faults.Renamed, "")) })
	}
	return waits
}
