package promise

import (
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/sim/service/ledger"
)

// Settled reports whether all members of all groups are alive and have their partitions, and no share group has a
// record left. Then no partition or record moves without another fault.
func (w *Witness) Settled(now time.Duration) bool {
	if w.OtherEngine { // its coordinators report nothing
		return w.Tap.AllOwned(now - Heartbeats)
	}
	if !w.Tap.TasksOwned(now - Heartbeats) { // the coordinators report nothing about streams groups
		return false
	}
	if !w.sharesDrained() {
		return false
	}
	for id, g := range w.Groups { // unordered: the result is the same
		if !g.Assigned || len(g.Members) == 0 {
			return false
		}
		for _, m := range g.Members {
			if last := w.Tap.Heartbeat(id, m); last == 0 || last < now-Heartbeats {
				return false
			}
		}
	}
	return true
}

// HasLostPartition reports whether a machine has had a partition since a time that its group has given to another one last.
func (w *Witness) HasLostPartition(machine string, since time.Duration) bool {
	all := w.EventsOf(history.Assigned)
	return slices.ContainsFunc(all, func(had *ledger.ClientEvent) bool {
		isSame := func(e *ledger.ClientEvent) bool { return e.Group == had.Group && e.In == had.In }
		return had.Machine == machine && had.At >= since && all.Last(ledger.Forever, isSame).Machine != machine
	})
}

// longestRestart is the longest time until a service that has failed starts again (bubble.Cluster.Service).
const longestRestart = 30 * time.Second

// Quiet returns when something changed last, and how long it can take until more happens: a group waits for
// a dead member until its session or the rebalance times out, and a producer for its request or its transaction. Before
// there is a group, its members may wait for their restart. done says that every record has its effect.
func (w *Witness) Quiet(now time.Duration, done bool) (last, rest time.Duration) {
	last, rest = max(w.Tap.LastMove(), w.Regrouped, w.calmed), 10*time.Second
	if !done || !w.Settled(now) || !w.sharesDrained() {
		rest += max(w.Tap.Timeout(), longestRestart, w.shareTimeout())
	}
	return last, rest
}

// Calmed notes that the cluster has recovered from its faults. Until then, the groups may have had no brokers.
func (w *Witness) Calmed(now time.Duration) { w.calmed = now }

// Unread reports whether a topic has a partition that no guest has begun to read.
func (w *Witness) Unread(topic string) bool {
	for p := range int(w.Stage.Partitions(topic)) {
		if !w.Tap.Reads(wiretap.Partition{Topic: topic, Number: p}) {
			return true
		}
	}
	return false
}
