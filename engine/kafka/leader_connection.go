package kafka

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/peer"
	"trial/engine/timers"
	"trial/internal/kafka/wire"
)

// leaderConnection is the connection to the client listener of one leader, for fetches. The
// first request opens it, and the first request after a failure opens it again.
// One request is in flight. The rare offset queries have a connection of their
// own, so that they need not wait for a fetch that waits for data.
type leaderConnection struct {
	b       *Broker
	node    int32
	queries *peer.Conn // nil before the first

	conn          engine.ConnID
	host          string // conn leads to host:port
	port          int32
	correlation   int32
	clientID      string
	call          leaderCall
	resp          kmsg.FetchResponse // valid until the next request
	frame         *engine.Buf        // of resp
	release       func()             // releaseFrame, allocated once
	timeout       engine.Timer
	socketTimeout clock.Duration // replica.socket.timeout.ms
}

// leaderCall is the request in flight.
type leaderCall struct {
	req  *kmsg.FetchRequest
	done func(resp *kmsg.FetchResponse, release func(), err error)
}

var _ engine.ConnHandler = (*leaderConnection)(nil)

func newLeaderConnection(b *Broker, node int32) *leaderConnection {
	l := &leaderConnection{b: b, node: node, clientID: fmt.Sprintf("broker-%d-fetcher-0", b.cfg.NodeID)}
	l.release, l.socketTimeout = l.releaseFrame, b.settings.ms("replica.socket.timeout.ms")
	l.timeout.Class, l.timeout.Fire, l.timeout.Parks = timers.RequestTimeout, func() { l.fail(engine.ErrTimeout) }, true
	return l
}

// Fetch implements replica.Transport. Done is called exactly once, in a later
// event, unless the link is closed before.
func (l *leaderConnection) Fetch(req *kmsg.FetchRequest, done func(resp *kmsg.FetchResponse, release func(), err error)) {
	l.call = leaderCall{req, done}
	host, port, ok := l.b.peerEndpoint(l.node)
	if !ok { // not registered: the request fails like one without a response
		l.b.h.SetTimer(&l.timeout, l.b.h.Now())
		return
	}
	if l.conn != 0 && (host != l.host || port != l.port) {
		l.drop()
	}
	if l.conn == 0 {
		l.host, l.port = host, port
		l.conn = l.b.h.Dial(joinAddr(host, port), l)
	}
	l.correlation++
	buf := l.b.h.Buf(replySizeHint)
	buf.B = wire.AppendRequest(buf.B, req, l.correlation, &l.clientID)
	l.b.h.Send(l.conn, buf)
	l.b.h.SetTimer(&l.timeout, l.b.h.Now().Add(l.limit(req)))
}

// ListOffsets implements replica.Transport.
func (l *leaderConnection) ListOffsets(req *kmsg.ListOffsetsRequest, done func(resp *kmsg.ListOffsetsResponse, err error)) {
	host, port, _ := l.b.peerEndpoint(l.node)
	addr := joinAddr(host, port)
	if l.queries == nil || l.queries.Addr() != addr {
		l.closeQueries()
		l.queries = peer.New(l.b.h, addr, l.clientID)
	}
	l.queries.Send(req, l.socketTimeout, func(resp kmsg.Response, err error) {
		r, _ := resp.(*kmsg.ListOffsetsResponse)
		done(r, err)
	})
}

func (l *leaderConnection) closeQueries() {
	if l.queries != nil {
		l.queries.Close()
		l.queries = nil
	}
}

// limit is the maximum time until the response: replica.socket.timeout.ms, but
// at least the maximum wait in the request.
func (l *leaderConnection) limit(req *kmsg.FetchRequest) clock.Duration {
	return max(l.socketTimeout, clock.Ms(int64(req.MaxWaitMillis)))
}

// Opened does nothing: frames that were sent before are transmitted
// automatically.
func (l *leaderConnection) Opened(engine.ConnID) {}

// Frame handles the response. Its records are slices of the buffer, so the
// caller of Fetch releases the buffer.
func (l *leaderConnection) Frame(c engine.ConnID, buf *engine.Buf) {
	if c != l.conn || l.call.done == nil {
		l.b.h.Release(buf)
		return
	}
	resp := &l.resp // the caller sends the next request after it has used this response
	resp.Version = l.call.req.Version
	id, err := wire.ParseResponse(buf.B, resp)
	if err == nil && id != l.correlation {
		err = fmt.Errorf("response with correlation id %d to request %d: %w", id, l.correlation, wire.ErrBody)
	}
	if err != nil {
		l.b.h.Release(buf)
		l.fail(err)
		return
	}
	l.b.metrics.ReplicationBytesIn += int64(len(buf.B))
	l.b.h.StopTimer(&l.timeout)
	done := l.call.done
	l.call = leaderCall{}
	l.frame = buf
	done(resp, l.release, nil)
}

func (l *leaderConnection) releaseFrame() {
	l.b.h.Release(l.frame)
	l.frame = nil
}

// Closed is called when the leader or the network has ended the connection.
func (l *leaderConnection) Closed(c engine.ConnID, err error) {
	if c == l.conn {
		l.conn = 0
		l.fail(err)
	}
}

// fail ends the connection and the request in flight.
func (l *leaderConnection) fail(err error) {
	l.drop()
	if done := l.call.done; done != nil {
		l.call = leaderCall{}
		done(nil, func() {}, err)
	}
}

func (l *leaderConnection) drop() {
	l.b.h.StopTimer(&l.timeout)
	if l.conn != 0 {
		l.b.h.Close(l.conn)
		l.conn = 0
	}
}

// close drops the connection. The callback of a request in flight is not
// called.
func (l *leaderConnection) close() {
	l.call = leaderCall{}
	l.drop()
	l.closeQueries()
}
