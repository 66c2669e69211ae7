//go:build linux && (amd64 || arm64)

package brokers

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim"
	"trial/sim/brokers/internal/observe"
	"trial/sim/brokers/nodelog"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

func available() error { return supervisor.Available() }

// patience is long enough for a JVM to write an archive of its classes.
const patience = time.Minute

// brokers are the nodes of one run, with their services.
type brokers struct {
	w         *world.Cluster
	live      *run.Live
	programs  *linux.World
	described *Machines
	seen      *observe.Observer
	nodes     []*node
	services  services
	logs      map[string]*nodelog.Output // by machine
	point     branching
	closed    bool
	notes     []string

	hadFaults     bool
	mayPanicUntil clock.Instant // see mayGiveUp
	// The faults end at faultsEnded, and the services are back at healed. Each is clock.Never before that.
	faultsEnded, healed clock.Instant
}

// Attach implements world.Driver.
func (d *driver) Attach(w *world.Cluster) (world.Brokers, error) {
	first, err := prepare(d.first, d.progress)
	if err != nil {
		return nil, err
	}
	upgrade := first
	if d.upgrade != nil {
		if upgrade, err = prepare(d.upgrade, d.progress); err != nil {
			return nil, err
		}
	}
	return attach(w, first, upgrade, d.branching)
}

func attach(w *world.Cluster, first, upgrade *software, point branching) (*brokers, error) {
	for id := range w.Plan.Brokers {
		if err := first.formatVolumes(w, id+1); err != nil {
			return nil, err
		}
	}
	b := &brokers{w: w, described: &first.machines, point: point, logs: map[string]*nodelog.Output{}, faultsEnded: clock.Never, healed: clock.Never}
	b.seen = observe.New(w.Plan, w.Disks(), w.EmitFor)
	for _, name := range plan.LogNames(w.Plan) {
		b.logs[name] = &nodelog.Output{}
	}
	for i, name := range w.Plan.BrokerNames() {
		b.nodes = append(b.nodes, &node{b: b, id: int32(i + 1), name: name, software: first, upgrade: upgrade, log: b.logs[name]})
	}
	return b, nil
}

// Open is called by the run before any node starts. Servers with many timers need the shortcuts, but the stored plans of other
// engines depend on the order of events without them.
func (b *brokers) Open(live *run.Live) (err error) {
	cfg := linux.Config{Epoch: time.UnixMilli(b.w.EpochMs), Patience: patience, Branch: b.point.branch, Shortcuts: linux.SlowBusyPolls}
	if plan.HasServices(b.w.Plan) {
		cfg.Shortcuts = linux.SmallShortcuts
	}
	b.programs, err = linux.Host(live, linux.Hosting{Config: cfg, BranchAt: b.point.at, OnLine: b.printed, Protocol: b.protocol, Stepped: b.stepped})
	if err != nil {
		return err
	}
	b.live, b.programs.OnRefused = live, b.refused
	live.Stage().OnFault(b.struck)
	for _, n := range b.nodes {
		n.addMachine()
	}
	if plan.HasServices(b.w.Plan) {
		b.check(b.startServices())
	}
	return nil
}

func (b *brokers) printed(l linux.Line) {
	if l.Stream == 0 {
		kind := world.PlainNote
		if l.Starts {
			kind = world.StartNote
		}
		b.note(l.Machine, kind, l.Text)
		return
	}
	b.logs[l.Machine].Add(b.w.Now(), world.Printed, l.Text)
	if id := b.w.NodeID(l.Machine); !world.IsService(id) {
		b.nodes[id-1].printed(l.Text)
	}
}

func (b *brokers) note(machine string, kind world.LineKind, text string) {
	b.logs[machine].Add(b.w.Now(), kind, "* "+machine+" "+text)
}

// Node implements world.Brokers.
func (b *brokers) Node(id int32) world.BrokerProcess { return b.nodes[id-1] }

// Healed implements world.Brokers.
func (b *brokers) Healed() {
	if b.healed != clock.Never { // a minority has failed since
		b.faultsEnded = b.w.Now()
	}
	b.healed = b.w.Now()
	for _, n := range b.nodes {
		if !n.gaveUp {
			n.failedStarts = 0
		}
	}
}

// HasOpenTransaction implements world.Brokers.
func (b *brokers) HasOpenTransaction() bool { return b.seen.HasOpenTransaction() }

// FlushMappings implements world.Brokers.
func (b *brokers) FlushMappings() {
	for _, n := range b.nodes {
		if n.life != nil {
			n.Computer.FlushDisks()
		}
	}
}

// Suspects implements world.Brokers.
func (b *brokers) Suspects() (notes []string) {
	for _, n := range b.nodes {
		notes = append(notes, n.log.Suspects(n.name)...)
	}
	return notes
}

// Close implements world.Brokers.
func (b *brokers) Close() world.EngineReport {
	r := world.EngineReport{Hash: b.programs.ProgramsHash(), Notes: slices.Concat(b.described.Notes, b.notes, b.serviceNotes())}
	r.Logs = xslices.Map(plan.LogNames(b.w.Plan), func(name string) world.Log { return b.logs[name].Lines })
	for _, m := range supervisor.MissingMechanisms() {
		r.Notes = append(r.Notes, m.Note())
	}
	var old []string
	for _, n := range b.nodes {
		if n.software != n.upgrade {
			old = append(old, n.name)
		}
	}
	if to := b.w.Plan.Engine.Upgrade; old != nil {
		r.Notes = append(r.Notes, fmt.Sprintf("the upgrade to %s has not reached %s; the faults roll, replace and lose upgrade a node", to, phrase.List(old, "and")))
	} else if to != "" {
		r.Notes = append(r.Notes, "all nodes were upgraded to "+to)
	}
	if b.w.Plan.UsesZooKeeper() && b.w.VoterEmptied() {
		r.Notes = append(r.Notes, "a ZooKeeper server has lost its volume; no rule checks that ZooKeeper still has the metadata")
	}
	if !b.closed {
		b.closed = true
		b.programs.Close()
	}
	return r
}

// stepped is linux.Hosting.Stepped.
func (b *brokers) stepped(err error) {
	b.check(err)
	b.checkServices()
	if err := b.seen.Err(); err != nil && !b.excuse("the run could not follow the metadata to the end") {
		b.check(fmt.Errorf("the run cannot follow the engine: %w", err))
	}
}

// excuse reports whether the quorum may have replaced metadata that it had committed. If so, what has happened is no
// failure, and becomes a note beside the verdict.
func (b *brokers) excuse(what string) bool {
	if !b.w.MayHaveLostMetadata() {
		return false
	}
	b.notes = xslices.AppendNew(b.notes, what+"; that is no failure, because a node with the metadata had lost its volume")
	return true
}

// check ends the run without a verdict after an error.
func (b *brokers) check(err error) {
	if err == nil {
		return
	}
	if stuck := (*supervisor.StuckError)(nil); errors.As(err, &stuck) {
		stuck.WayOut = "simrun check tests a cluster in real time"
	}
	b.w.Fail(sim.Violation{Rule: world.EngineRule, Node: world.SetupID, Reason: err.Error()})
}
