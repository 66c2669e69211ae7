package host

import (
	"errors"
	"net"
	"time"

	"trial/engine"
)

// listener is an address that is bound at the start. It accepts connections after the program has
// called Listen.
type listener struct {
	addr   string
	bound  socket       // nil after Listen
	net    net.Listener // nil until Listen
	closed chan struct{}
}

// socket is a bound address. Exactly one of its methods is called.
type socket interface {
	listen() (net.Listener, error)
	close()
}

// ready is a socket that already listens.
type ready struct{ l net.Listener }

func (r ready) listen() (net.Listener, error) { return r.l, nil }
func (r ready) close()                        { r.l.Close() }

func bind(l Listener) (*listener, error) {
	if l.Bound != nil {
		return &listener{addr: l.Bound.Addr().String(), bound: ready{l.Bound}, closed: make(chan struct{})}, nil
	}
	s, addr, err := bindAddr(l.Addr)
	if err != nil {
		return nil, err
	}
	return &listener{addr: addr, bound: s, closed: make(chan struct{})}, nil
}

func (m *engineHost) Listen(id engine.ListenerID) {
	if id < 0 || int(id) >= len(m.listeners) {
		m.Logf(engine.Error, "there is no listener %d", id)
		return
	}
	l := m.listeners[id]
	if l.bound == nil || m.exited {
		return
	}
	ln, err := l.bound.listen()
	l.bound = nil
	if err != nil {
		m.local = append(m.local, event{kind: evCrash, err: err})
		return
	}
	l.net = ln
	m.edgeTasks.Add(1)
	go m.accept(l, id)
}

// acceptPause is the pause after an error of accept, such as too many open files.
const acceptPause = 50 * time.Millisecond

// accept accepts connections in a separate goroutine.
func (m *engineHost) accept(l *listener, id engine.ListenerID) {
	defer m.edgeTasks.Done()
	if hold := m.spec.Listeners[id].Hold; hold != nil {
		select {
		case <-hold:
		case <-l.closed:
			return
		}
	}
	warned := false
	for {
		nc, err := l.net.Accept()
		if err == nil && m.tooMany(l, warned) {
			nc.Close()
			warned = true
			continue
		}
		if err == nil {
			warned = false
			if t := m.spec.Listeners[id].TLS; t != nil {
				m.startHandshake(t, l, id, nc)
			} else {
				m.postAccepted(id, nc)
			}
			continue
		}
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if !warned {
			warned = true
			m.log.Warn("cannot accept a connection; if too many files are open, raise the limit with ulimit -n", "node", m.spec.ID, "listener", l.addr, "error", err)
		}
		select {
		case <-l.closed:
			return
		case <-time.After(acceptPause):
		}
	}
}

func (m *engineHost) postAccepted(id engine.ListenerID, nc net.Conn) {
	if !m.in.post(event{kind: evAccepted, x: nc, n: int(id)}) {
		nc.Close()
	}
}

func (m *engineHost) closeListeners() {
	m.shakes.cancel()
	for _, l := range m.listeners {
		close(l.closed)
		if l.bound != nil {
			l.bound.close()
		}
		if l.net != nil {
			l.net.Close()
		}
	}
}
