package control

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/plog"
	"trial/internal/kafka/wire"
)

// Node contains one node's member of the metadata quorum, its metadata image and its
// controller, which is active while the node leads the quorum.
type Node struct {
	h     engine.Host
	cfg   Config
	log   *plog.Log
	q     *quorum.Member
	c     *controller
	apply applier
	emit  emitter
	reg   registrar

	listeners []func(old, new *image.Image, delta image.Delta)
	channels  []*Channel
	onFatal   func(error)
	stopped   bool
}

// New returns a node with this metadata log, which Start opens. The log should accept batches
// of up to 8 MiB (KafkaRaftClient.MAX_BATCH_SIZE_BYTES).
func New(h engine.Host, cfg Config, log *plog.Log) *Node {
	cfg = cfg.normal()
	n := &Node{h: h, cfg: cfg, log: log}
	n.q = quorum.New(h, quorum.Config{NodeID: cfg.NodeID, ClusterID: cfg.ClusterID, Voters: cfg.Voters,
		BootstrapServers: cfg.BootstrapServers, AutoJoin: cfg.AutoJoin, Addr: cfg.Addr, DirectoryID: cfg.DirectoryID,
		Volume: cfg.Volume, Dir: cfg.Dir, ElectionTimeout: cfg.ElectionTimeout, FetchTimeout: cfg.FetchTimeout,
		ElectionBackoffMax: cfg.ElectionBackoffMax, RequestTimeout: cfg.RequestTimeout,
		RetryBackoff: cfg.RetryBackoff, RetentionBytes: cfg.RetentionBytes, RetentionMs: cfg.RetentionMs}, log)
	n.c = newController(n)
	n.apply = applier{n: n, image: image.Empty()}
	n.emit = emitter{n: n, lastSnapshot: h.Now()}
	n.reg.start(n)
	n.onFatal = h.Exit
	n.q.Restore = n.restore
	n.q.OnFatal = func(err error) { n.fatal(err) }
	n.q.OnCommit = func() {
		n.c.sendPendingResponses()
		n.apply.readNext()
	}
	n.q.OnChange = func() {
		n.c.check()
		for _, ch := range n.channels {
			ch.leaderChanged()
		}
	}
	return n
}

// Start opens the log, reads the quorum state and joins the quorum. Handle may be called before
// Start.
func (n *Node) Start() { n.q.Start() }

// OnFatal sets the function that is called once if the metadata volume fails or a committed
// record cannot be applied. By default the node exits.
func (n *Node) OnFatal(f func(err error)) { n.onFatal = f }

func (n *Node) fatal(err error) {
	if n.onFatal != nil && !n.stopped {
		f := n.onFatal
		n.onFatal = nil
		f(err)
	}
}

// Image is the committed metadata; never nil.
func (n *Node) Image() *image.Image { return n.apply.image }

// Loaded reports whether the image has reached the high watermark since the node started.
func (n *Node) Loaded() bool { return n.apply.loaded }

// OnImage adds a listener. It is called after committed records were applied, with the images
// before and after. Listeners are called in the order of registration.
func (n *Node) OnImage(f func(old, new *image.Image, delta image.Delta)) {
	n.listeners = append(n.listeners, f)
}

// Leader is the leader of the metadata quorum (the active controller) and the quorum's epoch,
// as far as this node knows. The leader is -1 if it is unknown.
func (n *Node) Leader() (id, epoch int32) { return n.q.Leader(), n.q.Epoch() }

// Active reports whether this node is the active controller.
func (n *Node) Active() bool { return n.c.active }

// HW is the high watermark of the metadata log on this node.
func (n *Node) HW() int64 { return n.q.HW() }

// KnowsHW reports whether the high watermark has reached that of a leader since this node's start.
func (n *Node) KnowsHW() bool { return n.q.KnowsHW() }

// Voters are the ids of the voters according to the last voters record in this node's log.
func (n *Node) Voters() []int32 { return n.q.Voters() }

// Votes reports whether this node is a voter, with its current directory id.
func (n *Node) Votes() bool { return n.q.IsVoter() }

// QuorumLevel is the finalized level of kraft.version.
func (n *Node) QuorumLevel() int16 { return n.q.Level() }

// QuorumMetrics returns the metrics of this member of the quorum.
func (n *Node) QuorumMetrics() quorum.Metrics { return n.q.Metrics() }

// InTouch is quorum.Member.InTouch.
func (n *Node) InTouch(since clock.Instant) bool { return n.q.InTouch(since) }

// Role is the node's role in the quorum.
func (n *Node) Role() quorum.Role { return n.q.Role() }

// Stop ends the node's part in the quorum cleanly: a leader resigns and sends EndQuorumEpoch to
// the voters, then the log is closed. done is called in a later event.
func (n *Node) Stop(done func()) {
	n.q.Stop(func() {
		n.stopped = true
		n.c.stop()
		for _, ch := range n.channels {
			ch.Close()
		}
		n.log.Close(func(error) { done() })
	})
}

// Handle processes a request of the controller listener. It returns false for a request that
// does not belong here: then nothing was done, and there will be no response.
func (n *Node) Handle(c quorum.Responder, _ wire.Header, req kmsg.Request) bool {
	if n.q.Handle(c, req) {
		return true
	}
	return n.c.handle(c, req)
}
