package inprocess

import (
	"errors"

	"trial/disk/simdisk"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/sim/brokers/internal/observe"
	"trial/sim/cluster/plan"
)

// node runs all incarnations of a broker. It implements world.BrokerProcess.
type node struct {
	engine.Program // of the latest incarnation

	b     *brokers
	id    int32
	conns map[engine.ConnID]*observe.Conn // nil while the node is down
}

func (n *node) Boot(h engine.Host) {
	all := n.b.w.BrokerConfigs()
	cfg := all[n.id-1]
	n.Program = n.b.make(cfg, all)
	if n.Program == nil {
		n.b.fail("the engine has returned no program for " + plan.NodeName(n.id))
		h.Exit(nil)
		return
	}
	n.conns = map[engine.ConnID]*observe.Conn{}
	n.b.seen.Started(n.id)
	if n.b.w.Plan.Engine.Metadata == plan.FromRequests {
		startPolling(h, cfg.Listeners.Client, n.b.seen.Poll(n.id))
	}
	n.Program.Boot(&host{Host: h, n: n})
}

func (n *node) Lost() {
	n.conns = nil
	n.b.seen.Ended(n.id)
}

func (n *node) Replica(topic string, partition int32) (view.Replica, bool) {
	return n.b.seen.Replica(n.id, topic, partition)
}

func (n *node) Replicas() []view.Replica { return n.b.seen.Replicas(n.id) }
func (n *node) View() view.Broker        { return n.b.seen.View(n.id) }
func (n *node) Image() *image.Image      { return n.b.seen.Image() }
func (n *node) SetPaused(bool)           {}
func (n *node) Crashing()                {}
func (n *node) NewPod()                  {}

// host shows the disk operations and the end of one incarnation to the observer.
type host struct {
	engine.Host
	n          *node
	diskFailed bool
}

func (h *host) Observed() bool   { return false }
func (h *host) Emit(engine.Fact) {}

func (h *host) Exit(err error) {
	h.n.Lost()
	h.Host.Exit(err)
}

func (h *host) Disk(op *engine.DiskOp) {
	done, path, volume := op.Done, op.Path, op.Volume
	if v := simdisk.VolumeOf(op.File); op.File != 0 && v >= 0 && int(v) < h.Volumes() {
		path, volume = h.n.b.w.Volume(h.Node(), v).Path(op), v
	}
	op.Done = func(op *engine.DiskOp) {
		if isFault(op.Err) && !h.diskFailed {
			h.diskFailed = true
			h.Host.Emit(view.VolumeOffline{Volume: int32(volume), Reason: op.Err.Error()})
		}
		h.n.b.seen.Wrote(h.n.id, path, op)
		op.Done = done
		if done != nil {
			done(op)
		}
	}
	h.Host.Disk(op)
}

// isFault tells the errors of a disk from answers such as "no such file".
func isFault(err error) bool {
	return errors.Is(err, engine.ErrIO) || errors.Is(err, engine.ErrOffline) || errors.Is(err, engine.ErrNoSpace)
}
