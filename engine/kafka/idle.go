package kafka

import (
	"container/list"

	"trial/clock"
	"trial/engine"
	"trial/engine/timers"
)

// idleConns closes connections that have received and sent nothing for
// connections.max.idle.ms. This applies to both listeners, even while a request is in
// progress (Selector.IdleExpiryManager).
type idleConns struct {
	b     *Broker
	max   clock.Duration // negative: never
	order list.List      // of *conn, the most recently used one at the back
	timer engine.Timer
}

func (i *idleConns) start(b *Broker) {
	i.b, i.max = b, b.settings.ms("connections.max.idle.ms")
	i.timer.Class, i.timer.Fire = timers.IdleConnections, i.expire
}

func (i *idleConns) add(c *conn) {
	if i.max < 0 {
		return
	}
	c.idle = i.order.PushBack(c)
	i.use(c)
	i.arm()
}

// use records that a frame was received from c, or sent to it.
func (i *idleConns) use(c *conn) {
	if c.idle != nil {
		c.used = i.b.h.Now()
		i.order.MoveToBack(c.idle)
	}
}

func (i *idleConns) remove(c *conn) {
	if c.idle != nil {
		i.order.Remove(c.idle)
		c.idle = nil
	}
}

// arm sets the timer for the least recently used connection. The timer does not change when
// that connection is used.
func (i *idleConns) arm() {
	if first := i.order.Front(); first != nil && !i.timer.Armed() {
		i.b.h.SetTimer(&i.timer, first.Value.(*conn).used.Add(i.max))
	}
}

func (i *idleConns) expire() {
	for {
		first := i.order.Front()
		if first == nil {
			return
		}
		c := first.Value.(*conn)
		if i.b.h.Now().Sub(c.used) < i.max {
			i.arm()
			return
		}
		i.b.h.Logf(engine.Debug, "closing connection of %s: nothing was received or sent for %s", c.peer, i.max)
		c.close()
	}
}
