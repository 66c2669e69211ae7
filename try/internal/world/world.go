package world

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/checks"
	"trial/clock"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/report/recording"
	"trial/sim/service/formats"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
)

// Config is what a world depends on.
type Config struct {
	Spec        *spec.Spec
	Seed        uint64
	Epoch       time.Time // the wall clock at the start of the cluster
	RealTime    bool
	NoShortcuts bool
	RealPaths   bool // of this run, whatever the spec says
	Waiting     Waiting
	Patience    time.Duration
	Hidden      []string // files that programs do not see
	// Tolerates, unless it is nil, reports whether the run goes on after a wrong effect or result.
	Tolerates func(*ruling.Failure) bool
	// Archives are by service. With MakesArchives the programs write them; see CollectArchives.
	Archives      map[string]Archive
	MakesArchives bool
	Recorded      bool               // the cluster keeps what a timeline needs
	Branch        *supervisor.Branch // nil in a cold run
	Detour        *Detour            // nil if there is none, or if it was taken
	Trace         func(supervisor.Event)
	Debugger      linux.Debugger // nil without one
	Unwatched     bool           // no agent watches the code of the services
}

// World is the cluster and the programs of one run.
type World struct {
	// Refused has the first statement or call of each client that a fault has made fail.
	Refused []linux.Refused
	// Reprieve is nil in a run that kills each program after its grace period.
	Reprieve *Reprieve
	// NoDeadline says that the guarantee within only requires the outputs, because its time is meant for the usual load and cluster.
	NoDeadline bool
	// OnTick has the functions to call whenever a wait has let time pass.
	OnTick []func()
	// Retired has the machines that a handover has stopped for the rest of the run.
	Retired []string
	// Routes has an entry for each route that has had a request.
	Routes []RouteHistory

	Config
	compiled map[string][]string // the results of goFiles, which each record of an accepted mistake needs

	Ctx       context.Context
	Live      *run.Live
	Stage     *run.Stage
	Programs  *linux.World
	Witness   *promise.Witness
	Recording recording.Recording
	Injector  rounds.Injector
	faultLog  rounds.FaultLog
	Services  map[string]*linux.Service
	Machines  []*linux.Machine

	outcome       Outcome
	begins        []time.Duration // of the first records, and of each round
	calmed        time.Duration
	lastRoundWith map[string]int // see checker.Run
	rolled        bool
	waits         string
	host          Host

	client   *linux.Node
	admin    *scripted.Admin // see adminClient
	registry *formats.Registry
	phase    string
	status   status
}

// Host is the run as its world sees it.
type Host interface {
	rounds.Host
	// BeforeJump runs at each jump of the clocks, some seconds before the brokers delete what has expired.
	BeforeJump()
}

// formingTakes is about the virtual time until the cluster is ready. It passes at once, also in real time.
const formingTakes = 300 * time.Millisecond

// New returns a world that is not open yet. The end of ctx ends its run.
func New(ctx context.Context, c Config) *World {
	if c.RealTime {
		c.Epoch = time.Now().Add(-formingTakes)
	}
	r := &World{Config: c, Ctx: ctx, Services: map[string]*linux.Service{}, lastRoundWith: map[string]int{}}
	r.Enter("starting the brokers")
	return r
}

// Open starts the cluster, and the node of the load's requests. The caller ends with Close, also after an error.
func (w *World) Open(host Host) (err error) {
	w.host = host
	rec := &w.Recording
	rec.Plan, err = w.Spec.Plan(w.Seed)
	if err != nil {
		return err
	}
	var options run.RunOptions
	if w.Recorded {
		options = rec.Options()
	}
	rec.Plan.Engine = w.inBranch(rec.Plan.Engine)
	recorded := options.OnChange
	options.OnChange = func(e checks.FaultEvent) {
		w.changed(e)
		if recorded != nil {
			recorded(e)
		}
	}
	w.Live, err = run.OpenLive(rec.Plan, options, w.Epoch.UnixMilli())
	if err != nil {
		return err
	}
	w.Stage = w.Live.Stage()
	if rec.Plan.Engine == nil { // see checker.Brokers
		run.OutliveViolations(w.Stage)
	}
	w.Witness = promise.Watch(w.Stage)
	w.Injector = rounds.Injector{Stage: w.Stage, Host: host, OnEnd: w.faultEnded}
	w.Stage.OnFault(w.Injector.Struck)
	for at := clock.Instant(0); !w.Live.Ready(); at = at.Add(100 * clock.Millisecond) {
		w.publish()
		err := cmp.Or(w.Ctx.Err(), w.Live.Advance(at))
		if err != nil || at > clock.Instant(5*clock.Minute) {
			return fmt.Errorf("the cluster cannot create its topics: %w", cmp.Or(err, errors.New("its configs do not allow that")))
		}
	}
	err = w.configureGroups()
	if err != nil {
		return err
	}
	w.Programs, err = linux.Open(w.Live, w.programsConfig())
	if err != nil {
		return err
	}
	w.publish()
	w.Programs.OnOverdue, w.Programs.OnRefused, w.Programs.Secrets = w.overdue, w.refused, w.Spec.Redaction
	w.client, err = w.Programs.AddNode(spec.ClientNode)
	return err
}

