// Package observe follows the brokers of another engine from the outside. It decodes their requests, responses
// and disk writes, and derives leaders, ISRs, appends and high watermarks. It reports them as the same events (facts) that
// Trial's own engine emits. Fault targets, triggers, the fault budget, liveness rules and the timeline need these events.
//
// # Invariants
//
//   - it only reads: a run is the same with and without it, unless a fault waits for one of its facts
//   - the image has only changes that the cluster has committed, in their order
//
// Not here: processes and connections (sim/brokers), the decision which losses are allowed (checks).
package observe

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Observer follows the nodes of one run.
type Observer struct {
	plan  *plan.Plan
	disk  checks.Disk
	emit  func(node int32, f engine.Fact)
	nodes []*node // by id
	image *image.Image
	err   error

	controller, controllerEpoch int32 // the newest that any node has shown
	writers                     map[epochOf]int32
	markers                     markers
	removed                     map[image.UUID]bool // topics; old messages may still name them
	unclaimed                   map[string]bool     // new partitions whose first leader has not named itself yet
	numbers                     map[int32]int32     // nodes by the numbers that Metadata responses have for them
}

// node is one incarnation of a node.
type node struct {
	id                          int32
	up                          bool
	epoch                       int64 // of its registration
	controller, controllerEpoch int32
	applied                     *image.Image // the newest image that has reached it
	replicas                    []*view.Replica
	claims                      map[string]bool // the partitions that it leads by its latest Metadata response
	listed                      map[string]bool // the topics of its latest Metadata response
	byDir                       map[string]*view.Replica
}

type epochOf struct {
	view.TP
	epoch int32
}

// New returns an observer that passes the facts of running nodes to emit.
func New(p *plan.Plan, d checks.Disk, emit func(node int32, f engine.Fact)) *Observer {
	o := &Observer{plan: p, disk: d, emit: emit, nodes: make([]*node, p.Brokers+1), image: image.Empty(), controller: -1, controllerEpoch: -1,
		removed: map[image.UUID]bool{}, unclaimed: map[string]bool{}, numbers: map[int32]int32{}, writers: map[epochOf]int32{},
		markers: markers{open: map[openTxn]bool{}, owed: map[int64][]bytes.NamedPartition{}, leaderless: map[string]bool{}}}
	for id := range p.Brokers + 1 {
		o.Ended(id)
	}
	return o
}

// Err returns why the observer cannot follow the engine any more, or nil.
func (o *Observer) Err() error { return o.err }

// Started is called at the start of each incarnation.
func (o *Observer) Started(id int32) { o.nodes[id].up = true }

// Ended is called at the end of each incarnation.
func (o *Observer) Ended(id int32) {
	o.nodes[id] = &node{id: id, epoch: -1, controller: -1, controllerEpoch: -1, applied: image.Empty(), claims: map[string]bool{}, byDir: map[string]*view.Replica{}}
}

// Image returns the newest committed metadata.
func (o *Observer) Image() *image.Image { return o.image }

// View returns the state of a running node.
func (o *Observer) View(id int32) view.Broker {
	n := o.nodes[id]
	v := view.Broker{ID: id, Epoch: n.epoch, MetadataOffset: n.applied.Offset(), ControllerID: n.controller, ControllerEpoch: n.controllerEpoch}
	switch {
	case o.plan.Engine.Metadata == plan.FromRequests: // there is no controller to wait for
		v.ControllerID, v.MetadataOffset = 1, o.image.Offset()
	case o.plan.UsesZooKeeper() && !o.plan.IsBroker(id):
		v.ControllerID, v.ControllerEpoch, v.MetadataOffset = o.controller, o.controllerEpoch, o.image.Offset()
	}
	return v
}

// Replicas returns the replicas of a node.
func (o *Observer) Replicas(id int32) []view.Replica {
	return xslices.Map(o.nodes[id].replicas, o.state)
}

// Replica returns one replica of a node.
func (o *Observer) Replica(id int32, topic string, partition int32) (view.Replica, bool) {
	if r := o.nodes[id].byDir[plan.PartitionName(topic, partition)]; r != nil {
		return o.state(r), true
	}
	return view.Replica{}, false
}

func (o *Observer) state(r *view.Replica) view.Replica {
	x := *r
	if !r.Leading && o.plan.Engine.OwnDesign() && !o.plan.Engine.KafkaLogs { // nothing shows when a former leader truncates its log
		x.HW, x.LEO = 0, 0
	}
	if p := o.partition(r.TP); p != nil && r.Leading && p.LeaderEpoch == r.LeaderEpoch {
		x.ISR = p.ISR
	}
	return x
}

func (o *Observer) partition(tp view.TP) *image.Partition {
	return o.image.TopicByID(tp.ID).Partition(tp.Partition)
}

// sawController notes that a node follows a controller, or is that controller.
func (o *Observer) sawController(n *node, controller, epoch int32) {
	if epoch >= n.controllerEpoch {
		n.controller, n.controllerEpoch = controller, epoch
	}
	if epoch > o.controllerEpoch {
		o.controller, o.controllerEpoch = controller, epoch
		o.emit(controller, view.QuorumRole{Role: "leader", Epoch: epoch, Leader: controller, Vote: controller})
	}
}

