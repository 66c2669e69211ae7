package panel

import (
	"trial/checks/internal/whitebox/background"
	"trial/checks/liveness"
	"trial/clock"
)

// The inputs of the checker of background work.
type (
	// WorkList is the work that one process owes.
	WorkList = background.List
	// Restart is the state before and after the restart of a broker.
	Restart = background.Restart
)

// Background returns the checker of background work.
func (p *Panel) Background() *background.Checker { return &p.background }

// RestartDeadlines begins the deadlines of progress again, when a node of the idle cluster stops or starts.
func (p *Panel) RestartDeadlines(at clock.Instant) {
	if p.recovery == nil {
		p.recovery = p.progress
	}
	p.progress = liveness.New(at, p.cfg.Timeouts)
	p.invariants.OnSettled(at, false)
}
