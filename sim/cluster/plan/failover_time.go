package plan

import (
	"trial/clock"
)

// RecoveryBounds returns the shortest and the longest time that a partition of this plan has no
// leader after a kill of its leader. They hold if no other fault is active, the node was not the
// active controller, and another replica is in sync. Before the kill, the last heartbeat arrived at
// most one heartbeat interval and one round trip earlier. The controller waits until the session
// expires, and checks this every eighth of the session timeout (checks/README.md).
func (p *Plan) RecoveryBounds() (least, greatest clock.Duration) {
	none := &Topic{}
	session := clock.Ms(p.number(none, "broker.session.timeout.ms", 9000))
	heartbeat := clock.Ms(p.number(none, "broker.heartbeat.interval.ms", 2000))
	trip := p.RoundTrip()
	return session - heartbeat - trip, session + session/8 + 2*trip
}

// RoundTrip returns the longest time of a request and its response without faults, if each side
// syncs what it writes.
func (p *Plan) RoundTrip() clock.Duration {
	way := p.Net.Latency + p.Net.Jitter
	if p.Net.TailOneIn > 0 {
		way += p.Net.Tail
	}
	return 2*way + 4*p.Disk.Sync // two syncs, each of which takes at most 2*Disk.Sync
}
