package world

import (
	"encoding/json"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// oneCrash is the fault budget of mode lossless. It never looks at a config, so an unsafe configuration gets the same faults as a
// safe one. Anything may be delayed, paused, partitioned or shut down cleanly. One node may crash, and no other one until it is
// back in sync. A kill counts although it loses no data: the controller cannot tell it from a power failure, and drops the broker
// from the eligible leader replicas. A stop during a start counts for the same reason.
type oneCrash struct{ w *Cluster }

var _ faults.Model = oneCrash{}

// Mode implements faults.Model.
func (oneCrash) Mode() string { return string(plan.Lossless) }

// Allow implements faults.Budget.
func (b oneCrash) Allow(a faults.Action, node string) (bool, string) {
	w, id := b.w, b.w.NodeID(node)
	if id >= FirstClientID {
		return true, ""
	}
	if why := plan.BeyondPromise(w.Plan, a); why != "" {
		return false, why
	}
	if a.Damages() || catalog.Of(a).Target == catalog.Pod && w.hasEphemeralVolume(id) {
		return false, "it destroys synced data"
	}
	if graceful := a == faults.Stop || a == faults.Replace; !a.Downs() || graceful && !w.starting(id) {
		return true, ""
	}
	if other := w.Crashed(id); other != 0 {
		return false, w.NodeName(other) + " has crashed, or is about to, and is not back in sync"
	}
	w.crashes.granted = id
	return true, ""
}

// starting reports whether a KRaft broker runs, but has not finished its start. That includes the wait for its old session after
// a quick restart. Opening the client listener is the last step, with every engine (BrokerServer.startup).
func (w *Cluster) starting(id engine.NodeID) bool {
	isKRaft := w.Other == nil || w.Plan.Engine.Metadata == plan.FromKRaft
	return isKRaft && int32(id) <= w.Plan.Brokers && w.Plan.IsBroker(int32(id)) && w.Running(id) && !w.Net().Listens(w.brokerAddr(int32(id)))
}

// crashes follows the unclean shutdowns of brokers and controllers.
type crashes struct {
	pending    []engine.NodeID // have crashed, and are not back in sync
	granted    engine.NodeID   // the latest node that oneCrash has allowed to crash, until it is back in sync
	diskFaults []process       // that have had a failing disk
	overlapped bool            // that node and another one were pending at the same time
}

type process struct {
	node        engine.NodeID
	incarnation engine.Incarnation
}

func (w *Cluster) noteCrash(id engine.NodeID) {
	if id >= FirstClientID {
		return
	}
	c := &w.crashes
	w.refreshCrashes()
	c.pending = xslices.AppendNew(c.pending, id)
	c.overlapped = c.overlapped || len(c.pending) > 1 && slices.Contains(c.pending, c.granted)
}

// NoteShutdown is called for a node whose process has ended without an error, and again before it starts. The controller takes
// that for a crash unless each volume has the marker of a clean shutdown with the epoch of the latest registration. A registration
// whose response never came leaves an older epoch. After a disk error the broker may not write the marker, or not trust it.
func (w *Cluster) NoteShutdown(id engine.NodeID) {
	registered, ok := w.Committed.brokers[int32(id)]
	if !ok || w.Other != nil || w.Plan.Mode != plan.Lossless {
		return
	}
	if slices.Contains(w.crashes.diskFaults, process{id, w.Incarnation(id)}) {
		w.noteCrash(id)
	}
	for v := range w.Volumes(id) {
		var marker struct{ BrokerEpoch int64 }
		data, err := w.Volume(id, engine.VolumeID(v)).ReadFile(format.CleanShutdown)
		if err != nil || json.Unmarshal(data, &marker) != nil || marker.BrokerEpoch != registered.Epoch {
			w.noteCrash(id)
		}
	}
}

func (w *Cluster) refreshCrashes() {
	c := &w.crashes
	c.pending = slices.DeleteFunc(c.pending, func(id engine.NodeID) bool {
		back := w.backInSync(int32(id))
		if back && id == c.granted {
			c.granted = 0
		}
		return back
	})
}

// Crashed returns a node, other than except, that has crashed and is not back in sync, or whose disk is about to end its process.
// It returns 0 if there is none.
func (w *Cluster) Crashed(except engine.NodeID) engine.NodeID {
	w.refreshCrashes()
	for id := engine.NodeID(1); int32(id) <= w.Plan.Brokers; id++ {
		limps := w.Limping[id-1] != 0 && w.Limping[id-1] == w.Incarnation(id)
		if id != except && (slices.Contains(w.crashes.pending, id) || w.failing[id-1] || limps) {
			return id
		}
	}
	return 0
}

// CrashesOverlapped reports whether a crash that the budget of mode lossless has allowed has overlapped another one. The budget
// cannot prevent that if the caller of a Stage injects the other one, or if a clean shutdown fails.
func (w *Cluster) CrashesOverlapped() bool { return w.crashes.overlapped }

func (w *Cluster) hasEphemeralVolume(id engine.NodeID) bool {
	return slices.Contains(w.Plan.Node(int32(id)).Storage, plan.Ephemeral)
}
