package world

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"syscall"
	"time"

	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// peer has the events of a connection that HTTP does not need.
type peer struct{}

func (peer) Opened() {}

// Drained implements supervisor.Peer.
func (peer) Drained() {}

// handler answers a request of a machine, now or later.
type handler func(from string, q *http.Request, body []byte, reply func(http.Handler))

// ServerConn is a connection to a server of Trial. It needs no goroutine, so it works in virtual time.
type ServerConn struct {
	peer
	Conn      supervisor.Conn
	from      string
	Handle    handler
	in        []byte
	busy      bool // with a request
	eof       bool
	continued bool // it has answered "Expect: 100-continue"
}

// Serve adds a node with a server. refuse may be nil.
func (w *World) Serve(name string, port uint16, handle handler, refuse func(class, status string) (end func())) error {
	n, err := w.Programs.AddNode(name)
	if err == nil {
		n.OnRefuse = refuse
		n.Listen(port, func(c supervisor.Conn, from netip.AddrPort) supervisor.Peer {
			return &ServerConn{Conn: c, from: w.Programs.Host(from.Addr()), Handle: handle}
		})
	}
	return err
}

// Data implements supervisor.Peer.
func (c *ServerConn) Data(b []byte) {
	c.in = append(c.in, b...)
	c.next()
}

// EOF implements supervisor.Peer.
func (c *ServerConn) EOF() {
	c.eof = true
	c.next()
}

// Ended implements supervisor.Peer.
func (c *ServerConn) Ended(syscall.Errno) {}

// next handles the next request, if it is complete.
func (c *ServerConn) next() {
	if c.busy {
		return
	}
	rest := bytes.NewReader(c.in)
	in := bufio.NewReader(rest)
	q, err := http.ReadRequest(in)
	var body []byte
	if err == nil {
		body, err = io.ReadAll(q.Body)
	}
	switch {
	case err == nil:
		c.in, c.busy, c.continued = c.in[len(c.in)-rest.Len()-in.Buffered():], true, false
		c.Handle(c.from, q, body, func(h http.Handler) { c.reply(h, q, body) })
	case c.eof || q == nil && bytes.Contains(c.in, []byte("\r\n\r\n")) || len(c.in) > 0 && c.in[0] < 'A':
		c.Conn.Close(false) // the last two cases are no HTTP
	case q != nil && q.Header.Get("Expect") != "" && !c.continued:
		c.continued = true
		c.Conn.Write([]byte("HTTP/1.1 100 Continue\r\n\r\n"))
	}
}

func (c *ServerConn) reply(h http.Handler, q *http.Request, body []byte) {
	w := httptest.NewRecorder()
	q.Body = io.NopCloser(bytes.NewReader(body))
	h.ServeHTTP(w, q)
	resp := w.Result()
	resp.ContentLength, resp.Close, resp.Request = int64(w.Body.Len()), q.Close, q
	var out bytes.Buffer
	_ = resp.Write(&out) // a buffer does not fail
	c.Conn.Write(out.Bytes())
	if q.Close {
		c.Conn.Close(false)
		return
	}
	c.busy = false
	c.next()
}

// RequestTimeout is how long the load waits for a response.
const RequestTimeout = 30 * time.Second

var errNoResponse = errors.New("no response")

// Response is what a request of the load has got.
type Response struct {
	Status  int
	Header  http.Header
	Cookies []*http.Cookie
	Body    string
}

func readResponse(resp *http.Response) (Response, error) {
	body, err := io.ReadAll(resp.Body)
	return Response{resp.StatusCode, resp.Header, resp.Cookies(), string(body)}, err
}

// ClientConn is a connection for one request of the load.
type ClientConn struct {
	peer
	Conn supervisor.Conn
	in   []byte
	Done func(resp Response, err error) // nil after its call
}

// Request sends a request to a machine. template is its line with the placeholders. done gets the response.
func (w *World) Request(to *linux.Machine, template, line string, x spec.Template, done func(resp Response, err error)) {
	sent := w.Now()
	c := &ClientConn{Done: func(resp Response, err error) {
		w.NoteResult(Route{to.Name(), template}, sent, resultOf(resp.Status, err), fmt.Sprint(cmp.Or(err, fmt.Errorf("status %d", resp.Status))))
		done(resp, err)
	}}
	if to.Withdrawn() { // as by a Service of Kubernetes without endpoints
		w.At(w.Now(), func() { done(Response{}, syscall.ECONNREFUSED) })
		return
	}
	addr := fmt.Sprint(to.Name(), ":", to.Service.Port)
	headers := http.Header{"Content-Type": {"application/json"}, "Connection": {"close"}, "Host": {fmt.Sprint("localhost:", to.Service.Port)},
		"Content-Length": {fmt.Sprint(len(x.Value.Text))}}
	for _, h := range x.Headers {
		headers.Del(h.Name)
	}
	for _, h := range x.Headers {
		headers.Add(h.Name, h.Value.Text)
	}
	var out strings.Builder
	fmt.Fprintf(&out, "%s HTTP/1.1\r\nHost: %s\r\n", line, headers.Get("Host"))
	headers.Del("Host")
	_ = headers.Write(&out)
	c.Conn = w.client.Forward(addr, c)
	c.Conn.Write([]byte(out.String() + "\r\n" + x.Value.Text))
	w.At(w.Now()+RequestTimeout, func() { c.finish(Response{}, errNoResponse) })
}

func (c *ClientConn) finish(resp Response, err error) {
	if done := c.Done; done != nil {
		c.Done = nil
		c.Conn.Close(false)
		done(resp, err)
	}
}

// Data implements supervisor.Peer. The connection stays until the response is complete, so that the server gets no error.
func (c *ClientConn) Data(b []byte) {
	c.in = append(c.in, b...)
	if resp, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(c.in)), nil); err == nil && (resp.ContentLength >= 0 || resp.TransferEncoding != nil) {
		whole, err := readResponse(resp)
		if err == nil {
			c.finish(whole, nil)
		}
	}
}

// EOF implements supervisor.Peer.
func (c *ClientConn) EOF() { c.Ended(0) }

// Ended implements supervisor.Peer. A client that has the status knows the result.
func (c *ClientConn) Ended(no syscall.Errno) {
	resp, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(c.in)), nil)
	switch {
	case err == nil:
		partial, _ := readResponse(resp)
		c.finish(partial, nil)
	case no != 0:
		c.finish(Response{}, no)
	default:
		c.finish(Response{}, errors.New("the connection was closed without a response"))
	}
}

// Decoded returns a record with JSON in place of the formats of the registry and of its topic.
func (w *World) Decoded(x promise.Record) promise.Record {
	x = w.Spec.DecodePlain(x)
	if w.registry != nil {
		x.Key, x.Value = w.registry.Decode(x.Key), w.registry.Decode(x.Value)
	}
	return x
}

// AddRegistry adds the schema registry, if the spec has one. Records are decoded with it in any case.
func (w *World) AddRegistry() error {
	w.registry, _ = w.Spec.NewRegistry(func(*spec.Format, int) {}) // Complete has checked it
	if !w.Spec.Registry {
		return nil
	}
	err := w.Serve(spec.RegistryNode, spec.RegistryPort, func(_ string, _ *http.Request, _ []byte, reply func(http.Handler)) { reply(w.registry) }, nil)
	w.Programs.Publish(spec.RegistryPort, spec.RegistryNode)
	return err
}
