package host

import (
	"errors"
	"fmt"
	"net"

	"trial/engine"
	"trial/net/tcpnet"
)

// conn is the state of one connection in the event loop.
type conn struct {
	m       *engineHost
	id      engine.ConnID
	handler engine.ConnHandler
	tcp     *tcpnet.Conn

	client     *encrypted // nil: not encrypted, or not accepted
	addr       string     // of an opened connection
	accepted   bool
	window     int           // of an accepted connection
	unanswered int           // frames that the program has got and not responded to
	held       []*engine.Buf // frames above the request window, in order
	ready      bool          // an evReady event is queued

	ended    error // the peer has closed; reported when held is empty
	finished bool  // no event follows
	closing  bool  // closed by the program before it was established
	dirty    bool  // in engineHost.dirty
}

// Frames implements tcpnet.Sink, on the reader's goroutine.
func (c *conn) Frames(frames []*engine.Buf) { c.m.in.postFrames(c, frames) }

// Ended implements tcpnet.Sink, on a goroutine of the connection.
func (c *conn) Ended(err error) { c.m.in.post(event{kind: evEnded, conn: c, err: err}) }

func (m *engineHost) newConn(h engine.ConnHandler, window int) *conn {
	m.lastID++
	c := &conn{m: m, id: m.lastID, handler: h, accepted: window > 0, window: window}
	c.tcp = m.edge.NewConn(c, window)
	m.conns[c.id] = c
	return c
}

// conn returns an open connection, and nil after Exit.
func (m *engineHost) conn(id engine.ConnID) *conn {
	if m.exited {
		return nil
	}
	return m.conns[id]
}

func (m *engineHost) Dial(addr string, h engine.ConnHandler) engine.ConnID {
	if m.spec.Encrypt != nil {
		return m.dial(addr, m.handshakeWith(addr, m.spec.Encrypt), h)
	}
	return m.dial(addr, nil, h)
}

func (m *engineHost) dial(addr string, prepare tcpnet.Prepare, h engine.ConnHandler) engine.ConnID {
	c := m.newConn(h, 0)
	if c.addr = addr; m.exited {
		return c.id
	}
	if m.cut.has(addr) {
		m.local = append(m.local, event{kind: evDialed, conn: c, err: engine.ErrReset})
		return c.id
	}
	m.edge.Dial(addr, prepare, func(nc net.Conn, err error) {
		e := event{kind: evDialed, conn: c, err: err}
		if err == nil {
			e.x = nc
		}
		if !m.in.post(e) && err == nil {
			nc.Close()
		}
	})
	return c.id
}

func (m *engineHost) onDialed(c *conn, nc net.Conn, err error) {
	switch {
	case c.finished && nc != nil && c.closing:
		c.tcp.Attach(nc)
		c.tcp.Flush()
		c.tcp.Close()
	case c.finished && nc != nil:
		nc.Close()
	case c.finished:
		c.tcp.Abort()
	case err != nil:
		m.deliverClosed(c, err)
	default:
		c.tcp.Attach(nc)
		m.touch(c)
		c.handler.Opened(c.id)
	}
}

func (m *engineHost) onAccepted(nc net.Conn, l engine.ListenerID) {
	c := m.newConn(nil, 1)
	c.client, _ = nc.(*encrypted)
	c.handler = m.program.Accept(c.id, l, nc.RemoteAddr().String())
	switch {
	case c.handler == nil:
		m.forget(c)
		nc.Close()
	case c.finished: // the program has closed it already
		c.tcp.Attach(nc)
		c.tcp.Flush()
		c.tcp.Close()
	default:
		c.tcp.Attach(nc)
		m.touch(c)
	}
}

// touch marks c for the next flush.
func (m *engineHost) touch(c *conn) {
	if !c.dirty {
		c.dirty = true
		m.dirty = append(m.dirty, c)
	}
}

func (m *engineHost) onFrame(c *conn, b *engine.Buf) {
	m.counts.framesIn++
	switch {
	case c.finished:
		m.drop(b)
	case c.accepted && (c.unanswered >= c.window || len(c.held) > 0):
		c.held = append(c.held, b)
	default:
		m.deliver(c, b)
	}
}

func (m *engineHost) deliver(c *conn, b *engine.Buf) {
	if c.accepted {
		c.unanswered++
		c.tcp.Taken(len(b.B))
	}
	m.frames[b] = len(b.B)
	c.handler.Frame(c.id, b)
}

