package raftkv

import (
	"fmt"
	"strings"

	"trial/clock"
	"trial/engine"
	"trial/sim/linear"
)

// ClientConfig configures a client.
type ClientConfig struct {
	Servers      []string // their addresses for clients
	Keys         int
	WritePercent int64          // share of puts and swaps; the rest are gets
	Padding      int            // additional bytes per value
	Think        clock.Duration // pause between two requests
	Requests     int            // the client ends after this many requests; 0 means that it runs until it is stopped
	History      *linear.KV
}

// Client sends random requests, one at a time. It retries a request on the next server
// until it receives the result.
type Client struct {
	cfg      ClientConfig
	h        engine.Host
	draw     *engine.Stream
	server   int
	conn     engine.ConnID
	open     bool
	session  uint64 // 0 if there is none
	asks     request
	pending  bool               // there is no result for asks yet
	op       *linear.Op[string] // all attempts of asks
	answered int
	seen     map[string]string // the latest value of each key that this client has seen
	stopping bool
	next     engine.Timer
	timeout  engine.Timer
}

const (
	clientTimeout = clock.Second
	padding       = "~"
)

// NewClient returns a client that is not started yet.
func NewClient(cfg ClientConfig) *Client { return &Client{cfg: cfg, seen: map[string]string{}} }

// Boot connects.
func (c *Client) Boot(h engine.Host) {
	c.h, c.draw = h, h.Stream("client")
	c.next.Fire = c.act
	c.timeout.Fire = func() {
		c.h.Close(c.conn)
		c.elsewhere()
	}
	c.server = c.draw.Pick(len(c.cfg.Servers))
	c.act()
}

// Accept refuses all connections, because a client is not a server.
func (c *Client) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// Stop ends the client after the current request.
func (c *Client) Stop() {
	c.stopping = true
	if !c.pending {
		c.h.Exit(nil)
	}
}

// act does the next step: connect, open a session, send a request or retry it.
func (c *Client) act() {
	c.h.SetTimer(&c.timeout, c.h.Now().Add(clientTimeout))
	switch {
	case !c.open:
		c.conn = c.h.Dial(c.cfg.Servers[c.server], c)
		return
	case c.session == 0:
		send(c.h, c.conn, &request{Kind: open})
		return
	case !c.pending:
		c.invent()
	}
	send(c.h, c.conn, &c.asks)
}

// invent generates the next request.
func (c *Client) invent() {
	key := Key(c.draw.Pick(c.cfg.Keys))
	c.asks = request{Kind: get, Session: c.session, Number: c.asks.Number + 1, Key: key}
	if c.draw.Chance(c.cfg.WritePercent, 100) {
		value := fmt.Sprintf("%d.%d.%d", c.h.Node(), c.h.Incarnation(), c.asks.Number)
		c.asks.Kind, c.asks.Value = put, value+strings.Repeat(padding, c.cfg.Padding)
		if c.draw.Chance(1, 2) {
			c.asks.Kind, c.asks.Old = swap, c.seen[key]
		}
	}
	c.pending = true
	switch q := c.asks; q.Kind {
	case put:
		c.op = c.cfg.History.Put(c.h, key, q.Value)
	case swap:
		c.op = c.cfg.History.Swap(c.h, key, q.Old, q.Value)
	default:
		c.op = c.cfg.History.Get(c.h, key)
	}
}

// Key returns the name of key i.
func Key(i int) string { return fmt.Sprintf("k%d", i) }

// Opened continues after the connection is established.
func (c *Client) Opened(engine.ConnID) {
	c.open = true
	c.act()
}

// Frame handles a response.
func (c *Client) Frame(_ engine.ConnID, b *engine.Buf) {
	a, err := parseAnswer(b.B)
	c.h.Release(b)
	switch {
	case err != nil || a.Outcome == refused:
		c.h.Close(c.conn)
		c.elsewhere()
	case c.session == 0:
		c.session = a.Number
		c.act()
	case a.Outcome == expired:
		c.session, c.pending = 0, false // it is unknown whether the request was executed
		c.rest()
	default:
		c.learn(a)
		c.rest()
	}
}

func (c *Client) learn(a answer) {
	c.op.Return(a.Value)
	c.pending = false
	c.answered++
	c.seen[c.asks.Key] = a.Value
	if c.asks.Kind == put || c.asks.Kind == swap && a.Value == c.asks.Old {
		c.seen[c.asks.Key] = c.asks.Value
	}
}

// rest waits before the next request, or ends the client.
func (c *Client) rest() {
	c.h.StopTimer(&c.timeout)
	if c.stopping || c.answered == c.cfg.Requests && c.answered > 0 {
		c.h.Exit(nil)
		return
	}
	c.h.SetTimer(&c.next, c.h.Now().Add(c.cfg.Think))
}

// Closed is called when the connection was refused or has ended.
func (c *Client) Closed(engine.ConnID, error) { c.elsewhere() }

// elsewhere connects to the next server.
func (c *Client) elsewhere() {
	c.open = false
	c.h.StopTimer(&c.timeout)
	if c.stopping && !c.pending {
		c.h.Exit(nil)
		return
	}
	c.server = (c.server + 1) % len(c.cfg.Servers)
	c.h.SetTimer(&c.next, c.h.Now().Add(redial))
}
