package program

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"syscall"
	"time"

	"trial/internal/program/supervisor"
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
	Headers http.Header
	Sleep   time.Duration
}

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

// The kubelet follows mostRedirects, and reads longestBody of a response.
const mostRedirects, longestBody = 10, 10 << 10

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
	switch a.Kind {
	case HTTPAction:
		target := &url.URL{Scheme: "http", Host: host}
		target, err := target.Parse(cmp.Or(path, "/"))
		if err != nil {
			c.finish(err)
			return
		}
		conn.changed = func() { c.readHTTP(target) }
		conn.peer.Data(httpRequest(target, a.Headers))
	case GRPCAction:
		conn.changed = c.readGRPC
		conn.peer.Data(grpcRequest(host, path))
	default:
		c.finish(nil)
	}
}

func (c *caller) close() {
	if conn := c.conn; conn != nil {
		c.conn, conn.changed = nil, nil
		if !conn.closed {
			conn.peer.Ended(0)
		}
	}
}

func httpRequest(target *url.URL, own http.Header) []byte {
	q := http.Request{Method: http.MethodGet, URL: target, Host: own.Get("Host"), Close: true, Header: http.Header{"User-Agent": {"kube-probe/1.34"}, "Accept": {"*/*"}}}
	maps.Copy(q.Header, own)
	var b bytes.Buffer
	_ = q.Write(&b) // a buffer does not fail
	return b.Bytes()
}

var errNoResponse = errors.New("the connection was closed without a response")

// readHTTP ends the action when the response is complete. A status from 200 to 399 is a success.
func (c *caller) readHTTP(target *url.URL) {
	resp, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(c.conn.in)), nil)
	if err != nil {
		if c.conn.ended {
			c.finish(errNoResponse)
		}
		return
	}
	body, err := io.ReadAll(resp.Body)
	whole := err == nil && (resp.ContentLength >= 0 || resp.TransferEncoding != nil)
	if !whole && !c.conn.ended && len(body) < longestBody {
		return
	}
	next, err := target.Parse(resp.Header.Get("Location"))
	moved := resp.StatusCode/100 == 3 && resp.Header.Get("Location") != "" && err == nil && next.Scheme == target.Scheme && next.Host == target.Host
	switch {
	case moved && c.redirects == mostRedirects:
		c.finish(fmt.Errorf("more than %d redirects", mostRedirects))
	case moved:
		c.redirects++
		c.close()
		c.call(next.RequestURI())
	case resp.StatusCode < http.StatusOK || resp.StatusCode >= http.StatusBadRequest:
		c.finish(fmt.Errorf("status %d", resp.StatusCode))
	default:
		c.finish(nil)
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
