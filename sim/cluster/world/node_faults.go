package world

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/inject"
)

// Target is the cluster as the fault schedule uses it. Its methods report each fault to the fault
// log.
type Target struct {
	*Cluster
	*inject.Devices
}

// Target returns the cluster for a fault schedule.
func (w *Cluster) Target() Target { return Target{w, w.devices} }

var (
	_ faults.World   = Target{}
	_ faults.Watcher = Target{}
)

// Brokers returns the names of the broker nodes.
func (t Target) Brokers() []string { return t.Plan.BrokerNames() }

// Clients returns the names of the client nodes.
func (t Target) Clients() []string {
	names := append(t.Plan.ClientNames(), t.guestNames()...)
	for _, h := range t.ManualClients {
		names = append(names, h.Name)
	}
	return names
}

// Resolve returns the node that has a role. If running brokers disagree, the newest epoch counts.
func (t Target) Resolve(role, of string) (string, bool) {
	if role == faults.Controller {
		return t.ActiveController()
	}
	leader, replica := t.Leader(plan.SplitPartition(of))
	if leader < 0 {
		return "", false
	}
	if role == faults.Leader {
		return t.NodeName(engine.NodeID(leader)), true
	}
	for _, id := range replica.ISR {
		if id != leader {
			return t.NodeName(engine.NodeID(id)), true
		}
	}
	return "", false
}

// ActiveController returns the controller with the highest epoch, and false if there is none.
func (t Target) ActiveController() (string, bool) {
	id, epoch := int32(-1), int32(-1)
	for k := int32(1); k <= t.Plan.Brokers; k++ {
		if b := t.State(k); b != nil {
			if v := b.View(); v.ControllerID >= 0 && v.ControllerEpoch > epoch {
				id, epoch = v.ControllerID, v.ControllerEpoch
			}
		}
	}
	return t.NodeName(engine.NodeID(id)), id >= 0
}

// Leader returns the newest leader of a partition, and its replica. Without a leader, the id and the high watermark are -1.
func (w *Cluster) Leader(topic string, partition int32) (int32, view.Replica) {
	id, newest := int32(-1), view.Replica{LeaderEpoch: -1, HW: -1}
	for k := int32(1); k <= w.Plan.Brokers; k++ {
		if b := w.State(k); b != nil {
			if r, _ := b.Replica(topic, partition); r.Leading && r.LeaderEpoch > newest.LeaderEpoch {
				id, newest = k, r
			}
		}
	}
	return id, newest
}

// Partitions returns the number of partitions of a topic, or 0 if it does not exist.
func (w *Cluster) Partitions(topic string) int32 {
	if t := w.NewestImage().Topic(topic); t != nil {
		return int32(len(t.Partitions))
	}
	return 0
}

// KnownPartitions also knows a topic while all brokers are down or replay their metadata.
func (w *Cluster) KnownPartitions(topic string) int {
	return max(w.Committed.Count(topic), int(w.Partitions(topic)))
}

// HasNode reports whether a node has this name.
func (w *Cluster) HasNode(name string) bool {
	t := w.Target()
	return name == plan.SetupName || name == plan.DumpName || slices.Contains(t.Brokers(), name) || slices.Contains(t.Clients(), name) ||
		slices.Contains(plan.ServiceNames(w.Plan), name)
}

// Replicas calls f for every replica of every running broker.
func (w *Cluster) Replicas(f func(node int32, r *view.Replica)) {
	for k := int32(1); k <= w.Plan.Brokers; k++ {
		if b := w.State(k); b != nil {
			replicas := b.Replicas()
			for i := range replicas {
				f(k, &replicas[i])
			}
		}
	}
}

// Up reports whether the node's process runs.
func (t Target) Up(node string) bool { return t.Running(t.NodeID(node)) }

// Life returns the incarnation of a node.
func (t Target) Life(node string) uint64 { return uint64(t.Incarnation(t.NodeID(node))) }

// Paused reports whether the node is paused.
func (t Target) Paused(node string) bool { return t.World.Paused(t.NodeID(node)) }

