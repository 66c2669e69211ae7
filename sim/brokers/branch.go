package brokers

import (
	"cmp"
	"context"
	"sync"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/linux/supervisor"
)

// branching makes the brokers of a run a part of a branch.
type branching struct {
	branch *supervisor.Branch // nil in a cold run
	at     clock.Instant      // the branch point is their first step from then on; 0 if the caller sets it
}

// InBranch returns the driver's engine for one run, whose brokers are a part of a branch. The caller sets the branch point.
func (*driver) InBranch(e *plan.Engine, b *supervisor.Branch) *plan.Engine {
	return branching{branch: b}.engine(e)
}

func (b branching) engine(e *plan.Engine) *plan.Engine {
	if e == nil || b.branch == nil {
		return e
	}
	d, loaded := e.Driver.(*driver)
	if !loaded {
		return e
	}
	engine, own := *e, *d
	engine.Driver, own.branching = &own, b
	return &engine
}

// Series runs similar plans on another engine, as shrinking and hunts do. A plan that begins like the one before it starts from a copy of
// that run, just before its first fault. The result is that of run.Run.
//
// The zero value is ready, for any goroutine. Its owner ends with Close.
type Series struct {
	mu        sync.Mutex
	snapshot  *supervisor.Snapshot
	at        clock.Instant
	beginning string
	closed    bool
	shared    int
	why       error
}

const (
	// earliestPoint is after the start of the brokers, which is the dearest part of a run.
	earliestPoint = clock.Instant(2 * clock.Second)
	// pointWithin is the time that the brokers have for the step that becomes the branch point.
	pointWithin = 250 * clock.Millisecond
)

// pointOf returns the time of the branch point for a plan.
func pointOf(p plan.Plan) clock.Instant {
	first := clock.Instant(p.For)
	for _, f := range p.Faults {
		if !f.Anchored() || f.At > 0 {
			first = min(first, f.At)
		}
	}
	return max(first.Add(-pointWithin), earliestPoint)
}

// beginningOf describes all of a plan that can matter up to a branch point. A trigger waits from the time of its fault.
func beginningOf(p plan.Plan, at clock.Instant) string {
	all, end := p.Faults, at.Add(pointWithin)
	p.For, p.Faults, p.Minority = min(p.For, clock.Duration(end)), nil, plan.Minority{}
	if p.Engine != nil && !p.Engine.Since(4, 0) {
		p.ELR = false // only the rules read it
	}
	for _, f := range all {
		if f.At < end {
			p.Faults = append(p.Faults, f)
		}
	}
	return p.String()
}

// Run runs a plan.
func (s *Series) Run(p plan.Plan) run.Result {
	return s.RunWith(p, func() run.RunOptions { return run.RunOptions{} })
}

// RunWith runs a plan with options that only observe it. It asks for new ones if it must repeat the run cold.
func (s *Series) RunWith(p plan.Plan, options func() run.RunOptions) (res run.Result) {
	snapshot, at := s.SnapshotFor(p)
	warm := snapshot.Ready()
	void := snapshot.Run(context.Background(), func(b *supervisor.Branch) {
		own := p
		own.Engine = branching{b, at}.engine(p.Engine)
		res = run.Run(own, options())
		res.Plan.Engine = p.Engine
	})
	if void != nil {
		res = run.Run(p, options())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if warm && void == nil {
		s.shared++
	}
	s.why = cmp.Or(s.why, snapshot.Err(), void)
	return res
}

// SnapshotFor returns the copy from which a plan runs, and its branch point. It releases the previous copy if the plan begins differently.
func (s *Series) SnapshotFor(p plan.Plan) (*supervisor.Snapshot, clock.Instant) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if beginningOf(p, s.at) != s.beginning {
		s.release()
		s.snapshot, s.at = new(supervisor.Snapshot), pointOf(p)
		s.beginning = beginningOf(p, s.at)
	}
	if s.closed {
		s.release()
	}
	return s.snapshot, s.at
}

func (s *Series) release() {
	if s.snapshot != nil {
		s.snapshot.Release()
	}
}

// Shared returns the number of runs that have not started their brokers, and the first reason why a copy has failed, or nil.
func (s *Series) Shared() (runs int, why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.shared, s.why
}

// Close frees the copy. Later runs are cold.
func (s *Series) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.release()
}
