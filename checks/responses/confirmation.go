package responses

import "trial/clock"

// guard counts the requests that can change a group, a member or a transactional id. A request without a response stays open.
type guard struct {
	open  int
	ended tick // of the latest response
}

// quiet reports whether no such request has been in progress after a tick, except the one that is being checked.
func (g *guard) quiet(since tick) bool { return g.open == 0 && g.ended <= since }

// confirmation says that a coordinator has told a client of its state.
type confirmation struct {
	node       int32
	asked, got tick
	since      clock.Instant // no timeout of the state has begun before
}

func (x *exchange) confirmation() confirmation {
	return confirmation{x.node, x.began, x.ticks, x.arrived}
}

// takeover is the time in which a change of coordinators takes effect on all nodes, without faults.
const takeover = 2 * clock.Second

// lasts reports whether a confirmed state was still valid during this exchange, unless a request has changed it.
func (x *exchange) lasts(c confirmation, timeoutMs int64) bool {
	if c.got == 0 || c.got > x.began || x.now.Sub(c.since).Ms()+2 >= timeoutMs {
		return false
	}
	if x.cfg.State != nil && c.node == x.node {
		return x.nodes[x.node].moved < c.asked
	}
	return x.calm(c) // it is not visible when another engine loads a log again
}

// calm reports whether all nodes have agreed on the coordinators since a confirmation.
func (x *exchange) calm(c confirmation) bool { return !x.faulted && c.since.Sub(x.moved) > takeover }
