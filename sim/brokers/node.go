//go:build linux && (amd64 || arm64)

package brokers

import (
	"fmt"
	"maps"

	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/sim/brokers/nodelog"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// node decides what runs on the machine of one broker or ZooKeeper server. It implements world.BrokerProcess.
type node struct {
	*linux.Broker
	b                 *brokers
	id                int32
	name              string
	software, upgrade *software
	files             map[string][]byte // of the machine; they change with each start
	log               *nodelog.Output
	starts            int
	wasReady          bool // in any incarnation
	failedStarts      int  // in a row
	gaveUp            bool // it has ended after a fault, and is not ready again
	*life                  // nil while the node is down
}

// life is one incarnation of a node.
type life struct {
	h          engine.Host
	role       *Role
	values     Values
	env        []string
	ready      bool
	stopping   bool
	diskFailed bool
	begun      clock.Instant
	grace      engine.Timer // see killAfterGrace
}

func (n *node) addMachine() {
	b, v := n.b, n.software.values(n.b.w.Plan, n.id)
	n.files = map[string][]byte{}
	clientPort, controllerPort := plan.Ports(b.w.Plan.Engine)
	cfg := linux.BrokerConfig{ID: n.node(), Ports: []uint16{clientPort, controllerPort}, Root: n.software.role(v).root(), Files: n.files, Listens: n.listens}
	for _, s := range []*software{n.software, n.upgrade} {
		for name := range s.role(v).Files {
			n.files[v.Config+"/"+name] = nil
		}
	}
	for i, path := range v.Volumes {
		index := engine.VolumeID(i)
		volume := b.w.Volume(n.node(), index)
		if b.w.Plan.FileSystem == plan.Ext4 {
			simdisk.UseJournal(volume)
		}
		cfg.Disks = append(cfg.Disks, supervisor.Disk{Path: path, Index: index, Volume: volume,
			Start:   func(op *engine.DiskOp) { n.disk(index, op) },
			Refused: func() { n.Do(func() { n.noteDiskError(index, engine.ErrOffline) }) }})
	}
	n.Broker = b.programs.AddBroker(cfg)
}

func (n *node) node() engine.NodeID { return engine.NodeID(n.id) }

// noteDiskError takes the first error of a disk as a reason for the process to end.
func (n *node) noteDiskError(volume engine.VolumeID, err error) {
	if err != nil && !n.diskFailed {
		n.diskFailed = true
		n.h.Emit(view.VolumeOffline{Volume: int32(volume), Reason: err.Error()})
	}
}

func (n *node) disk(volume engine.VolumeID, op *engine.DiskOp) {
	n.Do(func() {
		done, path := op.Done, op.Path
		if path == "" {
			path = n.b.w.Volume(n.node(), volume).Path(op)
		}
		op.Done = func(op *engine.DiskOp) {
			n.noteDiskError(volume, op.Err)
			n.b.seen.Wrote(n.id, path, op)
			n.Wake()
			op.Done = done
			done(op)
		}
		n.h.Disk(op)
	})
}

// View implements world.BrokerState.
func (n *node) View() view.Broker {
	v := n.b.seen.View(n.id)
	if n.life == nil || !n.ready {
		v.Epoch = -1
		if !n.b.w.Plan.IsBroker(n.id) {
			v.ControllerID = -1
		}
	}
	return v
}

// Replicas implements world.BrokerState.
func (n *node) Replicas() []view.Replica { return n.b.seen.Replicas(n.id) }

// Replica implements world.BrokerState.
func (n *node) Replica(topic string, partition int32) (view.Replica, bool) {
	return n.b.seen.Replica(n.id, topic, partition)
}

// Image implements world.BrokerState.
func (n *node) Image() *image.Image { return n.b.seen.Image() }

// Boot implements engine.Program.
func (n *node) Boot(h engine.Host) {
	w := n.b.w
	v := n.software.values(w.Plan, n.id)
	v.Settings, v.Replaced = w.Plan.SettingsAt(w.Now()), n.starts > 0
	n.life, n.starts = &life{h: h, role: n.software.role(v), values: v, begun: w.Now()}, n.starts+1
	l, err := n.role.Render(v)
	if n.b.check(err); err != nil {
		return
	}
	n.env = l.Env
	maps.Copy(n.files, l.Files)
	n.Wake()
	n.b.seen.Started(n.id)
	n.Computer.MountDisks()
	n.note(world.StartNote, "starts")
	if l.Format == nil || n.isFormatted() {
		n.run(l.Start, n.exited)
		return
	}
	n.run(l.Format, func(status supervisor.Status) {
		if status.OK() && !n.stopping {
			n.run(l.Start, n.exited)
		} else {
			n.exited(status)
		}
	})
}

func (n *node) isFormatted() bool {
	for i := range n.values.Volumes {
		if _, err := n.b.w.Volume(n.node(), engine.VolumeID(i)).ReadFile(n.role.Formatted); err != nil {
			return false
		}
	}
	return true
}

func (n *node) run(args []string, exited func(supervisor.Status)) {
	if err := n.Run(n.software.command(n.role, n.name, args, n.env), exited); err != nil {
		n.b.check(fmt.Errorf("%s does not start: %w", n.name, err))
	}
}

func (n *node) listens(port uint16) {
	if own := int(port) == n.values.Port || int(port) == n.values.ControllerPort && !n.values.Broker; own && n.role.ready == nil && !n.ready {
		n.setReady()
	}
}

func (n *node) printed(line string) {
	if n.life == nil {
		return
	}
	n.h.Logf(nodelog.LevelOf(line), "%s", line)
	if !n.ready && n.role.ready != nil && n.role.ready.MatchString(line) {
		n.setReady()
	}
}

func (n *node) note(kind world.LineKind, text string) { n.b.note(n.name, kind, text) }

func (n *node) setReady() {
	if n.gaveUp {
		n.b.delayDeadlines()
	}
	n.ready, n.wasReady, n.gaveUp, n.failedStarts = true, true, false, 0
	if n.b.w.Plan.Engine.Metadata == plan.FromRequests {
		n.Do(n.poll)
	}
}

// Stop implements engine.Program.
func (n *node) Stop() {
	n.note(world.PlainNote, "is asked to stop")
	n.stopping = true
	n.Signal(n.role.stopSignal())
	n.killAfterGrace()
}

// Crashing implements world.BrokerProcess.
func (n *node) Crashing() {
	if n.life != nil {
		n.note(world.PlainNote, "is killed")
		n.Computer.FlushDisks()
	}
}

// Lost implements world.GuestProcess.
func (n *node) Lost() {
	if n.life != nil {
		n.life = nil
		n.Broker.Lost()
		n.b.seen.Ended(n.id)
	}
}

// NewPod implements world.BrokerProcess.
func (n *node) NewPod() {
	v := ValuesOf(n.b.w.Plan, n.id)
	if root := n.upgrade.role(v).root(); root != n.software.role(v).root() {
		n.Computer.Install(root, n.files, nil)
	}
	n.software = n.upgrade
}
