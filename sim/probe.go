package sim

import (
	"trial/clock"
	"trial/engine"
)

// Passes reports whether a packet from node a reaches the machine of node b now, and returns its usual latency.
func Passes(w *World, a, b engine.NodeID) (latency clock.Duration, ok bool) {
	return w.net.Passes(w.node(a).index, w.node(b).index)
}

// ProbeConn is simnet.End.Probe for a connection of a node. All results are false if the connection is closed.
func ProbeConn(w *World, id engine.NodeID, c engine.ConnID) (silent, reset, inFlight bool) {
	if p := w.node(id).proc; p != nil {
		if e := p.end(c); e != nil {
			return e.Probe()
		}
	}
	return false, false, false
}

// SetOnLinux sets simnet.Net.OnLinux.
func SetOnLinux(w *World, selects func(engine.NodeID) bool) { w.net.OnLinux = selects }
