package invariant

import (
	"slices"

	"trial/checks/internal/pace"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/engine/timers"
)

// contact is what the active controller has received from a broker.
type contact struct {
	last           clock.Instant // its latest heartbeat or registration
	heartbeat      clock.Instant // a repeated registration does not extend a session
	ready          clock.Instant // its first heartbeat after which it must be unfenced
	readyFor       int64         // the metadata offset of the change that fenced it then
	leaving        bool          // its latest heartbeat asked to be fenced or to shut down
	fenceableBelow int64         // see noteFenceable
}

// activeController is the controller that last received heartbeats or appended records.
type activeController struct {
	node  int
	epoch int32
	since clock.Instant // its first fact
}

// overdueChange is a change of a broker that the records of a controller below an offset must contain.
type overdueChange struct {
	broker, by int
	epoch      int32 // of the controller
	end        int64
	regOffset  int64 // latest change of the broker that was known then
	since      clock.Instant
	unfence    bool
}

// leads returns the active controller after a fact of node n. A new controller has received no heartbeat
// yet. It may also have overwritten the records with which the previous one unfenced brokers.
func (c *Checker) leads(n int, epoch int32) *activeController {
	if a := &c.active; epoch > a.epoch {
		*a = activeController{n, epoch, c.now}
		for i := range c.nodes {
			c.nodes[i].contact.readyFor = -1
		}
	}
	return &c.active
}

// onBrokerContact stores the heartbeat of a broker. If the broker has applied the metadata up to its
// registration, it is unfenced at once, although the metadata may have changed since.
func (c *Checker) onBrokerContact(n int, f *view.BrokerContact) {
	if c.leads(n, f.Epoch).epoch != f.Epoch {
		return
	}
	b := &c.nodes[c.node(f.ID)]
	if b.contact.last = c.now; f.MetadataOffset >= 0 {
		b.contact.heartbeat = c.now
	}
	b.contact.leaving = f.WantFence || f.WantShutdown
	switch ready := f.MetadataOffset >= f.RegisteredAt && !f.WantFence && !f.WantShutdown; {
	case !ready || !b.registered || !b.fenced || b.epoch != f.BrokerEpoch:
		b.contact.readyFor = -1
	case b.contact.readyFor != b.regOffset:
		b.contact.ready, b.contact.readyFor = c.now, b.regOffset
	}
}

// OnUnparked moves the heartbeats of the brokers, whose sessions have not aged for some time.
func (c *Checker) OnUnparked(now clock.Instant, d clock.Duration) {
	for i := range c.nodes {
		x := &c.nodes[i].contact
		x.last, x.heartbeat = min(x.last.Add(d), now), min(x.heartbeat.Add(d), now)
	}
}

// fenceLimit is broker.session.timeout.ms and the interval at which the controller checks it (maybeFenceStaleBroker).
func (c *Checker) fenceLimit() clock.Duration { return c.cfg.Timeouts.BrokerSession*9/8 + pace.Slack }

// noteOverdue notes which brokers the active controller must have fenced or unfenced when it appends
// other records. V12 compares the committed log with that, so the time until the commit does not count.
func (c *Checker) noteOverdue(n int, f *view.ControllerImage) {
	a := c.leads(n, f.Epoch)
	if a.epoch != f.Epoch || c.nodes[n].Halted() {
		return
	}
	from := max(a.since, c.nodes[n].Since)
	for i := range c.nodes {
		b := &c.nodes[i]
		o := overdueChange{broker: i, by: n, epoch: f.Epoch, end: f.Offset, regOffset: b.regOffset, unfence: b.fenced}
		o.since = max(from, b.contact.last)
		limit := c.fenceLimit()
		if b.fenced {
			o.since, limit = max(from, b.contact.ready), pace.Slack // the heartbeat itself unfences it
		}
		if !b.registered || b.fenced && b.contact.readyFor != b.regOffset {
			continue
		}
		c.r.v12.Evaluated++
		known := func(x overdueChange) bool { return x.broker == i && x.epoch == f.Epoch && x.regOffset == b.regOffset }
		deadline := o.since.Add(limit)
		if !o.unfence {
			deadline = c.nodes[n].Deadline(timers.BrokerSession, deadline, pace.Slack)
		}
		if c.now > deadline && !slices.ContainsFunc(c.overdueChanges, known) {
			c.overdueChanges = append(c.overdueChanges, o)
		}
	}
}

// checkOverdue checks V12 when the metadata below an offset is committed and applied.
func (c *Checker) checkOverdue(applied int64) {
	if len(c.overdueChanges) == 0 {
		return
	}
	for _, o := range c.overdueChanges {
		i, b := c.meta.committedAt(o.end-1), &c.nodes[o.broker]
		if o.end > applied || i == c.meta.committed.Len() || c.meta.committed.At(i).LeaderEpoch != o.epoch || b.regOffset != o.regOffset {
			continue // not committed yet, overwritten by another controller, or done
		}
		if o.unfence {
			c.failAs(subject{node: c.id(o.by)}, c.r.v12, "n%d, active controller of epoch %d, has not unfenced n%d, although it has received heartbeats since %v from which the broker has applied its registration (limit: %v)",
				c.id(o.by), o.epoch, b.id, o.since, pace.Slack)
		} else {
			c.failAs(subject{node: c.id(o.by)}, c.r.v12, "n%d, active controller of epoch %d, has not fenced n%d, although it has received no heartbeat from it since %v (limit: %v)",
				c.id(o.by), o.epoch, b.id, o.since, c.fenceLimit())
		}
	}
	c.overdueChanges = slices.DeleteFunc(c.overdueChanges, func(o overdueChange) bool { return o.end <= applied })
}
