package sim

import "trial/engine"

// Freeze keeps the state of a server for an inspection, while it still responds to new connections. The server reads no more from
// its present connections with clients. Its timers never fire if held returns true; old says that a timer was in use before Freeze.
func Freeze(w *World, server engine.NodeID, isClient func(engine.NodeID) bool, held func(class engine.TimerClass, old bool) bool) {
	p := w.node(server).proc
	if p == nil {
		return
	}
	last := p.numTimers
	p.held = func(t *timerTask) bool { return held(t.timer.Class, t.number <= last) }
	for _, e := range p.conns {
		if e != nil && isClient(e.PeerID()) {
			e.SetReading(false)
		}
	}
}
