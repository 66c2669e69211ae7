package trialrun

import (
	"fmt"
	"io"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim"
	"trial/sim/internal/seededrand"
)

// RunOptions select the output of a run. They do not change the run.
type RunOptions struct {
	Trace io.Writer // one line for each event, fact and log line
	// OnLog is called for every line that a program logs.
	OnLog func(at clock.Instant, node engine.NodeID, level engine.Level, line string)
}

// Limits of a run, in virtual time and events. A run that does not end by itself gets the verdict
// stuck.
const (
	slice        = 100 * clock.Millisecond // interval in which the result of the checkers is polled
	eventsPerSec = 2_000_000               // per second of virtual time
)

// A disk operation may report its failure only after all faults have ended, and the process then
// exits. If this happens within lateFailures after the end of the faults, the run restarts the process
// after restartAfter.
const (
	lateFailures = 5 * clock.Second
	restartAfter = 100 * clock.Millisecond
)

// run is the state of a run in progress.
type run struct {
	sys          *System
	plan         *Plan
	cast         *Cast
	world        *sim.World
	target       *target
	inj          *faults.Injector
	found        Findings // of the checkers
	own          Findings // of the runner
	noRestart    map[engine.NodeID]bool
	restartUntil clock.Instant
	whole        bool
}

// Run executes a plan and returns its result. It panics if the plan is not valid or if the Cast
// does not fit the plan.
func (s *System) Run(p Plan, o RunOptions) Result {
	res := s.runUnexplained(p, o)
	res.explain()
	return res
}

// runUnexplained is Run without the reason for a violation of LIN, which may take longer to find than the run itself.
func (s *System) runUnexplained(p Plan, o RunOptions) (res Result) {
	seededrand.With(p.Seed, func() {
		r := s.newRun(p, o)
		r.whole = r.until(clock.Instant(p.For)) && r.heal() && r.progress() && r.drain() && r.rest()
		res = r.result()
	})
	return res
}

// newRun builds the simulation and starts all nodes.
func (s *System) newRun(p Plan, o RunOptions) *run {
	if err := s.Validate(&p); err != nil {
		panic("trialrun: " + err.Error())
	}
	p = p.Clone()
	r := &run{sys: s, plan: &p, cast: s.New(&p), noRestart: map[engine.NodeID]bool{}}
	if len(r.cast.Servers) != p.Servers || len(r.cast.Clients) != p.Clients {
		panic(fmt.Sprintf("trialrun: the cast of system %s has %d servers and %d clients; the plan has %d and %d",
			s.Name, len(r.cast.Servers), len(r.cast.Clients), p.Servers, p.Clients))
	}
	opt := sim.Options{
		Seed: p.Seed, Net: p.Net.Links(), Disk: p.Disk.Costs(), Limits: p.Net.Limits(), Poison: true,
		Trace: o.Trace, OnLog: o.OnLog, OnFact: r.onFact, OnExit: r.onExit,
	}
	if p.Buggify {
		opt.Buggify = sim.Buggify{Active: 25, Rarest: 100}
	}
	for i, id := range r.nodeIDs() {
		n := slices.Concat(r.cast.Servers, r.cast.Clients)[i]
		opt.Nodes = append(opt.Nodes, sim.NodeSpec{
			ID: id, Factory: n.New, Listeners: n.Listeners, Volumes: n.Volumes, VolumeBytes: n.VolumeBytes,
			MaxFrame: n.MaxFrame,
		})
	}
	r.world = sim.New(opt)
	r.found.now, r.own.now = r.world.Now, r.world.Now
	r.target = newTarget(r)
	for _, id := range r.nodeIDs() {
		r.target.Start(Name(id))
	}
	var b faults.Budget
	if s.Allow != nil {
		b = userBudget{r.target}
	}
	r.inj = faults.Apply(r.target, p.Faults, b, r.note)
	return r
}

// nodeIDs returns all node ids, servers first.
func (r *run) nodeIDs() []engine.NodeID {
	var ids []engine.NodeID
	for i := range r.plan.Servers {
		ids = append(ids, ServerID(i))
	}
	for i := range r.plan.Clients {
		ids = append(ids, ClientID(i))
	}
	return ids
}

