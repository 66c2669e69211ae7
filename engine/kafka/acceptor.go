package kafka

import (
	"math"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/internal/quota"
	"trial/engine/timers"
)

// acceptor limits the number of connections of a listener and the rate of new ones
// (ConnectionQuotas). Kafka's acceptor thread waits for a free slot, and new connections stay
// in the backlog of the operating system. Here they are accepted, but nothing is read from
// them while they wait.
type acceptor struct {
	b         *Broker
	open      int64
	waiting   []*conn
	creations quota.Rate
	ofServer  quota.Rate   // creations at all listeners of the broker; only the acceptor of serverOf has them
	next      engine.Timer // fires when the rate allows the first waiting connection
}

// accept takes a connection or makes it wait. It returns false if the client's host has too
// many connections.
func (a *acceptor) accept(c *conn) bool {
	if len(a.waiting) == 0 && a.throttleTime(c.listener) == 0 && a.hasSlot(c.listener) {
		return a.register(c)
	}
	a.b.h.Probe("broker.connection.waits")
	c.unaccepted = true
	a.waiting = append(a.waiting, c)
	return true
}

// hasSlot reports whether the listener and the broker may have one more connection.
func (a *acceptor) hasSlot(l engine.ListenerID) bool {
	return a.open < a.b.listenerLimit(l, maxConnections) && (a.b.protected(l) || a.b.openAt(serverOf(l)) < a.b.number(maxConnections))
}

func (a *acceptor) register(c *conn) bool {
	if ms := a.b.quotas.addresses.Connect(originOf(c.listener, c.peer).host, a.b.h.Now().Ms()); ms > 0 {
		a.closeLater(c, ms)
		return true
	}
	if !a.b.incConnections(originOf(c.listener, c.peer)) {
		return false
	}
	a.open++
	a.b.metrics.Connections++
	a.b.idle.add(c)
	if a.b.protected(c.listener) {
		a.b.closeExcess(clientListener)
	}
	return true
}

// closeLater closes a connection, because there are too many new ones from its address
// (connection_creation_rate). Nothing is read from it. The delay keeps the client from trying again at once
// (Acceptor.DelayedCloseSocket).
func (a *acceptor) closeLater(c *conn, ms int64) {
	a.b.h.Probe("broker.connection.throttled")
	a.countCreations(c.listener, -1) // it does not count for the listener
	c.unaccepted = true
	t := &engine.Timer{}
	t.Class, t.Fire = timers.ThrottledConnection, c.close
	a.b.h.SetTimer(t, a.b.h.Now().Add(clock.Ms(ms)))
}

// countCreations counts n new connections, and returns how long the rates of the listener and of the broker delay
// them (QuotaUtils.boundedThrottleTime).
func (a *acceptor) countCreations(l engine.ListenerID, n int) (wait clock.Duration) {
	count := func(r *quota.Rate, limit int64) {
		if limit != math.MaxInt32 {
			now, w := a.b.h.Now().Ms(), quotaWindows(a.b.settings)
			r.Count(w, n, now)
			wait = max(wait, clock.Ms(min(r.ThrottleTime(w, quota.Limit(limit), now), 1000*w.Seconds)))
		}
	}
	count(&a.creations, a.b.listenerLimit(l, creationRate))
	if !a.b.protected(l) {
		count(&a.b.acceptors[serverOf(l)].ofServer, a.b.number(creationRate))
	}
	return wait
}

// throttleTime counts a new connection and returns how long the rate limits delay it. The timer a.next then
// accepts the first waiting connection.
func (a *acceptor) throttleTime(l engine.ListenerID) clock.Duration {
	wait := a.countCreations(l, 1)
	if wait <= 0 {
		return 0
	}
	a.next.Class, a.next.Fire = timers.ConnectionRate, a.acceptWaiting
	a.b.h.SetTimer(&a.next, a.b.h.Now().Add(wait))
	return wait
}

// acceptWaiting accepts waiting connections as long as the limits allow it.
func (a *acceptor) acceptWaiting() {
	for len(a.waiting) > 0 && !a.next.Armed() && a.hasSlot(a.waiting[0].listener) {
		c := a.waiting[0]
		a.waiting = slices.Delete(a.waiting, 0, 1)
		c.unaccepted = false
		if !a.register(c) {
			c.closed = true
			c.releaseFirstRequest()
			a.b.h.Close(c.id)
		} else if buf := c.firstRequest; buf != nil {
			c.firstRequest = nil
			c.Frame(c.id, buf)
		}
		if len(a.waiting) > 0 {
			a.throttleTime(c.listener)
		}
	}
}

// remove removes a closed connection from the count, or from the waiting ones.
func (a *acceptor) remove(c *conn) {
	if c.unaccepted {
		a.waiting = slices.DeleteFunc(a.waiting, func(o *conn) bool { return o == c })
		c.releaseFirstRequest()
		return
	}
	a.open--
	a.b.metrics.Connections--
	a.b.decConnections(originOf(c.listener, c.peer))
	a.b.idle.remove(c)
	for l := range a.b.acceptors { // the free slot may be one of the whole broker
		if serverOf(engine.ListenerID(l)) == serverOf(c.listener) {
			a.b.acceptors[l].acceptWaiting()
		}
	}
}

// applyLimits applies changed configs.
func (a *acceptor) applyLimits(l engine.ListenerID) {
	a.b.closeExcess(serverOf(l))
	a.acceptWaiting()
}

// closeExcess closes the least recently used connections of clients while the broker, or the controller, has more
// than max.connections (Processor.closeExcessConnections).
func (b *Broker) closeExcess(server engine.ListenerID) {
	most := b.number(maxConnections)
	for e := b.idle.order.Front(); e != nil && b.openAt(server) > most; {
		c := e.Value.(*conn)
		if e = e.Next(); serverOf(c.listener) == server && !b.protected(c.listener) {
			c.close()
		}
	}
}
