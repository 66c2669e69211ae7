//go:build linux && (amd64 || arm64)

package engines

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim"
	"trial/sim/cluster/world"
	"trial/sim/engines/observe"
	"trial/sim/program/supervisor"
)

func available() error { return supervisor.Available() }

// patience is long enough for a JVM to write an archive of its classes.
const patience = time.Minute

// brokers are the nodes of one run. An event of the cluster calls the supervisor directly. A system call of a process posts
// an event to its node.
type brokers struct {
	w      *world.Cluster
	s      *supervisor.Supervisor
	seen   *observe.Observer
	nodes  []*node
	armed  clock.Instant // when the processes run next
	healed clock.Instant // when all faults have ended; clock.Never before that
	closed bool
	point  branching

	excused []string // see excuse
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
	s, err := supervisor.New(supervisor.Config{Seed: w.Plan.Seed, Epoch: time.UnixMilli(w.EpochMs), Patience: patience, Branch: point.branch})
	if err != nil {
		return nil, err
	}
	go s.Watch()
	b := &brokers{w: w, s: s, point: point, armed: clock.Never, healed: clock.Never}
	b.seen = observe.New(w.Plan, w.Disks(), w.EmitFor)
	for id := range w.Plan.Brokers {
		b.nodes = append(b.nodes, b.newNode(id+1, first, upgrade))
	}
	return b, nil
}

// Node implements world.Brokers.
func (b *brokers) Node(id int32) world.BrokerProcess { return b.nodes[id-1] }

// Healed implements world.Brokers.
func (b *brokers) Healed() {
	b.healed = b.w.Now()
	for _, n := range b.nodes {
		n.failedStarts = 0
	}
}

// HasOpenTransaction implements world.Brokers.
func (b *brokers) HasOpenTransaction() bool { return b.seen.HasOpenTransaction() }

// FlushMappings implements world.Brokers.
func (b *brokers) FlushMappings() {
	for _, n := range b.nodes {
		if n.life != nil {
			n.machine.FlushDisks()
		}
	}
}

// Suspects implements world.Brokers.
func (b *brokers) Suspects() (notes []string) {
	for _, n := range b.nodes {
		notes = append(notes, n.log.suspects(n.name)...)
	}
	return notes
}

// Close implements world.Brokers.
func (b *brokers) Close() world.EngineReport {
	r := world.EngineReport{Hash: b.s.Hash(), Notes: slices.Clone(b.excused)}
	for _, m := range supervisor.MissingMechanisms() {
		r.Notes = append(r.Notes, m.Note())
	}
	var old []string
	for _, n := range b.nodes {
		if r.Logs = append(r.Logs, n.log.String()); n.software != n.upgrade {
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
		b.s.Close()
	}
	return r
}

// wake must be called before an event of the cluster changes anything for a process.
func (b *brokers) wake() {
	b.s.AdvanceTo(time.Duration(b.w.Now()))
	b.arm(clock.Instant(b.s.Now()))
}

func (b *brokers) arm(at clock.Instant) {
	if at >= b.armed {
		return
	}
	b.armed = at
	b.w.At(at, func() {
		if b.armed == at && !b.closed {
			b.armed = clock.Never
			b.step()
		}
	})
}

// step runs one thread up to its next system call.
func (b *brokers) step() {
	b.s.AdvanceTo(time.Duration(b.w.Now()))
	if b.point.at != 0 && b.w.Now() >= b.point.at && b.s.Obstacle() == nil {
		b.point.at = 0
		err := b.point.branch.Point(b.w.Hash())
		if err != nil {
			b.check(err)
			return
		}
	}
	b.check(b.s.Step())
	b.arm(clock.Instant(b.s.Next()))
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
	b.excused = xslices.AppendNew(b.excused, what+"; that is no failure, because a node with the metadata had lost its volume")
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

func ipOf(id int32) netip.Addr { return netip.AddrFrom4([4]byte{10, 0, byte(id >> 8), byte(id)}) }

// hosts returns the lines of /etc/hosts.
func hosts(v Values) func() string {
	var b strings.Builder
	for _, p := range v.Nodes {
		fmt.Fprintln(&b, ipOf(p.ID), p.Host)
	}
	return b.String
}
