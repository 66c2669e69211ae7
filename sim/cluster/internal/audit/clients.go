package audit

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
)

// Client is a client that brokers have denied or throttled.
type Client struct {
	Name      string
	Errors    []string       // of authentication and authorization, each once, as in TOPIC_AUTHORIZATION_FAILED
	Throttled clock.Duration // the sum of the throttle times in its responses

	node  engine.NodeID
	until clock.Instant
}

// Restricted returns the clients that were denied or throttled, in the order in which that first happened.
func (a *Audit) Restricted() []Client { return slices.Clone(a.clients) }

// RestrictedAfter reports whether a client was denied after an instant, or throttled beyond it.
func (a *Audit) RestrictedAfter(node engine.NodeID, at clock.Instant) bool {
	return slices.ContainsFunc(a.clients, func(c Client) bool { return c.node == node && c.until >= at })
}

func (x *exchange) restrict(until clock.Instant) *Client {
	c := xslices.FindOrAdd(&x.a.clients, Client{Name: x.Client, node: x.client}, func(c *Client) bool { return c.node == x.client })
	c.until = max(c.until, until)
	return c
}

func (x *exchange) deny(code int16) {
	c := x.restrict(x.now)
	c.Errors = xslices.AppendNew(c.Errors, wire.ErrorName(code))
}

func (x *exchange) throttle(d clock.Duration) { x.restrict(x.now.Add(d)).Throttled += d }
