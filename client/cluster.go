package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/xdg-go/scram"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// Cluster is one client's view of a Kafka cluster: the connections to its brokers and its metadata.
// Every Producer, Consumer and Admin has its own. A program may use one directly to send any
// request of kmsg.
type Cluster struct {
	h   engine.Host
	cfg Config
	rng *engine.Stream

	seeds         []*node // the bootstrap servers
	brokers       []*node // by id
	bootstrapping bool    // there is no metadata: nothing is known but the bootstrap servers
	anyQueue      []*call // requests for any broker that can be reached
	closed        bool

	versions   kmsg.ApiVersionsResponse // memory for the responses of all connections
	offered    []versionRange           // by the broker of the newest connection
	controller int32                    // in the newest metadata, -1: none
	unanswered int                      // requests whose connection ended before their response
	txnVersion int16                    // finalized level of transaction.version
	topics     []*topicMeta             // by name
	meta       metadataUpdater
	version    uint64 // changes with brokers and topics; from 1 on

	scram    *scram.Client // nil before the first exchange
	rejected error         // why the latest authentication failed; nil after a successful one
	answers  uint64        // number of metadata responses and failed authentications

	onChange   func() // called when a connection became ready or ended, or metadata changed
	deferred   []func()
	deferTimer engine.Timer
}

// NewCluster makes a Cluster. It connects at the first request.
func NewCluster(h engine.Host, cfg Config) (*Cluster, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c := &Cluster{h: h, cfg: cfg, rng: h.Stream(cfg.Stream + ".cluster"), bootstrapping: true, version: 1, controller: -1}
	for i, addr := range cfg.BootstrapServers {
		c.seeds = append(c.seeds, c.newNode(int32(-1-i), addr))
	}
	c.deferTimer.Class, c.deferTimer.Fire = timers.Deferred, c.runDeferred
	c.meta.init(c)
	return c, nil
}

func (c *Cluster) newNode(id int32, addr string) *node {
	n := &node{id: id, addr: addr}
	n.timer.Class, n.timer.Fire = timers.ReconnectBackoff, c.notify
	return n
}

// Close ends all connections. Requests in progress get no callback.
func (c *Cluster) Close() {
	if c.closed {
		return
	}
	c.closed = true
	for _, list := range [][]*node{c.seeds, c.brokers} {
		for _, n := range list {
			c.h.StopTimer(&n.timer)
			if k := n.conn; k != nil {
				k.state, n.conn = connClosed, nil
				k.inFlight, k.waiting = nil, nil
				c.h.StopTimer(&k.timer)
				c.h.Close(k.id)
			}
		}
	}
	c.anyQueue, c.deferred = nil, nil
	c.h.StopTimer(&c.deferTimer)
	c.meta.stop()
}

// Do sends a request to the broker with that node id and connects first if necessary. done is
// called in a later event. The version of the request is chosen when it is sent.
func (c *Cluster) Do(node int32, req kmsg.Request, done func(*Reply)) {
	c.submit(node, &call{req: req, done: done, timeout: c.cfg.RequestTimeout, max: -1})
}

// DoAny sends a request to any broker that can be reached.
func (c *Cluster) DoAny(req kmsg.Request, done func(*Reply)) {
	call := &call{req: req, done: done, timeout: c.cfg.RequestTimeout, max: -1, anyNode: true}
	call.deadline = c.h.Now().Add(call.timeout)
	c.anyQueue = append(c.anyQueue, call)
	c.later(c.sendAny)
}

// submit sends a call to a broker of the metadata.
func (c *Cluster) submit(id int32, call *call) { c.submitTo(c.broker(id), id, call) }

// submitCoordinator sends a call to the coordinator of a group or a transactional id. Java's
// clients keep its address, even if the metadata no longer has it.
func (c *Cluster) submitCoordinator(id int32, call *call) {
	var known *node // nil: the coordinator is not known
	for _, n := range c.brokers {
		if n.id == id {
			known = n
		}
	}
	c.submitTo(known, id, call)
}

func (c *Cluster) submitTo(n *node, id int32, call *call) {
	switch {
	case c.closed:
	case n == nil:
		c.later(func() { call.done(&Reply{Err: ErrUnknownNode, Node: id}) })
	case !c.connect(n):
		c.later(func() { call.done(&Reply{Err: ErrNotConnected, Node: id}) })
	default:
		n.conn.submit(call)
	}
}

// broker finds a broker of the metadata.
func (c *Cluster) broker(id int32) *node {
	for _, n := range c.brokers {
		if n.id == id && !n.removed {
			return n
		}
	}
	return nil
}