func (r *run) onFact(at clock.Instant, node engine.NodeID, inc engine.Incarnation, f engine.Fact) {
	for _, j := range r.cast.Judges {
		j.OnFact(Fact{at, node, inc, f}, &r.found)
	}
}

func (r *run) onFault(e FaultEvent) {
	e.At = r.world.Now()
	for _, j := range r.cast.Judges {
		j.OnFault(e, &r.found)
	}
}

func (r *run) onExit(node engine.NodeID, _ engine.Incarnation, err error) {
	r.onFault(FaultEvent{Action: Exit, Node: node, Err: err})
	if err == nil || r.noRestart[node] || r.world.Now() >= r.restartUntil {
		return
	}
	r.noRestart[node] = true // restart a process only once
	r.world.At(r.world.Now().Add(restartAfter), func() { r.target.Start(Name(node)) })
}

// note writes the start and the end of a fault into the trace.
func (r *run) note(f faults.Fault, nodes []string, skipped string, ended bool) {
	switch {
	case skipped != "":
		r.world.Note("fault skipped: %v on %v: %s", f, nodes, skipped)
	case ended:
		r.world.Note("fault ends: %v on %v", f, nodes)
	default:
		at := ""
		if f.File.Hit != "" {
			at = ": " + f.File.Hit
		}
		r.world.Note("fault: %v on %v%s", f, nodes, at)
	}
}

// until runs the simulation up to a given time, in slices, so that the run ends soon after a
// violation. It returns false if the run is over.
func (r *run) until(at clock.Instant) bool {
	for r.world.Now() < at {
		if !r.world.RunUntil(min(at, r.world.Now().Add(slice))) || len(r.found.violations) > 0 || len(r.own.violations) > 0 {
			return false
		}
		if limit := uint64(eventsPerSec) * uint64(1+r.world.Now().Ms()/1000); r.world.Events() > limit {
			r.world.Fail(sim.Violation{Rule: "LIMIT", Reason: fmt.Sprintf("%d events by %v", r.world.Events(), r.world.Now())})
			return false
		}
	}
	return true
}

// heal ends all faults.
func (r *run) heal() bool {
	r.restartUntil = r.world.Now().Add(lateFailures)
	r.inj.Heal()
	r.world.HealAll()
	for _, id := range r.nodeIDs() {
		r.target.EachDisk(id, 0, func(v engine.VolumeID) { r.world.RepairDisk(id, v) })
	}
	r.onFault(FaultEvent{Action: Heal})
	return true
}

// await runs until missing returns "". At the deadline it reports a violation of the rule. It
// returns false if the run is over.
func (r *run) await(rule string, missing func(w *sim.World) string) bool {
	if missing == nil {
		return true
	}
	for deadline := r.world.Now().Add(r.plan.Liveness); ; {
		what := missing(r.world)
		late := what != "" && r.world.Now() >= deadline
		r.own.Hold(rule, !late, "not done %v after the end of all faults or of the clients: %s", r.plan.Liveness, what)
		if what == "" || late {
			return !late
		}
		if !r.until(min(deadline, r.world.Now().Add(slice))) {
			return false
		}
	}
}

func (r *run) progress() bool {
	if r.cast.Progress == nil && r.cast.History != nil {
		return r.await(RuleLiveness, r.clientWithoutProgress)
	}
	return r.await(RuleLiveness, r.cast.Progress)
}

// drain stops the clients and waits until they have ended.
func (r *run) drain() bool {
	var left []engine.NodeID
	for i := range r.plan.Clients {
		r.noRestart[ClientID(i)] = true
		if id := ClientID(i); r.world.Stop(id) {
			left = append(left, id)
		}
	}
	if len(left) == 0 {
		return true
	}
	return r.await(RuleLiveness, func(w *sim.World) string {
		for _, id := range left {
			if w.Running(id) {
				return Name(id) + " was stopped and has not called Host.Exit"
			}
		}
		return ""
	})
}

func (r *run) rest() bool { return r.await(RuleRest, r.cast.Rest) }
