package world

import (
	"slices"

	"trial/engine"
	"trial/engine/timers"
	"trial/sim"
)

// expiries are the timers with which brokers change by themselves what a client can see.
var expiries = []timers.ID{
	timers.Election, timers.QuorumFetchTimeout, timers.CheckQuorum, timers.BrokerSession, timers.LeaderBalance, timers.UncleanElection,
	timers.ControlledShutdown, timers.LogDirFailure, timers.ISRExpiration, timers.LogRetention, timers.LogCleaner,
	timers.ProducerIDExpiration, timers.IdleConnections, timers.GroupSession, timers.OffsetExpiration, timers.TxnTimeout,
	timers.TxnIDExpiration, timers.TokenExpiration, timers.ShareLock,
}

// heldWhenFrozen reports whether a timer of a frozen broker never fires. A new group needs its initial delay to end.
func heldWhenFrozen(class engine.TimerClass, old bool) bool {
	return slices.Contains(expiries, class) || class == timers.GroupRebalance && old
}

// Freeze ends the run, and keeps its state for clients that connect later. No fault begins or ends, the clients of a Stage are
// paused, and requests on their way do not arrive. Trial's own brokers also let nothing expire.
func (w *Cluster) Freeze() {
	w.frozen = true
	for id := range w.Plan.Brokers {
		sim.Freeze(w.World, engine.NodeID(id+1), func(peer engine.NodeID) bool { return peer >= FirstSpareID && !IsHarness(peer) }, heldWhenFrozen)
	}
	for _, c := range w.ManualClients {
		w.Pause(c.ID)
	}
}

// Frozen reports whether Freeze was called.
func (w *Cluster) Frozen() bool { return w.frozen }
