package audit

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/internal/wire"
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
func (a *Audit) Restricted() (list []Client) {
	for _, c := range a.clients {
		list = append(list, *c)
	}
	return list
}

// RestrictedAfter reports whether a client was denied after an instant, or throttled beyond it.
func (a *Audit) RestrictedAfter(node engine.NodeID, at clock.Instant) bool {
	return slices.ContainsFunc(a.clients, func(c *Client) bool { return c.node == node && c.until >= at })
}

func (x *exchange) restrict(until clock.Instant) *Client {
	i := slices.IndexFunc(x.a.clients, func(c *Client) bool { return c.node == x.client })
	if i < 0 {
		i, x.a.clients = len(x.a.clients), append(x.a.clients, &Client{Name: x.Client, node: x.client})
	}
	c := x.a.clients[i]
	c.until = max(c.until, until)
	return c
}

func (x *exchange) deny(code int16) {
	if c, name := x.restrict(x.now), wire.ErrorName(code); !slices.Contains(c.Errors, name) {
		c.Errors = append(c.Errors, name)
	}
}

func (x *exchange) throttle(d clock.Duration) { x.restrict(x.now.Add(d)).Throttled += d }
