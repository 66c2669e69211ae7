// Package access (internal) checks who may do what: the rules A1 to A5. It compares the responses that clients get with the
// committed ACLs, credentials and quotas.
//
// # Terms
//
//   - state: the ACLs, credentials and quotas that result from the committed metadata below an offset
//   - floor of a node: the oldest state by which it may decide now. That is the state that it has applied, but none from before
//     the start of its process: a node loads the committed metadata before it serves clients
//   - span: the states by which a request may have been decided, from the floor at its arrival to the applied state at its response
//
// # Invariants
//
//   - states are built from metadata records, and decisions are computed here, without code of the engine
//   - a node that has not applied a change yet may decide without it, as in Kafka
//
// Not here: the frames, and the permissions that each API needs (sim/cluster/internal/audit).
package access

import (
	"fmt"
	"sort"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// Config has the static configs of the nodes.
type Config struct {
	Authorizer    bool              // without one, everything is allowed
	SuperUsers    []string          // principals
	AllowEveryone bool              // allow.everyone.if.no.acl.found
	Passwords     map[string]string // of PLAIN, by user
	TokenKey      string            // delegation.token.secret.key
	MaxSession    clock.Duration    // connections.max.reauth.ms; 0: no limit
	Window        clock.Duration    // quota.window.size.seconds
	Windows       int64             // quota.window.num
}

// Checker gets facts and observations in the order in which they happened.
type Checker struct {
	cfg                Config
	f                  checks.Findings
	a1, a2, a3, a4, a5 *checks.Rule

	states    []*state // by offset; the first one is empty
	committed int64    // highest offset that any node has applied
	first     int64    // end of the first image with ACLs, credentials or quotas
	nodes     []*node
}

type node struct {
	id          engine.NodeID
	incarnation engine.Incarnation
	applied     int64
	atStart     int64 // Checker.committed when the process started
	led         bool  // it was a leader of the metadata quorum at some time, so brokers may forward requests to it
	usage       map[usageKey]*usage
}

func (n *node) floor() int64 { return max(n.applied, n.atStart) }

// New returns a checker.
func New(cfg Config) *Checker {
	c := &Checker{cfg: cfg, states: []*state{{}}}
	c.a1, c.a2, c.a3, c.a4, c.a5 = c.f.Rule("A1"), c.f.Rule("A2"), c.f.Rule("A3"), c.f.Rule("A4"), c.f.Rule("A5")
	return c
}

// Findings returns the results so far.
func (c *Checker) Findings() *checks.Findings { return &c.f }

func (c *Checker) node(id engine.NodeID) *node {
	for _, n := range c.nodes {
		if n.id == id {
			return n
		}
	}
	c.nodes = append(c.nodes, &node{id: id})
	return c.nodes[len(c.nodes)-1]
}

// OnFact processes one fact of a broker or controller.
func (c *Checker) OnFact(id engine.NodeID, inc engine.Incarnation, f engine.Fact) {
	n := c.node(id)
	if n.incarnation != inc {
		*n = node{id: id, incarnation: inc, atStart: c.committed, led: n.led}
	}
	switch f := f.(type) {
	case view.MetadataApplied:
		n.applied, c.committed = f.Offset, max(c.committed, f.Offset)
		if c.first == 0 && len(c.states) > 1 {
			c.first = f.Offset
		}
	case view.QuorumRole:
		n.led = n.led || f.Role == "leader"
	default:
		if s := c.states[len(c.states)-1].next(f); s != nil {
			c.states = append(c.states, s)
		}
	}
}

// Request is a request that a broker has received.
type Request struct {
	API       string
	Principal string // as in User:alice
	ClientID  string
	Client    string // name of the client's node

	node *node
	from int64 // floor of the node at the arrival
	// applied has the offsets of all nodes at the arrival, if a controller decides; else it is nil.
	applied []int64
}

// Arrived starts the span of a request. forwarded means that the broker passes it to the controller, which decides.
func (c *Checker) Arrived(r *Request, broker engine.NodeID, forwarded bool) {
	r.node = c.node(broker)
	r.from = r.node.floor()
	for _, n := range c.nodes {
		if forwarded {
			r.applied = append(r.applied, n.applied)
		}
	}
}

// bounds returns the offsets of a request's span, if its response is sent now. A forwarded request may reach any node that has
// been a leader. A controller does not wait for a registration, so after a restart it may know less than was committed.
func (c *Checker) bounds(r *Request) (from, to int64) {
	if r.applied == nil {
		return r.from, r.node.floor()
	}
	from = c.committed
	for i, n := range c.nodes {
		if n.led {
			from = min(from, n.applied)
		}
		if n.led && i < len(r.applied) {
			from = min(from, r.applied[i])
		}
	}
	return max(from, c.first), c.committed
}

// span returns the states by which a request may have been decided.
func (c *Checker) span(r *Request) []*state {
	after := func(offset int64) int {
		return sort.Search(len(c.states), func(i int) bool { return c.states[i].end > offset })
	}
	from, to := c.bounds(r)
	return c.states[after(from)-1 : after(to)]
}

// fail reports a violation by the response to a request.
func (c *Checker) fail(rule *checks.Rule, r *Request, now clock.Instant, details []string, format string, args ...any) {
	from, to := c.bounds(r)
	span := fmt.Sprintf("the deciding node had applied the metadata up to offset %d", from)
	if to != from {
		span += fmt.Sprintf(" at the arrival, and up to %d at the response", to)
	}
	rule.FailWith(-1, now, &checks.Subject{Node: int32(r.node.id)}, checks.Lines(append(details, span)...), "%s of %s on n%d: %s %s", checks.Words(r.API), r.Client, r.node.id, r.Principal, checks.Say(format, args...))
}
