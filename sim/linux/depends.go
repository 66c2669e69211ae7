package linux

import "slices"

// Condition is what a service waits for in another one. The values are those of Compose.
type Condition string

// The conditions.
const (
	IsReady      Condition = "" // see Service
	HasStarted   Condition = "service_started"
	IsHealthy    Condition = "service_healthy"
	HasSucceeded Condition = "service_completed_successfully"
)

// Need is a condition that all machines of a service must meet before the first start of another one.
type Need struct {
	*Service
	Condition Condition
	// Optional lets the other service start also when the condition cannot be met any more.
	Optional bool
}

func (n Need) metBy(m *Machine) bool {
	switch n.Condition {
	case HasStarted:
		return m.Starts > 0
	case IsHealthy:
		return m.health == Healthy
	case HasSucceeded:
		return m.done && m.ready
	}
	return m.ready
}

// FailedAt returns the first machine that cannot meet the condition any more, or nil.
func (n Need) FailedAt() *Machine {
	for _, m := range n.machines {
		if !n.metBy(m) && (m.done || n.Condition == IsHealthy && m.health == Unhealthy) {
			return m
		}
	}
	return nil
}

// Awaited returns the first need that keeps the machine from its first start, or nil.
func (m *Machine) Awaited() *Need {
	if m.Starts > 0 {
		return nil
	}
	for i, n := range m.Service.After {
		unmet := slices.ContainsFunc(n.machines, func(other *Machine) bool { return !n.metBy(other) })
		if unmet && (!n.Optional || n.FailedAt() == nil) {
			return &m.Service.After[i]
		}
	}
	return nil
}

// keepInitialState syncs the volumes of a dependency, unless that was done for this reason. In production it was initialized
// long ago, so a power failure must not undo that.
func (m *Machine) keepInitialState(done *bool) {
	if !*done && m.Service.needed {
		m.computer.assumeSynced(true)
	}
	*done = true
}

// PutUnderTest takes keepInitialState back for the machine's service. A store that is under test must sync its first files itself.
func (m *Machine) PutUnderTest() {
	m.Service.needed = false
	m.computer.assumeSynced(false)
}