// Start starts the next incarnation of a node.
func (t Target) Start(node string) {
	id := t.NodeID(node)
	if h := t.manualClient(id); h != nil && h.Closed || t.Draining && id >= FirstClientID && !IsService(id) {
		return
	}
	if !t.Running(id) {
		t.NoteShutdown(id)
	}
	if t.World.Start(id) {
		t.isolation.restart(id)
		t.FaultLog.restart(id)
		t.Triggers.Add(faults.Event{What: faults.Restart, Of: node})
	}
}

// Kill ends the process of a node.
func (t Target) Kill(node string) {
	id := t.NodeID(node)
	if t.crashing(id); t.World.Kill(id) {
		t.crashed(id)
		t.FaultLog.Kill(id)
		t.Triggers.Add(faults.Event{What: faults.End, Of: node})
	}
}

// crashed records the end of a client's process in the history.
func (t Target) crashed(id engine.NodeID) {
	if id >= FirstClientID && !IsService(id) {
		t.Workload.Crashed(id, t.Now())
	}
	if h := t.manualClient(id); h != nil {
		h.Ended()
	}
	if g := t.guestProcess(id); g != nil {
		g.Lost()
	}
}

// PowerFail simulates a power failure of a node.
func (t Target) PowerFail(node string) {
	id := t.NodeID(node)
	t.crashing(id)
	t.FaultLog.before(id)
	n, up := len(t.Losses()), t.Running(id)
	t.World.PowerFail(id)
	t.crashed(id)
	t.FaultLog.power(id, t.Losses()[n:])
	if up {
		t.Triggers.Add(faults.Event{What: faults.End, Of: node})
	}
	if id < FirstClientID {
		t.lossy[id-1] = true
		if up {
			t.FaultLog.Blackouts++
		}
	}
}

// Stop starts a clean shutdown of a node.
func (t Target) Stop(node string) {
	id := t.NodeID(node)
	if starting := t.starting(id); t.World.Stop(id) {
		if id < FirstClientID {
			t.Stopped[id-1] = t.Incarnation(id)
		}
		t.FaultLog.stop(id, starting)
	}
}

// SetPaused pauses or resumes a node.
func (t Target) SetPaused(node string, paused bool) {
	id := t.NodeID(node)
	if g := t.guestProcess(id); g != nil {
		defer g.SetPaused(paused)
	}
	if paused {
		t.World.Pause(id)
		t.FaultLog.Note(id, 0, "pause")
		return
	}
	t.World.Resume(id)
	t.isolation.restart(id)
	t.FaultLog.Note(id, 0, "resume")
}

// onDevice reports a fault on links or disks, or its end, to the fault log.
func (w *Cluster) onDevice(c inject.Change) {
	what, lasts := "disk", false
	switch c.Action {
	case faults.Cut:
		what, lasts = "cut", true
		if c.Ends {
			what = "mend"
		}
	case faults.Clog, faults.Slow, faults.SlowDisk, faults.SlowSync:
		what, lasts = "slow", true
		if c.Ends {
			what = "recovered"
		}
	case faults.Reset:
		what = "reset"
	}
	if c.Action == faults.LateTimer {
		w.FaultLog.lateTimers(c)
		return
	}
	w.FaultLog.hit = c.Hit
	defer func() { w.FaultLog.hit = "" }()
	for range max(c.Disks, 1) {
		w.FaultLog.Note(c.Node, c.Peer, what)
	}
	if lasts {
		w.isolation.refresh()
	}
}

// Hold delays the requests or responses of a class that a node sends.
func (t Target) Hold(node, class string, until clock.Instant) bool {
	span := until.Sub(t.Now())
	end := t.HoldUntilEnd(node, class, span)
	if end == nil {
		return false
	}
	t.Cluster.At(until, end)
	// A frame that is sent just before the end of the fault can be delayed by its full duration.
	t.HeldUntil, t.LongestHold = max(t.HeldUntil, until.Add(span)), max(t.LongestHold, span)
	return true
}

// HoldUntilEnd implements faults.Releaser.
func (t Target) HoldUntilEnd(node, class string, by clock.Duration) (end func()) {
	id := t.NodeID(node)
	release := t.delays.hold(id, class, by)
	if release == nil {
		return nil
	}
	t.FaultLog.Note(id, 0, "slow")
	return func() {
		release()
		t.FaultLog.Note(id, 0, "recovered")
	}
}
