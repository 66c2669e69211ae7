//go:build linux && (amd64 || arm64)

package engines

import (
	"fmt"
	"maps"

	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
	"trial/sim/guest"
	"trial/sim/program/supervisor"
)

// node runs the processes of one broker or ZooKeeper server. It implements world.BrokerProcess.
type node struct {
	b                 *brokers
	id                int32
	name              string
	software, upgrade *software
	machine           *supervisor.Machine
	files             map[string][]byte // of the machine; they change with each start
	net               *guest.Node
	ports             guest.Ports[listener]
	log               output
	starts            int
	wasReady          bool // in any incarnation
	failedStarts      int  // in a row
	*life                  // nil while the node is down
}

// life is one incarnation of a node.
type life struct {
	h          engine.Host
	role       *role
	values     Values
	process    *supervisor.Process
	ready      bool
	stopping   bool
	diskFailed bool
	begun      clock.Instant
}

func (b *brokers) newNode(id int32, first, upgrade *software) *node {
	n := &node{b: b, id: id, name: plan.NodeName(id), software: first, upgrade: upgrade, files: map[string][]byte{}}
	n.net = guest.Broker(b.w.World, n.node())
	n.ports = guest.PlannedPorts[listener](n.net, n.addr(clientPort), n.addr(controllerPort))
	v := valuesOf(b.w.Plan, id)
	cfg := supervisor.MachineConfig{Name: n.name, IP: ipOf(id), Net: n, Hosts: hosts(v), Files: n.files}
	for _, s := range []*software{first, upgrade} {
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
			Refused: func() { n.post(func() { n.noteDiskError(index, engine.ErrOffline) }) }})
	}
	n.machine = b.s.NewMachine(cfg)
	return n
}

func (n *node) node() engine.NodeID { return engine.NodeID(n.id) }

// post runs f as an event of the node, unless the node ends first.
func (n *node) post(f func()) {
	if n.life != nil && !n.b.closed {
		n.b.w.Call(n.node(), func(engine.Host) { f() })
	}
}

// noteDiskError takes the first error of a disk as a reason for the process to end.
func (n *node) noteDiskError(volume engine.VolumeID, err error) {
	if err != nil && !n.diskFailed {
		n.diskFailed = true
		n.h.Emit(view.VolumeOffline{Volume: int32(volume), Reason: err.Error()})
	}
}

func (n *node) disk(volume engine.VolumeID, op *engine.DiskOp) {
	n.post(func() {
		done, path := op.Done, op.Path
		if path == "" {
			path = n.b.w.Volume(n.node(), volume).Path(op)
		}
		op.Done = func(op *engine.DiskOp) {
			n.noteDiskError(volume, op.Err)
			n.b.seen.Wrote(n.id, path, op)
			n.b.wake()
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

// Image implements world.BrokerState.
func (n *node) Image() *image.Image { return n.b.seen.Image() }

// Boot implements engine.Program.
func (n *node) Boot(h engine.Host) {
	w := n.b.w
	v := n.software.values(w.Plan, n.id)
	v.Settings, v.Replaced = w.Plan.SettingsAt(w.Now()), n.starts > 0
	n.life, n.starts = &life{h: h, role: n.software.role(v), values: v, begun: w.Now()}, n.starts+1
	l, err := n.role.render(v)
	if n.b.check(err); err != nil {
		return
	}
	maps.Copy(n.files, l.files)
	n.b.wake()
	n.b.seen.Started(n.id)
	n.machine.MountDisks()
	n.note("starts")
	if l.format == nil || n.isFormatted() {
		n.run(l.start, n.exited)
		return
	}
	n.run(l.format, func(status supervisor.Status) {
		if status.OK() && !n.stopping {
			n.run(l.start, n.exited)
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
	n.b.wake()
	var err error
	n.process, err = n.machine.Start(supervisor.Command{Args: args, Env: n.software.environment(), Dir: n.software.dir, Output: n.print,
		Exited: func(status supervisor.Status) {
			n.process = nil
			n.post(func() { exited(status) })
		}})
	n.b.check(err)
}

func (n *node) print(_ int, line string) {
	if n.log.add(n.b.w.Now(), line); n.life == nil {
		return
	}
	n.h.Logf(levelOf(line), "%s", line)
	if !n.ready && n.role.ready != nil && n.role.ready.MatchString(line) {
		n.setReady()
	}
}

func (n *node) note(format string, args ...any) {
	n.log.add(n.b.w.Now(), "* "+n.name+" "+fmt.Sprintf(format, args...))
}

func (n *node) setReady() {
	n.ready, n.wasReady, n.failedStarts = true, true, 0
	if n.b.w.Plan.Engine.Metadata == plan.FromRequests {
		n.post(n.poll)
	}
}

// Stop implements engine.Program.
func (n *node) Stop() {
	n.note("is asked to stop")
	if n.stopping = true; n.process != nil {
		n.b.wake()
		n.process.Signal(stopSignals[n.role.Stop])
	}
}

// SetPaused implements world.GuestProcess.
func (n *node) SetPaused(on bool) {
	if n.life != nil {
		n.b.wake()
		n.machine.Pause(on)
	}
}

// Crashing implements world.BrokerProcess.
func (n *node) Crashing() {
	if n.life != nil {
		n.note("is killed")
		n.machine.FlushDisks()
	}
}

// Lost implements world.GuestProcess.
func (n *node) Lost() {
	if n.life != nil {
		n.life = nil
		n.b.wake()
		n.machine.Kill()
		n.b.seen.Ended(n.id)
	}
}

// NewPod implements world.BrokerProcess.
func (n *node) NewPod() { n.software = n.upgrade }

// exitRule is the rule for a process that ends without a reason.
const exitRule = "EXIT"

// exited ends the node with its process. As a service manager does, it starts a failed process again. It waits until the
// old session has expired, because a broker with ZooKeeper ends if that still exists.
func (n *node) exited(status supervisor.Status) {
	w, ended := n.b.w, n.life
	n.software.collect(n.machine)
	n.machine.FlushDisks()
	n.Lost()
	cause := n.log.cause()
	n.note("has ended: %v", status)
	fail := func(rule, what string) {
		w.Fail(sim.Violation{Rule: rule, Node: n.node(), Reason: fmt.Sprintf("%s (%v): %s", what, status, cause)})
	}
	if ended.stopping && !ended.diskFailed {
		ended.h.Exit(nil)
		return
	}
	ended.h.Exit(fmt.Errorf("%v: %s", status, cause))
	if ended.diskFailed && w.Now() < n.b.healed {
		return // the fault starts it when the disk works again
	}
	if !ended.ready {
		n.failedStarts++
	}
	switch {
	case ended.ready && !ended.diskFailed && !n.b.excuse(n.name+" has ended by itself"):
		fail(exitRule, "the process has ended by itself")
	case !n.wasReady && n.starts == 1 && (w.Plan.FirstChange() == 0 || w.Now() < w.Plan.FirstChange()):
		fail(world.EngineRule, n.name+" does not start")
	case n.failedStarts >= 2 && ended.begun.Add(-2*w.Plan.SessionTimeout()) >= n.b.healed:
		fail(exitRule, "the process cannot start again, although all faults have ended")
	}
	starts := n.starts
	w.At(w.Now().Add((w.Plan.SessionTimeout()+clock.Second)<<min(max(n.failedStarts-1, 0), 4)), func() {
		if n.starts == starts {
			w.Target().Start(n.name)
		}
	})
}
