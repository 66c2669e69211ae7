package kafka

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/ondemand"
)

// peerHost has the clock by which a node judges its peers: sessions, quorum timeouts and replica lag. It stands still while the
// cluster is parked, so every such timeout continues afterwards with the time that it had left.
type peerHost struct {
	engine.Host
	parker engine.Parker
}

// withPeerClock wraps h in a peerHost. A host that never pauses timeouts, such as a real one, needs no wrapper.
func (b *Broker) withPeerClock(h engine.Host) engine.Host {
	if b.parker == nil {
		return h
	}
	return &peerHost{h, b.parker}
}

// Now implements engine.Host.
func (h *peerHost) Now() clock.Instant { return h.Host.Now().Add(-h.parker.Parked()) }

// SetTimer implements engine.Host.
func (h *peerHost) SetTimer(t *engine.Timer, at clock.Instant) {
	h.Host.SetTimer(t, at.Add(h.parker.Parked()))
}

func (b *Broker) parked() clock.Duration {
	if b.parker == nil {
		return 0
	}
	return b.parker.Parked()
}

// hasNothingToTell reports whether a follower's fetch would get an empty response until the next append.
func (f *delayedFetch) hasNothingToTell() bool {
	return f.follower >= 0 && !f.needsLoad && !slices.ContainsFunc(f.slots, func(s *fetchSlot) bool {
		return s.cached == nil || s.res.HW < s.args.Offset || s.res.Available > 0 || s.cached.HasChanged(s.sessionValues())
	})
}

// keepDeadline lets a parked fetch expire again, because it has news that don't end its wait.
func (f *delayedFetch) keepDeadline() {
	if parked := f.b.parked() - f.r.parked; f.timer.Parks && parked > 0 {
		f.b.h.SetTimer(&f.timer, f.deadline.Add(parked))
	}
	f.timer.Parks = false
}

// InTouch reports whether the node is healthy and has heard from each of its peers after an instant of the peers' clock. Then
// none of its timeouts is about to expire, and a host may park it.
func (in Inspector) InTouch(since clock.Instant) bool {
	b := in.b
	isActive := func(x *ondemand.Rule) bool { return !x.Over() }
	if b.node == nil || b.stopping || slices.ContainsFunc(b.disturbances, isActive) || !b.node.InTouch(since) {
		return false
	}
	isBehind := func(p *hosted) bool { return p.phase != online || !p.part.FollowersAtEnd(since) }
	l := &b.lifecycle
	return b.cfg.ControllerOnly || l.state == Running && !l.fenced && l.failures == 0 && l.lastAnswer > since && !slices.ContainsFunc(b.parts.list, isBehind)
}