func (w *World) programsConfig() linux.Config {
	c := linux.Config{Users: w.Spec.Users, Epoch: w.Epoch, RealTime: w.RealTime, Patience: w.Patience, Hidden: w.Hidden, Trace: w.Trace, Branch: w.Branch,
		Shortcuts: linux.AllShortcuts, Debugger: w.Debugger, Inherited: w.Spec.Inherited(), StopsAtFirstLoad: known.StopsAtFirstLoad}
	if !w.RealPaths && !w.RealTime {
		c.Paths = w.Spec.FixedPaths()
	}
	if w.NoShortcuts {
		c.Shortcuts = linux.NoShortcuts
	}
	for _, p := range w.Spec.Promises {
		if p.Within > 0 && (c.Within == 0 || p.Within < c.Within) {
			c.Within = p.Within
		}
	}
	return c
}

// Close ends all processes.
func (w *World) Close() {
	if w.Programs != nil {
		w.Programs.Close()
	}
	if w.Stage != nil {
		w.Stage.Abandon()
	}
}

// At calls f at a virtual time.
func (w *World) At(at time.Duration, f func()) { w.Programs.At(at, f) }

// Now returns the time since the start of the cluster.
func (w *World) Now() time.Duration { return w.Programs.Now() }

// Over reports whether the run has ended early. Waits then return at once.
func (w *World) Over() bool {
	return w.outcome.Err != nil || w.outcome.Failure != nil || w.Stage.Err() != nil
}

// Tick is the time between two checks of a condition.
const Tick = 100 * time.Millisecond

// Await runs until a condition holds. It returns false after the limit, and if the run is over.
func (w *World) Await(limit time.Duration, done func() bool) bool {
	for end := w.Now() + limit; !w.Over(); {
		if done() {
			return true
		} else if w.Now() >= end {
			break
		}
		w.publish()
		err := cmp.Or(w.advance(min(w.Now()+Tick, end)), w.Ctx.Err())
		if !errors.As(err, new(*sim.Violation)) { // Finish reports that
			w.Abort(err)
		}
		for _, f := range w.OnTick {
			f()
		}
	}
	return false
}

// Sleep lets time pass.
func (w *World) Sleep(d time.Duration) { w.Await(d, func() bool { return false }) }

// Machine returns the machine of a service with a name, or nil.
func (w *World) Machine(name string) *linux.Machine {
	if i := slices.IndexFunc(w.Machines, func(m *linux.Machine) bool { return m.Name() == name }); i >= 0 {
		return w.Machines[i]
	}
	return nil
}

// AdminClient starts the client for changes of the cluster when it is first needed.
func (w *World) AdminClient() (_ *scripted.Admin, err error) {
	if w.admin == nil {
		w.admin, err = w.Stage.Admin(plan.AdminName)
	}
	return w.admin, err
}

// configureGroups sets the configs of the groups, before any program starts.
func (w *World) configureGroups() error {
	if len(w.Spec.Groups) == 0 {
		return nil
	}
	admin, err := w.AdminClient()
	if err != nil {
		return err
	}
	for _, g := range w.Spec.Groups {
		asked := admin.SetGroupConfigs(g.Name, spec.SortedSettings(g.Configs)...)
		for !asked.Done() { // the client has a time limit
			if err := errors.Join(w.Ctx.Err(), w.Live.Advance(w.Stage.Now().Add(10*clock.Millisecond))); err != nil {
				return fmt.Errorf("the cluster cannot set the configs of group %s: %w", g.Name, err)
			}
		}
		if !asked.OK() {
			return g.Errorf("the brokers refuse the configs of group %s: %v", g.Name, asked.Err)
		}
	}
	return nil
}

// branchingDriver is the driver of each engine that brokers.Load returns.
type branchingDriver interface {
	InBranch(*plan.Engine, *supervisor.Branch) *plan.Engine
}

// inBranch makes the brokers of another engine a part of the run's branch.
func (w *World) inBranch(e *plan.Engine) *plan.Engine {
	if e == nil || w.Branch == nil {
		return e
	}
	return e.Driver.(branchingDriver).InBranch(e, w.Branch)
}
