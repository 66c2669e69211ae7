// Package peer is a client connection to the listener of another node. Requests are
// sent in order, responses arrive in order, and each request has a deadline.
//
// # Invariants
//
//   - for every Send, done is called exactly once, in a later event, unless the owner closes
//     the connection first
//   - a missed deadline, a malformed response or one out of order ends the connection and fails
//     all its pending requests
//
// Not here: the choice of the node to connect to, retries.
package peer

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/timers"
	"trial/internal/kafka/wire"
)

// errTimeout is the error of a request without a response in time, and of all requests after
// it.
var errTimeout = errors.New("peer: request timed out")

// errGarbled is the error of a connection that received a malformed response.
var errGarbled = errors.New("peer: malformed response")

// Conn is a connection to one address. It connects when first needed, and again after each
// disconnect.
type Conn struct {
	// Traffic counts the frames of all its connections. The caller may read it.
	Traffic Traffic

	h        engine.Host
	addr     string
	clientID string

	id            engine.ConnID // 0: not connected
	correlationID int32
	waiting       []call // in the order of sending
	timer         engine.Timer
	fetched       *kmsg.FetchResponse // used again for each fetch; nil before the first
}

// Traffic counts frames and their bytes.
type Traffic struct{ Requests, Responses, BytesOut, BytesIn int64 }

type call struct {
	req           kmsg.Request
	correlationID int32
	deadline      clock.Instant
	done          func(kmsg.Response, error)
}

// New returns a connection that is opened with the first Send.
func New(h engine.Host, addr, clientID string) *Conn {
	c := &Conn{h: h, addr: addr, clientID: clientID}
	c.timer.Class, c.timer.Fire = timers.RequestTimeout, c.onDeadline
	return c
}

// Addr is the address of the other node.
func (c *Conn) Addr() string { return c.addr }

// Waiting is the number of pending requests.
func (c *Conn) Waiting() int { return len(c.waiting) }

// Send sends a request whose version is set. The byte slices of the response point into the
// received frame, which is released when done returns. A Fetch response is valid only until then, too.
func (c *Conn) Send(req kmsg.Request, timeout clock.Duration, done func(kmsg.Response, error)) {
	if c.id == 0 {
		c.id = c.h.Dial(c.addr, c)
	}
	c.correlationID++
	b := c.h.Buf(512)
	b.B = wire.AppendRequest(b.B, req, c.correlationID, &c.clientID)
	c.Traffic.Requests++
	c.Traffic.BytesOut += int64(len(b.B))
	w := call{req: req, correlationID: c.correlationID, deadline: c.h.Now().Add(timeout), done: done}
	c.waiting = append(c.waiting, w)
	c.arm()
	c.h.Send(c.id, b)
}

// Close ends the connection. It drops pending requests without calling done.
func (c *Conn) Close() {
	c.waiting = nil
	c.h.StopTimer(&c.timer)
	if c.id != 0 {
		c.h.Close(c.id)
		c.id = 0
	}
}

// arm sets the timer to the earliest deadline.
func (c *Conn) arm() {
	if len(c.waiting) == 0 {
		c.h.StopTimer(&c.timer)
		return
	}
	at := clock.Never
	for i := range c.waiting {
		at = min(at, c.waiting[i].deadline)
	}
	_, c.timer.Parks = c.waiting[0].req.(*kmsg.FetchRequest)
	if !c.timer.Armed() || c.timer.Host.At != at {
		c.h.SetTimer(&c.timer, at)
	}
}

func (c *Conn) onDeadline() {
	if c.id != 0 {
		c.h.Close(c.id)
	}
	c.fail(errTimeout)
}

// fail resets the connection and fails all pending requests. done may call Send again.
func (c *Conn) fail(err error) {
	c.id = 0
	waiting := c.waiting
	c.waiting = nil
	c.arm()
	for _, w := range waiting {
		w.done(nil, err)
	}
}

// Opened implements engine.ConnHandler.
func (c *Conn) Opened(engine.ConnID) {}

// Closed implements engine.ConnHandler.
func (c *Conn) Closed(id engine.ConnID, err error) {
	if id == c.id {
		c.fail(err)
	}
}

// Frame implements engine.ConnHandler.
func (c *Conn) Frame(id engine.ConnID, b *engine.Buf) {
	defer c.h.Release(b)
	if id != c.id {
		return
	}
	c.Traffic.Responses++
	c.Traffic.BytesIn += int64(len(b.B))
	if len(c.waiting) == 0 {
		c.failMalformed()
		return
	}
	w := c.waiting[0]
	resp := c.responseFor(w.req)
	corr, err := wire.ParseResponse(b.B, resp)
	if err != nil || corr != w.correlationID {
		c.failMalformed()
		return
	}
	c.waiting = slices.Delete(c.waiting, 0, 1)
	c.arm()
	w.done(resp, nil)
}

// responseFor returns the memory for the response to a request.
func (c *Conn) responseFor(req kmsg.Request) kmsg.Response {
	fetch, ok := req.(*kmsg.FetchRequest)
	if !ok {
		return req.ResponseKind()
	}
	if c.fetched == nil {
		c.fetched = kmsg.NewPtrFetchResponse()
	}
	c.fetched.Version = fetch.Version
	return c.fetched
}

func (c *Conn) failMalformed() {
	c.h.Logf(engine.Warn, "malformed response from %s: closing the connection", c.addr)
	if c.h.Observed() {
		c.h.Emit(view.DamageFound{In: view.DamagedResponse, Of: "a response of " + c.addr})
	}
	c.h.Close(c.id)
	c.fail(errGarbled)
}
