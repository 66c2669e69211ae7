package linux

import (
	"errors"
	"fmt"
	"net/netip"
	"syscall"
	"time"

	"trial/sim/linux/supervisor"
)

// ActionKind is the name of a handler in Kubernetes.
type ActionKind string

// The kinds of actions.
const (
	ExecAction  ActionKind = "exec"
	HTTPAction  ActionKind = "httpGet"
	TCPAction   ActionKind = "tcpSocket"
	GRPCAction  ActionKind = "grpc"
	SleepAction ActionKind = "sleep"
)

// Action is what a probe or a hook does.
type Action struct {
	Kind    ActionKind
	Command []string // see Service.Arguments
	Port    int
	Path    string // of a request, or the name of a gRPC service
	Headers map[string][]string
	Sleep   time.Duration
}

// HTTPCodec is an httpcodec.Codec. It is an interface so that Go tests, which have no probes, need not compile net/http.
type HTTPCodec interface {
	Get(host, path string, headers map[string][]string) (request []byte, parse ResponseParser, err error)
	CheckHealth(host, service string) (request []byte, parse ResponseParser)
	StatusText(code int) string
}

// ResponseParser reads all that a server has sent so far. Once done, the action ends with err, or repeats at the path redirect.
type ResponseParser = func(in []byte, closed bool) (done bool, redirect string, err error)

// act calls done with the result of an action, unless the program ends before it.
func (m *Machine) act(a *Action, timeout time.Duration, done func(error)) {
	finished, cancel := false, func() {}
	finish := func(err error) {
		if !finished && m.Running() {
			finished = true
			cancel()
			done(err)
		}
	}
	m.whileRunning(timeout, func() { finish(fmt.Errorf("no result within %v", timeout)) })
	switch {
	case a.Kind == SleepAction:
		m.whileRunning(a.Sleep, func() { finish(nil) })
	case a.Kind != ExecAction:
		c := &caller{m: m, action: a, finish: finish}
		cancel = c.close
		c.call(a.Path)
	case !m.paused:
		x := m.exec(m.Service.Arguments(m, a.Command), func(_ []string, err error) { finish(err) })
		cancel = func() {
			if !x.finished {
				x.signal(syscall.SIGKILL)
			}
		}
	}
}

// kubelet is the address from which actions reach an image.
var kubelet = netip.AddrFrom4([4]byte{10, 0, 255, 4})

// mostRedirects is the number of redirects that the kubelet follows.
const mostRedirects = 10

// caller makes the connections of one action. The kubelet runs on the node of its pod, so they do not cross the simulated network.
type caller struct {
	m         *Machine
	action    *Action
	finish    func(error)
	conn      *localConn // nil if there is none
	redirects int
}

func (c *caller) call(path string) {
	m, a := c.m, c.action
	from := kubelet
	if m.Release().Root == nil { // as for the load, a program of the host may listen only at loopback
		from = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	m.w.calls++
	conn := m.connectLocally(a.Port, netip.AddrPortFrom(from, uint16(firstPort-1-m.w.calls%5000)))
	if conn == nil {
		c.finish(fmt.Errorf("port %d refuses the connection", a.Port))
		return
	}
	c.conn = conn
	host := fmt.Sprint(m.w.ip(m.name), ":", a.Port)
	var request []byte
	var parse ResponseParser
	var err error
	switch a.Kind {
	case HTTPAction:
		request, parse, err = m.Service.HTTP.Get(host, path, a.Headers)
	case GRPCAction:
		request, parse = m.Service.HTTP.CheckHealth(host, path)
	}
	if parse == nil { // for TCPAction the connection is the result
		c.finish(err)
		return
	}
	conn.changed = func() { c.read(parse) }
	conn.peer.Data(request)
}

func (c *caller) close() {
	if conn := c.conn; conn != nil {
		c.conn, conn.changed = nil, nil
		if !conn.closed {
			conn.peer.Ended(0)
		}
	}
}

var errNoResponse = errors.New("the connection was closed without a response")

// read ends the action or follows a redirect, once the response is complete.
func (c *caller) read(parse ResponseParser) {
	done, redirect, err := parse(c.conn.in, c.conn.ended)
	switch {
	case !done && c.conn.ended:
		c.finish(errNoResponse)
	case !done:
	case redirect == "":
		c.finish(err)
	case c.redirects == mostRedirects:
		c.finish(fmt.Errorf("more than %d redirects", mostRedirects))
	default:
		c.redirects++
		c.close()
		c.call(redirect)
	}
}

// localConn is the caller's end of a connection to a program. It implements supervisor.Conn.
type localConn struct {
	m       *Machine
	peer    supervisor.Peer
	in      []byte
	ended   bool   // the program writes no more
	closed  bool   // the program has closed its socket
	changed func() // nil if the caller does not read
}

// connectLocally returns a connection to a port of the machine, or nil if that refuses it.
func (m *Machine) connectLocally(port int, from netip.AddrPort) *localConn {
	c := &localConn{m: m}
	if accept := m.ports.Listener(fmt.Sprint(m.name, ":", port)); accept != nil {
		c.peer = accept(c, from)
	}
	if c.peer == nil {
		return nil
	}
	return c
}

// Write implements supervisor.Conn.
func (c *localConn) Write(b []byte) {
	c.in = append(c.in, b...)
	c.notify()
}

func (c *localConn) notify() {
	c.m.later(func() {
		if c.changed != nil && c.m.Running() {
			c.changed()
		}
	})
}

// Unsent implements supervisor.Conn.
func (c *localConn) Unsent() int { return 0 }

// SetReading implements supervisor.Conn.
func (c *localConn) SetReading(bool) {}

// CloseWrite implements supervisor.Conn.
func (c *localConn) CloseWrite() {
	c.ended = true
	c.notify()
}

// Close implements supervisor.Conn.
func (c *localConn) Close(bool) {
	c.closed = true
	c.CloseWrite()
}