// connect reports whether n has a connection, perhaps one that is still being set up, and starts
// one if not. It returns false during the reconnect back-off; the client runs again after that.
func (c *Cluster) connect(n *node) bool {
	if n.conn != nil {
		return true
	}
	if c.h.Now().Before(n.retryAt) {
		if !n.timer.Armed() {
			c.h.SetTimer(&n.timer, n.retryAt)
		}
		return false
	}
	n.triedAt = c.h.Now()
	n.conn = dial(c, n)
	return true
}

// Ready reports whether a request to the broker would be sent at once. If there is no connection,
// it starts one.
func (c *Cluster) Ready(id int32) bool {
	n := c.broker(id)
	return n != nil && c.connect(n) && n.ready(c.h.Now())
}

// onDisconnect handles the end of a connection.
func (c *Cluster) onDisconnect(k *conn) {
	n := k.node
	if n.conn == k {
		n.conn = nil
	}
	n.triedAt = c.h.Now()
	n.retryAt = n.triedAt.Add(backoff(c.cfg.ReconnectBackoff, c.cfg.ReconnectBackoffMax, n.failures, c.rng))
	n.failures++
	if !c.closed {
		c.h.SetTimer(&n.timer, n.retryAt)
		c.meta.disconnected()
	}
}

// sendAny passes the requests for any broker to the least loaded one. If there is none, new
// metadata may have one.
func (c *Cluster) sendAny() {
	if c.closed {
		return
	}
	c.dropLateAny()
	for len(c.anyQueue) > 0 {
		n := c.leastLoaded()
		if n == nil {
			c.meta.request()
			return // the timer of a node calls sendAny again after its back-off
		}
		call := c.anyQueue[0]
		c.anyQueue = append(c.anyQueue[:0], c.anyQueue[1:]...)
		c.connect(n)
		n.conn.submit(call)
	}
}

func (c *Cluster) dropLateAny() {
	var late []*call
	c.anyQueue, late = splitLate(c.anyQueue, c.h.Now())
	c.timeOut(late, -1)
}

// splitLate splits a queue, in place, into calls before and after their deadline.
func splitLate(queue []*call, now clock.Instant) (kept, late []*call) {
	kept = queue[:0]
	for _, call := range queue {
		if now.Before(call.deadline) {
			kept = append(kept, call)
		} else {
			late = append(late, call)
		}
	}
	return kept, late
}

// timeOut fails calls with a timeout, and stops when a callback closes the client.
func (c *Cluster) timeOut(late []*call, node int32) {
	for _, call := range late {
		if c.closed {
			return
		}
		call.done(&Reply{Err: ErrRequestTimeout, Node: node})
	}
}

// leastLoaded returns the ready node with the fewest requests. If there is none, it returns a node
// whose connection is being set up, then the one with the oldest connection attempt. A node whose
// connection is throttled or whose back-off has not passed is not available
// (NetworkClient.leastLoadedNode). The search starts at a random node.
func (c *Cluster) leastLoaded() *node {
	now, nodes := c.h.Now(), c.nodes()
	start := c.rng.Pick(len(nodes))
	var ready, connecting, idle *node
	for i := range nodes {
		n := nodes[(start+i)%len(nodes)]
		switch {
		case n.removed:
		case n.ready(now):
			if ready == nil || n.load() < ready.load() {
				ready = n
			}
		case n.conn != nil:
			if n.conn.state != connReady {
				connecting = n
			}
		case now.Before(n.retryAt):
			if !n.timer.Armed() {
				c.h.SetTimer(&n.timer, n.retryAt)
			}
		case idle == nil || n.triedAt < idle.triedAt:
			idle = n
		}
	}
	switch {
	case ready != nil:
		return ready
	case connecting != nil:
		return connecting
	}
	return idle
}

// later runs f in a separate event, at the same time.
func (c *Cluster) later(f func()) {
	c.deferred = append(c.deferred, f)
	if !c.deferTimer.Armed() {
		c.h.SetTimer(&c.deferTimer, c.h.Now())
	}
}

func (c *Cluster) runDeferred() {
	todo := c.deferred
	c.deferred = nil
	for _, f := range todo {
		if c.closed {
			return
		}
		f()
	}
	c.notify()
}

// notify is called after every event of a connection. It does what has become possible.
func (c *Cluster) notify() {
	c.meta.poll()
	c.sendAny()
	if c.onChange != nil && !c.closed {
		c.onChange()
	}
}