// edit changes the image. by is the node that has shown the change, and change returns the new end of the image.
func (o *Observer) edit(by *node, change func(e *image.Editor) (end int64, err error)) {
	var facts []engine.Fact
	e := o.image.Edit()
	e.Observe.Partition = func(tp view.TP, offset int64, old, now *image.Partition) {
		f := image.PartitionFact(tp, offset, old, now)
		if facts = append(facts, f); f.Leader < 0 {
			o.markers.leaderless[dirOf(tp)] = true
		}
	}
	e.Observe.Broker = func(offset int64, old, now *image.Broker) {
		facts = append(facts, image.BrokerFact(offset, old, now))
		if now != nil && (old == nil || old.Epoch != now.Epoch) && o.isNode(now.ID) && o.nodes[now.ID].up {
			o.nodes[now.ID].epoch = now.Epoch
		}
	}
	end, err := change(e)
	if err != nil {
		o.err = err
		return
	}
	o.image, _ = e.Done(end, o.controllerEpoch)
	for _, f := range facts {
		o.emit(by.id, f)
	}
}

func (o *Observer) isNode(id int32) bool { return id >= 1 && id <= o.plan.Brokers }

// learn gives a node the roles that it has in the image. A broker takes no role before it has registered.
func (o *Observer) learn(n *node) {
	if n.applied == o.image || n.epoch < 0 && o.plan.IsBroker(n.id) {
		return
	}
	n.applied = o.image
	n.replicas = slices.DeleteFunc(n.replicas, func(r *view.Replica) bool {
		p := o.partition(r.TP)
		gone := p == nil || !slices.Contains(p.Replicas, n.id)
		if gone {
			delete(n.byDir, dirOf(r.TP))
		}
		return gone
	})
	for _, t := range o.image.Topics() {
		for i, p := range t.Partitions {
			if slices.Contains(p.Replicas, n.id) {
				o.takeRole(n, view.TP{Topic: t.Name, ID: t.ID, Partition: int32(i)}, p)
			}
		}
	}
}

func (o *Observer) takeRole(n *node, tp view.TP, p *image.Partition) {
	r := n.byDir[dirOf(tp)]
	if r == nil {
		r = &view.Replica{TP: tp, Phase: "online", Leader: -1, LeaderEpoch: -1}
		n.replicas, n.byDir[dirOf(tp)] = append(n.replicas, r), r
		o.open(n, r)
	}
	if r.PartitionEpoch, r.ISR = p.PartitionEpoch, p.ISR; r.LeaderEpoch == p.LeaderEpoch && r.Leader == p.Leader {
		return
	}
	r.Leading, r.Leader, r.LeaderEpoch = p.Leader == n.id, p.Leader, p.LeaderEpoch
	if !r.Leading {
		o.emit(n.id, view.BecameFollower{TP: tp, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.PartitionEpoch, Leader: p.Leader, End: r.LEO, HW: r.HW})
		return
	}
	o.emit(n.id, view.BecameLeader{TP: tp, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.PartitionEpoch, Start: r.LEO, HW: r.HW, ISR: p.ISR, LogStart: r.LogStart, Last: view.Batch{Base: -1}})
	o.commitAlone(n, r)
}

// commitAlone moves the high watermark of the only replica, for which no follower asks.
func (o *Observer) commitAlone(n *node, r *view.Replica) {
	if p := o.partition(r.TP); p != nil && r.Leading && len(p.Replicas) == 1 {
		o.sawHW(n, r, r.LEO)
	}
}

// sawHW notes that the high watermark of a replica is at least hw.
func (o *Observer) sawHW(n *node, r *view.Replica, hw int64) {
	if r == nil || hw <= r.HW {
		return
	}
	if !o.plan.Engine.KafkaLogs {
		r.LEO = hw
	}
	from := r.HW
	r.HW = hw
	o.emit(n.id, view.HWMoved{TP: r.TP, LeaderEpoch: r.LeaderEpoch, From: from, To: hw, End: r.LEO, Leader: r.Leading, MaximalISR: r.ISR})
}

// sawLogStart notes a log start offset in a response. The disk doesn't show one within a segment.
func (o *Observer) sawLogStart(n *node, r *view.Replica, start int64) {
	if r == nil || start <= r.LogStart || !o.plan.Engine.KafkaLogs {
		return
	}
	o.sawHW(n, r, start)
	o.emit(n.id, view.LogStartMoved{TP: r.TP, LeaderEpoch: r.LeaderEpoch, From: r.LogStart, To: start})
	r.LogStart = start
}

func dirOf(tp view.TP) string { return plan.PartitionName(tp.Topic, tp.Partition) }

// replica returns the replica that a message names by the name or the id of its topic, or nil.
func (o *Observer) replica(n *node, topic string, id [16]byte, partition int32) *view.Replica {
	if t := o.image.TopicByID(id); t != nil {
		topic = t.Name
	}
	return n.byDir[plan.PartitionName(topic, partition)]
}
