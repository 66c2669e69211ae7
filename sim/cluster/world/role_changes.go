package world

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// changeWait waits until the committed metadata contain a change.
type changeWait struct {
	done func() bool
	f    func()
}

// await calls f when done returns true. It checks that after every event that changes the metadata or the active
// controller.
func (w *Cluster) await(done func() bool, f func()) {
	w.changeWaits = append(w.changeWaits, changeWait{done, f})
	w.Soon(w.checkChanges)
}

// onMetadataFact is called for every fact of a broker.
func (w *Cluster) onMetadataFact(f engine.Fact) {
	if len(w.changeWaits) == 0 {
		return
	}
	switch f.(type) {
	case view.PartitionRegistered, view.BrokerRegistered, view.QuorumRole:
		w.Soon(w.checkChanges)
	}
}

func (w *Cluster) checkChanges() {
	for i := 0; i < len(w.changeWaits); {
		if x := w.changeWaits[i]; x.done() {
			w.changeWaits = slices.Delete(w.changeWaits, i, i+1)
			x.f()
			continue
		}
		i++
	}
}

// Change implements faults.Changer.
func (t Target) Change(kind faults.ChangeKind, node, peer string, visible func()) (undo func(), why string) {
	id := t.NodeID(node)
	switch kind {
	case faults.Killed, faults.PoweredOff, faults.Restarted:
		return nil, t.changeIncarnation(kind, node, visible)
	case faults.Broken:
		t.ResetConns(node, peer)
		t.Soon(visible)
		return nil, ""
	case faults.PartitionsAdded, faults.TopicCreated, faults.ConfigAltered:
		return nil, t.administer(kind, visible)
	}
	if id >= FirstClientID || !t.Running(id) {
		return nil, node + " is no running broker"
	}
	switch kind {
	case faults.Resigned:
		return t.depose(node, visible)
	case faults.Fenced:
		return t.fence(node, visible)
	}
	return t.moveRoles(kind, int32(id), visible)
}

// downFor is how long a process is down before it starts again.
const downFor = 100 * clock.Millisecond

// changeIncarnation ends the process of a node and starts it again. A broker has changed when its new incarnation is
// registered. The controller accepts that only when the session of the old incarnation has expired.
func (t Target) changeIncarnation(kind faults.ChangeKind, node string, visible func()) (why string) {
	if !t.Up(node) {
		return "its process is down already"
	}
	id, life := t.NodeID(node), t.Life(node)
	if id >= FirstClientID && int(id-FirstClientID) >= len(t.Plan.Clients) {
		return "it is no client of the plan" // its user decides when it restarts
	}
	epoch := registrationEpoch(t.NewestImage(), int32(id))
	switch kind {
	case faults.Killed:
		t.Kill(node)
	case faults.PoweredOff:
		t.PowerFail(node)
	default:
		t.Stop(node)
	}
	var start func()
	start = func() {
		if t.Up(node) && t.Life(node) == life { // a clean shutdown takes longer
			t.At(t.Now().Add(downFor), start)
			return
		}
		if !t.Up(node) {
			t.Start(node)
		}
		t.Soon(t.checkChanges)
	}
	t.At(t.Now().Add(downFor), start)
	t.await(func() bool {
		switch {
		case t.Life(node) == life || !t.Up(node):
			return false
		case id >= FirstClientID:
			return true
		case !t.Plan.IsBroker(int32(id)):
			b := t.State(int32(id))
			return b != nil && b.View().ControllerID >= 0
		}
		return registrationEpoch(t.NewestImage(), int32(id)) > epoch
	}, visible)
	return ""
}

func registrationEpoch(im *image.Image, id int32) int64 {
	if b := im.Broker(id); b != nil {
		return b.Epoch
	}
	return -1
}

// depose delays the responses of the active controller to fetch requests for the metadata log. The other controllers
// then elect one of them, and the old one resigns when it receives the new epoch.
func (t Target) depose(node string, visible func()) (undo func(), why string) {
	if active, ok := t.ActiveController(); !ok || active != node {
		return nil, node + " is not the active controller"
	}
	if len(t.Plan.Voters()) == 1 {
		return nil, "there is no other controller"
	}
	return t.delayUntil(node, plan.QuorumFetchClass+"-answer", func() bool {
		active, ok := t.ActiveController()
		return ok && active != node
	}, visible), ""
}

// fence delays the heartbeats of a broker until its session has expired.
func (t Target) fence(node string, visible func()) (undo func(), why string) {
	id := int32(t.NodeID(node))
	if b := t.NewestImage().Broker(id); b == nil || b.Fenced {
		return nil, node + " is fenced already"
	}
	return t.delayUntil(node, "heartbeat", func() bool {
		b := t.NewestImage().Broker(id)
		return b == nil || b.Fenced
	}, visible), ""
}

// delayUntil delays all messages of a class from a node until it has lost its role.
func (t Target) delayUntil(node, class string, changed func() bool, visible func()) (undo func()) {
	m, _ := t.Capture([]string{node}, class, nil)
	t.await(changed, func() {
		m.Release("")
		visible()
	})
	return func() { m.Release("") }
}
