package simnet

import (
	"slices"

	"trial/clock"
	"trial/engine"
)

// Cut partitions machine a from machine b in this direction: no packet passes. Packets wait and are
// sent again after the heal.
func (n *Net) Cut(a, b int) { l := n.link(a, b); l.block(&l.cut, n.tl.Now()) }

// Heal ends a Cut.
func (n *Net) Heal(a, b int) {
	if l := n.used(a, b); l != nil && l.cut {
		l.cut = false
		l.resume()
	}
}

// Clog stalls the link from a to b: packets wait, however long, without any timeout.
func (n *Net) Clog(a, b int) { l := n.link(a, b); l.block(&l.clog, n.tl.Now()) }

// Unclog ends a Clog.
func (n *Net) Unclog(a, b int) {
	if l := n.used(a, b); l != nil && l.clog {
		l.clog = false
		l.resume()
	}
}

func (l *link) block(flag *bool, now clock.Instant) {
	if !l.blocked() {
		l.since = now
	}
	*flag = true
}

// Cuts reports whether the link from a to b is partitioned.
func (n *Net) Cuts(a, b int) bool { l := n.used(a, b); return l != nil && l.cut }

// LastRead returns when the program of b last took a frame from a; 0 for never. This can be during a cut: a request
// waits until the earlier ones on its connection have their responses.
func (n *Net) LastRead(a, b int) clock.Instant {
	if l := n.used(a, b); l != nil {
		return l.lastRead
	}
	return 0
}

// Delay adds a time to the latency of every packet from a to b; 0 is the normal latency.
func (n *Net) Delay(a, b int, by clock.Duration) {
	if by > 0 || n.used(a, b) != nil {
		n.link(a, b).delay = max(0, by)
	}
}

// SetClimate changes the timing profile of the link from a to b.
func (n *Net) SetClimate(a, b int, c Climate) {
	n.link(a, b).setClimate(c)
	n.linkChanges++
}

// Hold delays every transmitted frame for which match returns true. Later frames of its connection
// wait for it. The returned function ends that.
func (n *Net) Hold(match func(from, to engine.NodeID, frame []byte) bool, delay clock.Duration) (release func()) {
	return n.hold(&hold{match: match, delay: delay})
}

// HoldUntil is like Hold, but the frames wait until a given time.
func (n *Net) HoldUntil(match func(from, to engine.NodeID, frame []byte) bool, until clock.Instant) (release func()) {
	return n.hold(&hold{match: match, until: until})
}

func (n *Net) hold(h *hold) (release func()) {
	n.holds = append(n.holds, h)
	return func() {
		n.holds = slices.DeleteFunc(n.holds, func(x *hold) bool { return x == h })
	}
}

// Alter calls change for every transmitted frame. The frame arrives with the bytes that change has
// written. The returned function ends that.
func (n *Net) Alter(change func(from, to engine.NodeID, frame []byte)) (release func()) {
	a := &alter{change}
	n.alters = append(n.alters, a)
	return func() {
		n.alters = slices.DeleteFunc(n.alters, func(x *alter) bool { return x == a })
	}
}

// Reset breaks every connection between a and b. Data that was sent and has not arrived is lost,
// even within a frame, and both ends get ErrReset. Sometimes one of them gets it only much later,
// or when it sends.
func (n *Net) Reset(a, b int) int {
	count := 0
	for _, e := range n.machines[a].openEnds() {
		if e.peer.m.index != b || e.broken || a == b && e.accepted {
			continue
		}
		if e.state != stateOpen && e.state != stateDialing && e.state != stateClosing {
			continue
		}
		count++
		n.breakUp(e)
	}
	return count
}

// Enlighten makes every end notice that its connection was ended. If a delayed reset is in flight,
// it arrives after a round trip. If the other end has gone and its last packet was lost, a reset is
// sent now. Otherwise a program that waits for a response and sends nothing would notice only after
// its own timeout.
func (n *Net) Enlighten() {
	for _, m := range n.machines {
		for _, e := range m.openEnds() {
			switch {
			case e.broken && e.state == stateOpen && !e.finished && e.peer.out.flight.n == 0: // the reset was lost in a cut
				e.peer.out.transmit(packet{kind: packetRSTFlush}, n.tl.Now())
			case e.broken:
				e.peer.out.speedUpReset()
			case e.state == stateOpen && !e.finished && e.peer.state == stateDead && e.peer.out.flight.n == 0:
				e.peer.resetPeer()
			}
		}
	}
}

func (n *Net) breakUp(e *End) {
	late := -1
	if n.draw.Chance(n.limits.HalfOpen, 1000) {
		late = n.draw.Pick(2)
	}
	ends := [2]*End{e, e.peer}
	for _, x := range ends {
		x.broken = true
		x.out.clear()
		x.out.lastAt = n.tl.Now()
	}
	for i, x := range ends {
		if x.synPending || x.state == stateDead {
			continue
		}
		left := n.tl.Now()
		if i == late {
			left = left.Add(clock.Duration(n.draw.N(int64(n.limits.HalfOpenMax) + 1)))
		}
		x.peer.out.transmit(packet{kind: packetRSTFlush}, left)
	}
}

// speedUpReset makes a delayed reset arrive after a round trip, as if its receiver had sent
// something.
func (p *pipe) speedUpReset() {
	if p.flight.n == 0 || p.stalled || p.arrival == 0 {
		return
	}
	k := p.flight.at(p.flight.n - 1)
	at := p.net().tl.Now().Add(p.link.latency() + p.to.out.link.latency())
	if k.kind == packetRSTFlush && p.flight.n == 1 && at < k.at {
		k.at = at
		p.net().tl.Move(p.arrival, at)
	}
}