// drop releases a frame that the program did not get.
func (m *engineHost) drop(b *engine.Buf) {
	m.edge.Budget.Released(len(b.B))
	m.edge.Pool.Put(b)
}

// onReady delivers the next waiting frame.
func (m *engineHost) onReady(c *conn) {
	c.ready = false
	if c.finished {
		return
	}
	if len(c.held) > 0 && c.unanswered < c.window {
		b := c.held[0]
		c.held[0] = nil
		if c.held = c.held[1:]; len(c.held) == 0 {
			c.held = nil
		}
		m.deliver(c, b)
	}
	m.advance(c)
}

// advance schedules the next waiting frame, or the end of the connection, if the request window
// allows it.
func (m *engineHost) advance(c *conn) {
	switch {
	case c.finished || c.ready:
	case len(c.held) > 0 && c.unanswered < c.window:
		c.ready = true
		m.local = append(m.local, event{kind: evReady, conn: c})
	case len(c.held) == 0 && c.ended != nil:
		m.local = append(m.local, event{kind: evEnded, conn: c, err: c.ended})
		c.ended = nil
	}
}

func (m *engineHost) onEnded(c *conn, err error) {
	switch {
	case c.finished:
	case errors.Is(err, engine.ErrClosed) && len(c.held) > 0:
		c.ended = err
	default:
		m.deliverClosed(c, err)
	}
}

// deliverClosed delivers the last event of c.
func (m *engineHost) deliverClosed(c *conn, err error) {
	m.forget(c)
	c.tcp.Abort()
	c.handler.Closed(c.id, err)
}

// forget removes c from the connections of the program.
func (m *engineHost) forget(c *conn) {
	c.finished = true
	delete(m.conns, c.id)
	for _, b := range c.held {
		m.drop(b)
	}
	c.held = nil
}

// answered frees one place in the request window.
func (m *engineHost) answered(c *conn) {
	if c.accepted && c.unanswered > 0 {
		c.unanswered--
		c.tcp.Answered()
		m.advance(c)
	}
}

func (m *engineHost) Send(id engine.ConnID, b *engine.Buf) {
	m.disown(b)
	c := m.conn(id)
	if c == nil {
		m.edge.Pool.Put(b)
		return
	}
	m.counts.framesOut++
	c.tcp.Queue(b)
	m.touch(c)
	m.answered(c)
}

func (m *engineHost) SendParts(id engine.ConnID, parts []engine.Part) {
	c := m.conn(id)
	out, bad := m.parts[:0], false
	for _, p := range parts {
		if p.Buf != nil {
			m.disown(p.Buf)
			if c == nil {
				m.edge.Pool.Put(p.Buf)
				continue
			}
			out = append(out, tcpnet.Part{Buf: p.Buf})
			continue
		}
		if c == nil || p.Len == 0 {
			continue
		}
		pin := m.disk.Pin(p.File)
		if pin == nil {
			bad = true
			continue
		}
		out = append(out, tcpnet.Part{File: pin, Pos: p.Pos, Len: p.Len})
		bad = bad || p.Pos < 0 || p.Len < 0
	}
	if c != nil {
		m.sendParts(c, out, bad)
	}
	clear(out)
	m.parts = out[:0]
}

func (m *engineHost) sendParts(c *conn, parts []tcpnet.Part, bad bool) {
	if bad {
		c.tcp.Drop(parts)
		c.tcp.Break(fmt.Errorf("%w (a region of an unknown file, or out of range)", engine.ErrReset))
		return
	}
	m.counts.framesOut++
	c.tcp.QueueParts(parts)
	m.touch(c)
	m.answered(c)
}

func (m *engineHost) Queued(id engine.ConnID) int64 {
	if c := m.conn(id); c != nil {
		return c.tcp.Queued()
	}
	return 0
}

func (m *engineHost) Unmute(id engine.ConnID) {
	if c := m.conn(id); c != nil {
		m.answered(c)
	}
}

func (m *engineHost) SetWindow(id engine.ConnID, n int) {
	if c := m.conn(id); c != nil && c.accepted {
		c.window = max(1, n)
		c.tcp.SetWindow(c.window)
		m.advance(c)
	}
}

func (m *engineHost) Close(id engine.ConnID) {
	c := m.conn(id)
	if c == nil {
		return
	}
	m.forget(c)
	c.closing = true
	c.tcp.Flush()
	c.tcp.Close()
}
