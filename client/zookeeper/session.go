// Package zookeeper (internal) is a client of Apache ZooKeeper, as a state machine, with a random workload and a final read.
//
// # Invariants
//
//   - a session has one request in flight, and never sends a request twice
//   - each request is in the history before it is sent
//   - a session tells each server the latest zxid that it has seen, as ZooKeeper's own client does
//
// Not here: pings, so an idle session expires and is replaced; the rules (checks/znodes).
package zookeeper

import (
	"trial/checks/znodes"
	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// DefaultTimeout is the timeout of a session, unless a plan has another one.
const DefaultTimeout = 4 * clock.Second

// The range of the pause before the next connection.
const shortestBackoffMs, longestBackoffMs = 100, 600

// Server is a server of an ensemble.
type Server struct {
	ID   int32
	Addr string
}

// Ensemble is what all clients of one run share.
type Ensemble struct {
	Servers []Server
	History znodes.History

	sessions, values int // counters that make both unique
}

// session is a client's current session. It moves to the next server after a failure, and becomes a new one when it has expired.
type session struct {
	h       engine.Host
	e       *Ensemble
	servers []Server
	at      int // index in servers
	timeout clock.Duration

	identity
	number    int           // in the history
	conn      engine.ConnID // 0 without a connection
	connected bool          // the server has accepted the session
	deadline  engine.Timer
	backoff   engine.Timer

	wanted  znodes.Request
	done    func(*znodes.Op) // nil while it is idle
	op      *znodes.Op       // in flight
	xid, in int32            // the id and the operation of the latest request
}

func newSession(h engine.Host, e *Ensemble, servers []Server, timeout clock.Duration) *session {
	s := &session{h: h, e: e, servers: servers, timeout: timeout, at: int(h.Node()) % len(servers)}
	s.deadline = engine.Timer{Class: timers.RequestTimeout, Fire: s.disconnect}
	s.backoff = engine.Timer{Class: timers.ReconnectBackoff, Fire: s.advance}
	return s
}

// do sends a request as soon as a server has accepted the session. done gets the operation, whose outcome may be unknown.
func (s *session) do(r znodes.Request, done func(*znodes.Op)) {
	s.wanted, s.done = r, done
	s.advance()
}

func (s *session) advance() {
	switch {
	case s.done == nil || s.backoff.Armed():
	case s.connected:
		s.begin(s.wanted)
		s.request(firstOps[s.wanted.Kind])
	default:
		s.conn = s.h.Dial(s.servers[s.at].Addr, s)
		s.await()
	}
}

func (s *session) begin(r znodes.Request) {
	s.op = s.e.History.Begin(s.h.Now(), s.servers[s.at].ID, s.number, r)
}

// await gives the server as long as ZooKeeper's own client does.
func (s *session) await() { s.h.SetTimer(&s.deadline, s.h.Now().Add(s.timeout*2/3)) }

func (s *session) request(op int32) {
	s.xid, s.in = s.xid+1, op
	s.send(appendRequest(nil, s.xid, op, s.wanted))
}

func (s *session) send(frame []byte) {
	b := s.h.Buf(len(frame))
	b.B = append(b.B, frame...)
	s.h.Send(s.conn, b)
	s.await()
}

// Opened implements engine.ConnHandler.
func (s *session) Opened(engine.ConnID) {
	if s.id == 0 {
		s.begin(znodes.Request{Kind: znodes.Connect})
	}
	s.send(appendConnect(nil, s.identity, s.timeout))
}

// Frame implements engine.ConnHandler.
func (s *session) Frame(_ engine.ConnID, b *engine.Buf) {
	defer s.h.Release(b)
	if !s.connected {
		s.onConnect(b.B)
		return
	}
	switch got := readResponse(b.B, s.xid, s.in); {
	case s.op == nil || got.Outcome == znodes.Unknown:
		s.disconnect()
	case s.in == opSync:
		s.request(opGetData)
	default:
		s.lastZxid = max(s.lastZxid, got.Zxid)
		s.e.History.End(s.h.Now(), s.op, got)
		s.finish()
	}
}

func (s *session) onConnect(frame []byte) {
	granted, ok := readConnect(frame)
	if !ok {
		s.identity = identity{}
		s.disconnect()
		return
	}
	if s.id == 0 {
		s.e.sessions++
		s.identity, s.number, s.op.Session = granted, s.e.sessions, s.e.sessions
		s.e.History.End(s.h.Now(), s.op, znodes.Response{Outcome: znodes.OK})
	}
	s.connected = true
	s.advance()
}

// Closed implements engine.ConnHandler.
func (s *session) Closed(engine.ConnID, error) { s.disconnect() }

func (s *session) disconnect() {
	s.h.Close(s.conn)
	s.conn, s.connected, s.at = 0, false, (s.at+1)%len(s.servers)
	pause := s.h.Stream("zookeeper/backoff").Between(shortestBackoffMs, longestBackoffMs)
	s.h.SetTimer(&s.backoff, s.h.Now().Add(clock.Ms(pause)))
	s.finish()
}

// finish ends the wait for a response, and the caller's operation if it was sent.
func (s *session) finish() {
	s.h.StopTimer(&s.deadline)
	op, done := s.op, s.done
	s.op = nil
	if op != nil && op.Kind != znodes.Connect {
		s.done = nil
		s.h.Logf(engine.Debug, "%v", op)
		done(op)
	}
}
