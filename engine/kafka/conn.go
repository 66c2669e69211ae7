package kafka

import (
	"container/list"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/acl"
	"trial/engine/kafka/internal/share"
	"trial/internal/kafka/wire"
)

// conn is an accepted connection. The host delivers the next request only after
// the response, so requests overlap only in a pipeline, and responses leave in order.
type conn struct {
	b            *Broker
	id           engine.ConnID
	listener     engine.ListenerID
	peer         string
	subject      acl.Client
	byToken      bool            // the client is authenticated with a delegation token
	auth         *authentication // nil: this listener has no SASL
	closed       bool
	unaccepted   bool        // not accepted yet, see acceptor
	firstRequest *engine.Buf // the first request of a waiting connection
	pause        *pause      // nil: was never throttled
	pipeline     *pipeline   // nil: no request was pipelined
	parser       wire.Parser
	idle         *list.Element // in Broker.idle; nil: never closed for being idle
	used         clock.Instant // last time that a frame was received or sent

	current *request        // request in progress
	last    *request        // the latest request
	fetch   *delayedFetch   // used again for every fetch; nil before the first
	produce *delayedProduce // of the latest produce request
	shares  share.Conn      // share sessions end with their connection
	cancel  func()          // ends the wait of current when the connection ends; nil: it does not wait
}

var _ engine.ConnHandler = (*conn)(nil)

// Opened is never called for accepted connections.
func (c *conn) Opened(engine.ConnID) {}

// Frame handles one request. An invalid request ends the connection, as in
// Kafka (SocketServer.processCompletedReceives), except an ApiVersions request
// of an unknown version.
func (c *conn) Frame(_ engine.ConnID, buf *engine.Buf) {
	if c.unaccepted {
		c.firstRequest = buf
		return
	}
	if c.pause != nil && c.pause.holds(buf) {
		return
	}
	if c.pipeline.busy() && !c.pipeline.admits(buf.B) {
		c.pipeline.next = buf
		return
	}
	c.b.idle.use(c)
	if c.auth != nil && c.auth.frame(buf) {
		return
	}
	hdr, body, err := c.parser.Request(buf.B)
	if err != nil && !errors.Is(err, wire.ErrVersion) {
		c.refuse(buf, err.Error())
		return
	}
	a := c.b.lookupAPI(hdr.Key, c.listener)
	if a == nil {
		c.refuse(buf, fmt.Sprintf("API key %d is not served on this listener", hdr.Key))
		return
	}
	r := c.newRequest()
	old := r.body
	*r = request{b: c.b, conn: c, hdr: hdr, api: a, frame: buf, arrived: c.b.h.Now(), parked: c.b.parked(), subject: c.subject, byToken: c.byToken}
	if err != nil || hdr.Version < a.min || hdr.Version > a.max {
		if a.key != kmsg.ApiVersions.Int16() {
			c.refuse(buf, fmt.Sprintf("version %d of API key %d is not served", hdr.Version, hdr.Key))
			return
		}
		c.current = r
		r.reply(unsupportedApiVersions(a))
		return
	}
	if r.body, err = wire.DecodeNext(old, hdr, body); err != nil {
		c.refuse(buf, err.Error())
		return
	}
	if !c.enterPipeline(r) && c.pipeline.busy() {
		r.answered, c.pipeline.next = true, buf // it is decoded again
		return
	}
	c.current = r
	c.b.metrics.Requests++
	c.b.handling.add(r)
	r.start()
}

// newRequest returns memory for a request: that of the last one if nobody refers to it any more. Handlers of
// other APIs than Produce and Fetch may keep their request.
func (c *conn) newRequest() *request {
	switch r := c.last; {
	case r != nil && r.reusable():
	case r != nil && r.pipelined:
		c.last = exchange(&c.pipeline.requests, r, (*request).reusable)
	default:
		c.last = nil
	}
	if c.last == nil {
		c.last = new(request)
	}
	return c.last
}

func (r *request) reusable() bool {
	return r.answered && r.pins == 0 && (r.hdr.Key == int16(kmsg.Fetch) || r.hdr.Key == int16(kmsg.Produce))
}

// refuse ends the connection because of an invalid or unsupported request, after the responses to earlier ones.
func (c *conn) refuse(buf *engine.Buf, why string) {
	if c.pipeline.busy() {
		c.pipeline.next = buf
		return
	}
	c.b.h.Logf(engine.Info, "closing connection of %s: %s", c.peer, why)
	c.b.metrics.RefusedFrames++
	c.b.h.Release(buf)
	c.close()
}

// Closed is called when the peer or the network has ended the connection.
func (c *conn) Closed(_ engine.ConnID, err error) {
	if errors.Is(err, engine.ErrFrameSize) {
		c.b.h.Logf(engine.Warn, "closed the connection of %s: %v", c.peer, err)
	}
	c.cleanUp()
}

// close ends the connection from this side.
func (c *conn) close() {
	if c.closed {
		return
	}
	c.cleanUp()
	c.b.h.Close(c.id)
}

func (c *conn) cleanUp() {
	if c.closed {
		return
	}
	c.closed = true
	if c.auth != nil {
		c.auth.end()
	}
	if c.pause != nil {
		c.pause.end()
	}
	c.b.acceptors[c.listener].remove(c)
	if cancel := c.cancel; cancel != nil {
		c.cancel = nil
		cancel()
	}
	c.shares.Close()
	if c.fetch != nil {
		c.fetch.endIdleSlots()
		c.b.ruleChanges.fetches.Remove(c.fetch.listed)
	}
	if r := c.current; r != nil {
		r.abandon()
	}
	if c.pipeline != nil {
		c.pipeline.end()
	}
}

// releaseFirstRequest releases the request of a connection that was never accepted.
func (c *conn) releaseFirstRequest() {
	if c.firstRequest != nil {
		c.b.h.Release(c.firstRequest)
		c.firstRequest = nil
	}
}
