package client

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// metadataUpdater requests new metadata for a Cluster. It does so on demand and at the latest after
// metadata.max.age.ms. Between two requests there is a back-off. It grows while requests fail or
// responses contain nothing new (NetworkClient.DefaultMetadataUpdater, Metadata.timeToNextUpdate).
type metadataUpdater struct {
	c        *Cluster
	wanted   bool
	again    bool // requested again while a request was in flight
	inFlight bool
	fails    int // consecutive failures
	same     int // consecutive responses without new metadata
	notUntil clock.Instant
	staleAt  clock.Instant
	since    clock.Instant // start of the attempts since the last response with metadata, Never if there is none
	timer    engine.Timer
	waiting  []func()              // called after the next update, see ensureFresh
	resp     kmsg.MetadataResponse // memory for the responses
}

func (r *metadataUpdater) init(c *Cluster) {
	r.c, r.staleAt, r.since = c, clock.Never, clock.Never
	r.timer.Class, r.timer.Fire = timers.MetadataRefresh, r.poll
}

func (r *metadataUpdater) stop() { r.c.h.StopTimer(&r.timer) }

func (r *metadataUpdater) request() {
	switch {
	case r.c.closed || r.wanted:
	case r.inFlight:
		r.again = true
	default:
		r.wanted = true
		r.arm(false)
	}
}

// ensureFresh calls f as soon as no update is expected, or after the next update
// (ConsumerNetworkClient.ensureFreshMetadata).
func (r *metadataUpdater) ensureFresh(f func()) {
	if !r.wanted && !r.inFlight && r.c.h.Now().Before(r.staleAt) {
		f()
		return
	}
	r.request()
	r.waiting = append(r.waiting, f)
}

// changed calls the functions that wait for an update. As in Java's client, the metadata may lack the
// topics that they need, and a new start from bootstrap.servers counts as an update.
func (r *metadataUpdater) changed() {
	waiting := r.waiting
	r.waiting = nil
	for _, f := range waiting {
		r.c.later(f)
	}
}

// requestNew requests metadata at once, for a new topic (Metadata.requestUpdateForNewTopics).
func (r *metadataUpdater) requestNew() {
	r.same, r.notUntil = 0, r.c.h.Now()
	r.request()
	r.arm(false)
}

// dueAt returns the time of the next request.
func (r *metadataUpdater) dueAt() clock.Instant {
	switch {
	case r.inFlight:
		return clock.Never
	case r.wanted:
		return r.notUntil
	}
	return max(r.staleAt, r.notUntil)
}

// arm sets the timer to the next time at which there is something to do. waiting means that the
// request is due, but no broker can get it yet. Then an event of a connection calls poll.
func (r *metadataUpdater) arm(waiting bool) {
	if r.c.closed {
		return
	}
	at := r.overdueAt()
	if !waiting {
		at = min(at, r.dueAt())
	}
	if at == clock.Never {
		r.c.h.StopTimer(&r.timer)
		return
	}
	r.c.h.SetTimer(&r.timer, max(at, r.c.h.Now()))
}

// poll sends the request if it is due. It is called after every event of a connection.
func (r *metadataUpdater) poll() {
	now := r.c.h.Now()
	switch {
	case r.c.closed:
	case !now.Before(r.overdueAt()):
		r.c.disconnectAndRebootstrap()
	case now.Before(r.dueAt()):
		if !r.timer.Armed() {
			r.arm(false)
		}
	default:
		r.attempt(now)
		r.arm(!r.inFlight)
	}
}

// attempt sends the request to the least loaded node, or connects to it
// (DefaultMetadataUpdater.maybeUpdate).
func (r *metadataUpdater) attempt(now clock.Instant) {
	if r.since == clock.Never {
		r.since = now
	}
	n := r.c.leastLoaded()
	if n == nil && r.c.cfg.MetadataRecoveryStrategy == RecoverRebootstrap {
		r.c.rebootstrap()
		n = r.c.leastLoaded()
	}
	switch {
	case n == nil: // the timer of a node calls poll after its back-off
	case n.ready(now):
		r.send(n)
	default:
		r.c.connect(n)
	}
}

func (r *metadataUpdater) send(n *node) {
	r.wanted, r.again, r.inFlight = false, false, true
	req := kmsg.NewPtrMetadataRequest()
	req.AllowAutoTopicCreation = r.c.cfg.AllowAutoTopicCreation
	req.Topics = make([]kmsg.MetadataRequestTopic, 0, len(r.c.topics)) // null would request all topics
	for _, t := range r.c.topics {
		rt := kmsg.NewMetadataRequestTopic()
		rt.Topic = &t.name
		req.Topics = append(req.Topics, rt)
	}
	n.conn.submit(&call{req: req, resp: &r.resp, done: r.onReply, timeout: r.c.cfg.RequestTimeout, max: -1})
}

func (r *metadataUpdater) onReply(reply *Reply) {
	r.inFlight = false
	resp, ok := reply.Resp.(*kmsg.MetadataResponse)
	switch {
	case reply.Err != nil || !ok:
		r.failed()
	case resp.ErrorCode == codeRebootstrapRequired && r.c.cfg.MetadataRecoveryStrategy == RecoverRebootstrap:
		r.wanted = true
		r.c.disconnectAndRebootstrap()
	case len(resp.Brokers) == 0: // from a broker that has just started
		r.failed()
	default:
		r.updated(resp)
	}
}

func (r *metadataUpdater) updated(resp *kmsg.MetadataResponse) {
	r.fails, r.since = 0, clock.Never
	r.same++
	if r.c.apply(resp) {
		r.same = 0
	}
	r.staleAt = r.c.h.Now().Add(r.c.cfg.MetadataMaxAge)
	r.wanted = r.again
	for _, t := range r.c.topics {
		if !t.known || t.err != codeNone {
			r.wanted = true // the topic may appear at any moment
		}
	}
	r.backOff()
	r.changed()
}

// failed handles an attempt without metadata (Metadata.failedUpdate).
func (r *metadataUpdater) failed() {
	r.fails++
	r.same, r.wanted = 0, true
	r.backOff()
}

func (r *metadataUpdater) backOff() {
	pause := backoff(r.c.cfg.RetryBackoff, r.c.cfg.RetryBackoffMax, max(r.fails+r.same-1, 0), r.c.rng)
	r.notUntil = r.c.h.Now().Add(pause)
	r.arm(false)
}

// disconnected is called when a connection has ended. A request that is due counts as failed, so
// that the client backs off. The broker may also have lost its partitions
// (DefaultMetadataUpdater.handleServerDisconnect).
func (r *metadataUpdater) disconnected() {
	if !r.c.h.Now().Before(r.dueAt()) {
		r.failed()
	}
	r.request()
}
