package all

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

// RestartDeadlines begins the deadlines of progress again, when a node of the recovered cluster stops or starts.
func (p *Panel) RestartDeadlines(at clock.Instant) {
	if p.progress != nil {
		p.phases = append(p.phases, p.progress.Findings())
	}
	p.progress = liveness.New(at, p.cfg.Timeouts)
	p.invariants.OnSettled(at, false)
}

// StartMinority returns a checker of the progress from now on, while some nodes stay down. Its findings are a part of the report.
func (p *Panel) StartMinority(at clock.Instant, o liveness.Outage) *liveness.Minority {
	p.RestartDeadlines(at)
	m := liveness.NewMinority(at, o, p.cfg.Timeouts)
	p.phases, p.recovered = append(p.phases, m.Findings()), 0
	return m
}
