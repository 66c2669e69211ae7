package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/acl"
	"trial/engine/kafka/internal/quota"
	"trial/internal/kafka/wire"
	"trial/internal/must"
)

// request is a request in progress: from its frame to its response, and until
// no log reads from the frame.
//
// Records in body are slices of the frame. So the frame is released only after
// the response, when pins is zero.
type request struct {
	b       *Broker
	conn    *conn
	hdr     wire.Header
	api     *api
	body    kmsg.Request
	frame   *engine.Buf
	arrived clock.Instant
	parked  clock.Duration // Broker.parked at that time

	answered  bool
	pipelined bool // it is in the pipeline of its connection, or was
	pins      int  // appends that still read from frame

	subject       acl.Client
	byToken       bool                // the client is authenticated with a delegation token
	amend         func(kmsg.Response) // see whenAnswered
	deniedProduce bool                // a produce request without a response contains a topic that the client may not write
	deniedCluster bool                // the client lacks a permission for the cluster
	envelope      *request            // the request that contains this one
	throttleMs    int32               // throttle time that is known before the response, see throttle
	changes       *quota.Changes      // partitions that the request creates and deletes; nil: not limited
	disturbance   disturbance
}

// start applies the rules on demand, checks the permission for a request and calls its handler.
func (r *request) start() {
	if r.b.cfg.Certificate != nil && r.envelope == nil && r.b.listeners[r.conn.listener].Encrypted {
		if name := r.b.cfg.Certificate(r.conn.id); name != "" {
			r.subject.Principal = "User:" + name
		}
	}
	if r.b.disturbances != nil && !r.disturb() {
		return
	}
	if r.b.authorizer != nil && r.precedesACLs() {
		r.b.h.Probe("broker.authorizer.not-ready")
		r.refuse(kerr.UnknownServerError) // AuthorizerNotReadyException has no code of its own
		return
	}
	if r.api.enabled != nil && !r.api.enabled(r.b) {
		r.refuse(kerr.UnsupportedVersion)
		return
	}
	if r.guarded() && !r.api.guard(r) {
		return
	}
	r.api.handle(r)
}

// precedesACLs reports whether a client's request has reached a controller that is still loading the metadata. Its ACLs may be
// missing or outdated. Brokers open their listeners later.
func (r *request) precedesACLs() bool {
	key := kmsg.Key(r.hdr.Key)
	direct := r.conn.listener == controllerListener && (key == kmsg.DescribeACLs || key == kmsg.DescribeConfigs)
	return (r.envelope != nil || direct) && !r.b.node.Loaded() && !r.b.authorizer.SuperUser(r.subject)
}

// reply sends the response. It is called once per request.
func (r *request) reply(resp kmsg.Response) {
	if r.amend != nil {
		r.amend(resp)
	}
	if r.b.quotas.on || r.throttleMs > 0 {
		r.throttle(resp)
	}
	if r.envelope != nil {
		r.replyInEnvelope(resp)
		return
	}
	if !r.finish() {
		return
	}
	buf := r.conn.encode(r.hdr, resp)
	if buf == nil {
		return
	}
	if r.delayed() {
		r.sendLater(buf)
		return
	}
	if r.pipelined {
		r.conn.pipeline.respond(r, buf)
		return
	}
	r.b.h.Send(r.conn.id, buf)
}

// encode returns the frame of a response. If a string in it is too long, such as an error message that quotes a long name, it
// closes the connection as Kafka does, and returns nil.
func (c *conn) encode(hdr wire.Header, resp kmsg.Response) *engine.Buf {
	buf := c.b.h.Buf(replySizeHint)
	frame := wire.AppendResponse(buf.B, hdr.CorrelationID, resp)
	if frame == nil {
		c.b.h.Release(buf)
		c.b.h.Logf(engine.Debug, "closing connection of %s: %v", c.peer, wire.ErrLongString)
		c.close()
		return nil
	}
	buf.B = frame
	return buf
}

// replySizeHint is enough for most small responses.
const replySizeHint = 512

// Respond sends the response, unless the connection has ended meanwhile.
func (r *request) Respond(resp kmsg.Response) {
	if r.dropped() {
		return
	}
	resp.SetVersion(r.hdr.Version)
	r.reply(resp)
}

// finishWithoutResponse ends a request without a response (acks=0), so that the connection
// delivers the next one.
func (r *request) finishWithoutResponse() {
	if r.deniedProduce {
		r.closeConnection("produce with acks=0 failed: " + kerr.TopicAuthorizationFailed.Error())
		return
	}
	if r.finish() {
		r.conn.mute(r.throttleMs)
		r.b.h.Unmute(r.conn.id)
	}
}

// closeConnection closes the connection instead of sending a response.
func (r *request) closeConnection(why string) {
	if r.envelope != nil {
		r.answered = true
		r.envelope.closeConnection(why)
		return
	}
	if !r.finish() {
		return
	}
	r.b.h.Logf(engine.Debug, "closing connection of %s: %s", r.conn.peer, why)
	r.conn.close()
}

// dropped reports whether the request needs no response any more, because its connection has ended. Its
// handler must then stop.
func (r *request) dropped() bool {
	if r.answered {
		r.b.handling.remove(r)
	}
	return r.answered
}

// finish marks the request as answered. It returns false if the connection has
// ended.
func (r *request) finish() bool {
	r.b.handling.remove(r)
	return r.detach()
}

// detach separates the request from its connection. It returns false if the connection has ended.
func (r *request) detach() bool {
	if r.answered {
		must.Fail("request %d of key %d answered twice", r.hdr.CorrelationID, r.hdr.Key)
	}
	r.answered = true
	if r.b.h.Observed() {
		r.emitWait()
	}
	if !r.pipelined || r.conn.current == r {
		r.conn.current = nil
	}
	r.b.idle.use(r.conn)
	r.unpin(0)
	return !r.conn.closed
}

// abandon ends a request whose connection has ended.
func (r *request) abandon() {
	if !r.answered {
		r.detach()
	}
}

func (r *request) pin() { r.pins++ }

// unpin removes n pins. After the response and the last pin it releases the
// frame.
func (r *request) unpin(n int) {
	r.pins -= n
	if r.pins < 0 {
		must.Fail("request %d of key %d has %d pins", r.hdr.CorrelationID, r.hdr.Key, r.pins)
	}
	if r.answered && r.pins == 0 && r.frame != nil {
		r.b.h.Release(r.frame)
		r.frame = nil
	}
}
