package state

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// Network gives a client access to the share coordinators.
type Network interface {
	engine.Host
	// Coordinator returns the broker that coordinates a key, or -1 if there is none now.
	Coordinator(k Key) int32
	// SendToCoordinator calls done once, in a later event.
	SendToCoordinator(broker int32, req kmsg.Request, done func(kmsg.Response, error))
}

// Client sends operations to share coordinators, and retries them (PersisterStateManager). Each broker
// gets one request at a time. The operations that wait meanwhile share the next one. Every method calls
// done once, in a later event.
type Client struct {
	net   Network
	queue []*call
	busy  map[int32]bool // by broker
	timer engine.Timer

	pausing   int // calls between two attempts
	retriedAt clock.Instant
}

type call struct {
	Op
	backoff Backoff
	done    func(Result)
}

// NewClient returns an idle client.
func NewClient(net Network) *Client {
	c := &Client{net: net, busy: map[int32]bool{}}
	c.timer.Class, c.timer.Fire = timers.Deferred, c.flush
	return c
}

// Initialize creates or resets the state of a key. With the start offset Unset the leader chooses one.
func (c *Client) Initialize(k Key, stateEpoch int32, startOffset int64, done func(Result)) {
	c.add(&call{Op: Op{kmsg.InitializeShareGroupState, k, State{StateEpoch: stateEpoch, StartOffset: startOffset}}, done: done})
}

// Read returns the state to a leader, and fences earlier leaders.
func (c *Client) Read(k Key, leaderEpoch int32, done func(Result)) {
	c.add(&call{Op: Op{kmsg.ReadShareGroupState, k, State{LeaderEpoch: leaderEpoch}}, done: done})
}

// Write stores a change. After an error it may be stored, too.
func (c *Client) Write(k Key, change State, done func(Result)) {
	c.add(&call{Op: Op{kmsg.WriteShareGroupState, k, change}, done: done})
}

// Delete removes the state of a key.
func (c *Client) Delete(k Key, done func(Result)) {
	c.add(&call{Op: Op{API: kmsg.DeleteShareGroupState, Key: k}, done: done})
}

// Summary returns the state without its batches.
func (c *Client) Summary(k Key, done func(Result)) {
	c.add(&call{Op: Op{API: kmsg.ReadShareGroupStateSummary, Key: k}, done: done})
}

func (c *Client) add(x *call) {
	c.queue = append(c.queue, x)
	c.flushSoon()
}

func (c *Client) flushSoon() {
	if len(c.queue) > 0 && !c.timer.Armed() {
		c.net.SetTimer(&c.timer, c.net.Now())
	}
}

// bundle is the content of one request: operations of one API and one group, each key once.
type bundle struct {
	broker int32
	ops    []Op
	index  map[Key]int // in ops
	calls  []*call
}

// take adds a call if it fits. Writes of one leader become one write.
func (b *bundle) take(x *call) bool {
	if len(b.ops) > 0 && (x.API != b.ops[0].API || x.Key.Group != b.ops[0].Key.Group) {
		return false
	}
	if i, has := b.index[x.Key]; !has {
		b.index[x.Key], b.ops = len(b.ops), append(b.ops, x.Op)
	} else if op := &b.ops[i]; x.API == kmsg.WriteShareGroupState && x.StateEpoch == op.StateEpoch && x.LeaderEpoch == op.LeaderEpoch {
		op.keepProgress(&x.State)
		op.Batches = slices.Concat(op.Batches, x.Batches)
	} else {
		return false
	}
	b.calls = append(b.calls, x)
	return true
}

// flush sends a request to each idle broker for which calls wait.
func (c *Client) flush() {
	var bundles []*bundle
	queue, held := c.queue, map[Key]bool{} // a call does not overtake a waiting one with its key
	c.queue = nil
	for _, x := range queue {
		broker := c.net.Coordinator(x.Key)
		if broker < 0 {
			c.finish(x, Failed(kerr.CoordinatorNotAvailable.Code))
			continue
		}
		if !c.busy[broker] {
			c.busy[broker] = true
			bundles = append(bundles, &bundle{broker: broker, index: map[Key]int{}})
		}
		i := slices.IndexFunc(bundles, func(b *bundle) bool { return b.broker == broker })
		if i < 0 || held[x.Key] || !bundles[i].take(x) {
			held[x.Key], c.queue = true, append(c.queue, x)
		}
	}
	for _, b := range bundles {
		c.send(b)
	}
}

func (c *Client) send(b *bundle) {
	c.net.SendToCoordinator(b.broker, request(b.ops), func(resp kmsg.Response, err error) {
		delete(c.busy, b.broker)
		c.flushSoon()
		results := resultsOf(b.ops[0].Key.Group, resp)
		for _, x := range b.calls {
			r, answered := results[x.Key]
			if err != nil {
				r = Failed(kerr.NetworkException.Code)
			} else if !answered {
				r = Failed(kerr.UnknownServerError.Code)
			}
			c.finish(x, r)
		}
	})
}

func (c *Client) finish(x *call, r Result) {
	switch r.Code {
	case kerr.CoordinatorNotAvailable.Code, kerr.CoordinatorLoadInProgress.Code, kerr.NotCoordinator.Code,
		kerr.UnknownTopicOrPartition.Code, kerr.NetworkException.Code:
		if x.backoff.Retry(c.net, func() { c.pausing, c.retriedAt = c.pausing-1, c.net.Now(); c.add(x) }) {
			c.pausing++
			return
		}
		r.Message = "Exhausted max retries to complete " + rpcNames[x.API] + " RPC without success."
	}
	if r.Code != 0 {
		r.Message = "Error in " + rpcNames[x.API] + " RPC. " + r.Message
	}
	x.done(r)
}

// rpcNames are Kafka's names of the operations in error messages, which consumers and tools print.
var rpcNames = map[kmsg.Key]string{
	kmsg.InitializeShareGroupState: "initialize state", kmsg.ReadShareGroupState: "read state", kmsg.WriteShareGroupState: "write state",
	kmsg.DeleteShareGroupState: "delete state", kmsg.ReadShareGroupStateSummary: "read state summary",
}

// LastPause returns the latest time at which a call was between two attempts.
func (c *Client) LastPause() clock.Instant {
	if c.pausing > 0 {
		return c.net.Now()
	}
	return c.retriedAt
}

// Backoff counts the failed attempts of a request between brokers. As in Kafka there are five attempts, with
// pauses of about 2, 4, 8 and 16 seconds.
type Backoff int

// Retry calls again after a pause. It returns false instead if the last attempt has failed.
func (b *Backoff) Retry(h engine.Host, again func()) bool {
	if *b++; *b >= 5 {
		return false
	}
	pause := clock.Ms(h.Stream("share-backoff").Between(800, 1200) << *b)
	h.SetTimer(&engine.Timer{Class: timers.ShareRetry, Fire: again}, h.Now().Add(pause))
	return true
}
