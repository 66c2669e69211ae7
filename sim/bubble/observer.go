package bubble

import (
	"time"

	"trial/sim/cluster/world"
	"trial/sim/linux/clientlink"
)

// Observer sees the Kafka frames between client nodes and brokers, as the clients see them. So it
// knows which requests a client sent and which responses it received, for every client library. The
// driver calls it, one call at a time, in the order of the events. It must not call methods of
// Cluster, and must copy what it keeps of a frame. Frames have no length prefix.
//
// at is the virtual time since the start (Cluster.Now), machine the client node. conn is unique for each
// connection of a run.
type Observer interface {
	// Opened is called when a connection to the broker with this advertised address is
	// established.
	Opened(at time.Duration, machine string, conn int, broker string)
	// Sent is called when a client node sends a frame. The broker may never receive it.
	Sent(at time.Duration, machine string, conn int, frame []byte)
	// Received is called when a frame of a broker reaches a client that has not closed the
	// connection.
	Received(at time.Duration, machine string, conn int, frame []byte)
	// Closed is called once for each established connection that the client closes or that
	// breaks during the run. No other call with this conn follows.
	Closed(at time.Duration, machine string, conn int)
}

// The tap of the run sees the same frames as an Observer.

// beforeSending lets the faults begin that wait for one of the requests or calls.
func (d *driver) beforeSending(orders []order) {
	for _, o := range orders {
		if calls := len(o.frames) > 0 && o.c.link != nil && o.c.link.Callee != ""; (o.dial || calls) && d.broken == nil {
			o.c.n.retried()
		}
		for _, frame := range o.frames {
			if (o.c.seen || o.c.stream && !o.c.over) && d.broken == nil {
				o.c.link.Leaving(frame)
			}
		}
	}
}

// beforeReceiving lets the faults begin that wait for a response.
func (d *driver) beforeReceiving(c *Conn, r clientlink.Response) {
	if d.broken == nil && !d.quit {
		c.link.Arriving(r)
	}
}

func (d *driver) sawSent(c *Conn, frame []byte) {
	if !c.seen {
		return
	}
	if d.tap.Sent(time.Duration(d.now()), c.num, frame); d.observe != nil {
		d.observe.Sent(time.Duration(d.now()), c.n.name, c.num, frame)
	}
}

// sawArrival reports an event that a client is about to receive. frame still has its length prefix. A fault may end
// the process of the client.
func (d *driver) sawArrival(a arrival) {
	switch c := a.c; {
	case c.stream:
		if a.frame != nil && !c.over && !c.closed() {
			d.beforeReceiving(c, clientlink.Response{})
		}
	case a.open:
		c.seen = true
		if d.tap.Opened(c.num, int32(world.GuestID(c.n.index)), c.n.name, c.to); d.observe != nil {
			d.observe.Opened(time.Duration(d.now()), c.n.name, c.num, c.to)
		}
	case a.frame != nil && c.seen && !c.closed():
		r := clientlink.TapResponse(d.tap, time.Duration(d.now()), c.num, a.frame[4:])
		if d.observe != nil {
			d.observe.Received(time.Duration(d.now()), c.n.name, c.num, a.frame[4:])
		}
		d.beforeReceiving(c, r)
	}
}

func (d *driver) sawEnd(c *Conn) {
	if !c.seen {
		return
	}
	c.seen = false
	if d.tap.Closed(time.Duration(d.now()), c.num); d.observe != nil {
		d.observe.Closed(time.Duration(d.now()), c.n.name, c.num)
	}
}
