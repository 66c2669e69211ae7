package ownengine

import (
	"fmt"

	"trial/clock"
	"trial/engine"
	"trial/sim/linear"
)

// ClientConfig configures a client.
type ClientConfig struct {
	Servers      []string
	Keys         int
	WritePercent int64
	Think        clock.Duration // pause between two operations
	Ops          int            // the client ends after this many successful operations; 0 means that it runs until it is stopped
	History      *linear.KV
}

// Client executes random puts and gets, one at a time. It does not retry an operation
// without a response. Such a put may have been executed or not.
type Client struct {
	cfg      ClientConfig
	h        engine.Host
	draw     *engine.Stream
	server   int
	conn     engine.ConnID
	open     bool
	pending  bool // an operation is in progress
	op       *linear.Op[string]
	number   uint64
	succeed  int
	stopping bool
	next     engine.Timer
	timeout  engine.Timer
}

const clientTimeout = 3 * clock.Second

// NewClient returns a client that is not started yet.
func NewClient(cfg ClientConfig) *Client { return &Client{cfg: cfg} }

// Key returns the name of key i.
func Key(i int) string { return fmt.Sprintf("k%d", i) }

// Boot connects.
func (c *Client) Boot(h engine.Host) {
	c.h, c.draw = h, h.Stream("client")
	c.next.Fire = c.act
	c.timeout.Fire = func() {
		c.h.Close(c.conn)
		c.lost()
	}
	c.server = c.draw.Pick(len(c.cfg.Servers))
	c.act()
}

// Accept refuses all connections, because a client is not a server.
func (c *Client) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }

// Stop ends the client after the current operation.
func (c *Client) Stop() {
	c.stopping = true
	if !c.pending {
		c.h.Exit(nil)
	}
}

// act connects, or starts the next operation.
func (c *Client) act() {
	c.h.SetTimer(&c.timeout, c.h.Now().Add(clientTimeout))
	if !c.open {
		c.conn = c.h.Dial(c.cfg.Servers[c.server], c)
		return
	}
	c.pending = true
	c.number++
	m := message{Kind: get, Op: c.number, Key: Key(c.draw.Pick(c.cfg.Keys))}
	if c.draw.Chance(c.cfg.WritePercent, 100) {
		m.Kind, m.Value = put, fmt.Sprintf("%d.%d.%d", c.h.Node(), c.h.Incarnation(), c.number)
		c.op = c.cfg.History.Put(c.h, m.Key, m.Value)
	} else {
		c.op = c.cfg.History.Get(c.h, m.Key)
	}
	send(c.h, c.conn, m)
}

// Opened starts the first operation on the connection.
func (c *Client) Opened(engine.ConnID) {
	c.open = true
	c.act()
}

// Frame handles a response.
func (c *Client) Frame(_ engine.ConnID, b *engine.Buf) {
	m, err := parse(b.B)
	c.h.Release(b)
	if err != nil || m.Op != c.number || m.Kind != done {
		c.h.Close(c.conn)
		c.lost() // try another server
		return
	}
	c.op.Return(m.Value)
	c.succeed++
	c.pending = false
	c.h.StopTimer(&c.timeout)
	if c.stopping || c.succeed == c.cfg.Ops {
		c.h.Exit(nil)
		return
	}
	c.h.SetTimer(&c.next, c.h.Now().Add(c.cfg.Think))
}

// Closed is called when the connection was refused or has ended.
func (c *Client) Closed(engine.ConnID, error) { c.lost() }

// lost abandons the current operation and connects to the next server.
func (c *Client) lost() {
	c.open, c.pending = false, false
	c.h.StopTimer(&c.timeout)
	if c.stopping {
		c.h.Exit(nil)
		return
	}
	c.server = (c.server + 1) % len(c.cfg.Servers)
	c.h.SetTimer(&c.next, c.h.Now().Add(redial))
}
