package service

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// endingLoads ends the load with a fault. Otherwise later records replace stale state, or flush what a service has left behind.
func (l *lister) endingLoads() {
	overwrites := rankIf(slices.Contains(l.Events, EndHalfLoad)) // keys repeat
	for _, o := range l.outages() {
		l.require(rankIf(o.main), Load, o.name+", and the load ends", "%s for 12s; 2s end-load", o.fault)
		l.require(rankIf(overwrites == likely && o.main), Load, o.name+", and the load ends for half of the keys", "%s for 12s; 0.5s end-half-load", o.fault)
	}
	if l.of.has(faults.CommitRequest) {
		l.require(overwrites, Load, "a kill before a commit, and the load ends", "0s kill {A} before commit for 1s; 0s end-load")
	}
	// A replica is paused with a batch in hand. The others then get a newer record for each key, and it applies the older ones last.
	session, likeliest := l.of.beyondSession(), overwrites
	for _, m := range l.steps() {
		if m.Kind == faults.CommitRequest || m.Kind == faults.FetchRequest || m.Skip > 0 {
			continue
		}
		m.When = faults.Before
		l.require(likeliest.at(loadEndsInPause), Load, fmt.Sprintf("a pause beyond the session %v, and the load ends during it", m),
			"0s burst for 0.06s; 0.03s pause {A} %v for %v; 5s burst for 0.1s; %v end-load", m, session, session-clock.Second)
		likeliest = rare
	}
	if l.of.has(faults.JoinRequest) {
		l.require(overwrites, Load, "partitions move away and come back, and the load ends for half of the keys", "0s stop {B} for 4s; 3s end-half-load")
		l.require(rare, Load, "a clean stop, and the load ends", "0s stop {A} for 1s; 0s end-load")
	}
}

// stalledLoads fills the buffers of clients while their links stall for longer than the timeout of a request.
func (l *lister) stalledLoads() {
	sides := xslices.Map(l.peers(), func(p Peer) string { return p.Name })
	if len(l.of.Leaders) > 0 {
		sides = slices.Insert(sides, 0, faults.Rest)
		l.require(rare, Load, "large records meet a link that stalls beyond the delivery timeout",
			"0s large-records for 4s; 1s clog {A} > %s for %v", l.of.leaders()[0], beyond(clock.Ms(l.of.DeliveryMs)))
	}
	for i, side := range sides {
		link := "a stalled link to " + side
		if side == faults.Rest {
			link = "stalled links to the brokers"
		}
		l.require(rankIf(i == 0), Load, "large records meet "+link, "0s large-records for 2s; 0.5s clog {A} | %s for 35s", side)
		l.require(rankIf(i == 0).atIf(side != faults.Rest, backlogAtStalledPeer), Load, "a backlog meets "+link, "0s burst for 0.2s; 0.1s clog {A} | %s for 35s", side)
	}
}
