// Package exchange tells from the traffic of a client whether its writes were accepted. The exit status of a smoke test does not
// tell that: curl succeeds after a status of 503, and an assertion fails after a service has accepted an order and lost it.
//
// Not here: how the client runs, and Kafka's protocol (try/internal/runner, checks/wiretap).
package exchange

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"slices"
	"time"
)

// Conn records a TCP connection of a client.
type Conn struct {
	out, in        []byte
	marks, replies []mark // of out and of in
	broken         bool
	tooLong        bool
}

// mark says when the bytes up to an offset were sent or received.
type mark struct {
	end int
	at  time.Duration
}

// mostBytes limits what is kept of a connection. A longer one counts as one of another protocol.
const mostBytes = 16 << 20

// Sent adds bytes of the client.
func (c *Conn) Sent(at time.Duration, b []byte) {
	c.keep(&c.out, b)
	if !c.tooLong || c.marks == nil {
		c.marks = append(c.marks, mark{len(c.out), at})
	}
}

// Received adds bytes of the server.
func (c *Conn) Received(at time.Duration, b []byte) {
	c.keep(&c.in, b)
	if !c.tooLong {
		c.replies = append(c.replies, mark{len(c.in), at})
	}
}

// Failed notes that the connection was refused or reset.
func (c *Conn) Failed() { c.broken = true }

func (c *Conn) keep(to *[]byte, b []byte) {
	c.tooLong = c.tooLong || len(c.out)+len(c.in)+len(b) > mostBytes
	if !c.tooLong {
		*to = append(*to, b...)
	}
}

// Request is an HTTP request with the status of its response, which is 0 without one.
type Request struct {
	Method, Target, Body string
	At, Answered         time.Duration
	Status               int
}

// Reads reports whether the method of the request says that it changes nothing.
func (q Request) Reads() bool {
	return slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodOptions}, q.Method)
}

// Accepted reports whether the status is a success or a redirection.
func (q Request) Accepted() bool { return q.Status >= 200 && q.Status < 400 }

// requests returns those of the connection, and whether it has nothing but HTTP/1.
func (c *Conn) requests() (list []Request, plain bool) {
	rest := bytes.NewReader(c.out)
	out, in := bufio.NewReader(rest), bufio.NewReader(bytes.NewReader(c.in))
	for marks := c.marks; rest.Len()+out.Buffered() > 0; {
		for marks[0].end <= len(c.out)-rest.Len()-out.Buffered() {
			marks = marks[1:]
		}
		q, err := http.ReadRequest(out)
		if err != nil || q.ProtoMajor != 1 {
			return list, false
		}
		body, _ := io.ReadAll(q.Body) // the status tells whether it has arrived
		status := readStatus(in, q)
		if status == http.StatusSwitchingProtocols {
			return list, false
		}
		x := Request{Method: q.Method, Target: q.RequestURI, Body: string(body), At: marks[0].at, Status: status}
		if i := slices.IndexFunc(c.replies, func(m mark) bool { return m.at > x.At }); i >= 0 && status != 0 {
			x.Answered = c.replies[i].at
		}
		list = append(list, x)
	}
	return list, !c.tooLong
}

func readStatus(in *bufio.Reader, q *http.Request) int {
	for {
		resp, err := http.ReadResponse(in, q)
		if err != nil {
			return 0
		}
		_, _ = io.Copy(io.Discard, resp.Body) // a client that has the status knows the result
		if resp.StatusCode >= 200 || resp.StatusCode == http.StatusSwitchingProtocols {
			return resp.StatusCode
		}
	}
}
