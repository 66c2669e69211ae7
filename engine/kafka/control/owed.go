package control

import (
	"slices"
	"strconv"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

// Owed lists the work on the metadata, including that of an active controller.
func (n *Node) Owed(o *view.Owed) {
	n.q.Owed(o)
	applied := n.apply.image.Offset()
	o.If(n.apply.busy || n.apply.transaction || applied < n.q.HW(), "apply committed metadata", applied)
	o.If(n.emit.busy, "write a metadata snapshot", n.emit.id.End)
	if n.emit.bytes >= n.cfg.SnapshotBytes && n.cfg.MaxIdleInterval > 0 { // only the next record starts one
		o.Add(view.Work{What: "begin a metadata snapshot", Step: n.emit.id.End, WaitMs: n.cfg.MaxIdleInterval.Ms()})
	}
	o.If(n.reg.inFlight, "register as a controller", 0)
	for _, ch := range n.channels {
		if len(ch.calls) > 0 {
			o.Add(view.Work{What: "complete a request to the controller as", Of: ch.clientID, Step: int64(ch.calls[0].until)})
		}
	}
	if n.c.active {
		n.c.owed(o)
	}
}

func (c *controller) owed(o *view.Owed) {
	if len(c.pendingResponses) > 0 {
		o.Add(view.Work{What: "respond as the active controller", Step: c.pendingResponses[0].end})
	}
	for _, t := range c.workingImage.Tokens() {
		if c.tokenKey() != "" && t.Expired(c.h.WallMs()) {
			o.Add(view.Work{What: "remove the expired delegation token", Of: t.TokenID, WaitMs: c.tokenMs("delegation.token.expiry.check.interval.ms")})
		}
	}
	for _, t := range c.workingImage.Topics() {
		for i, p := range t.Partitions {
			if w := c.owedChange(p); w.What != "" {
				o.Partition, w.Step = t.Name+"-"+strconv.Itoa(i), int64(p.PartitionEpoch)
				o.Add(w)
			}
		}
	}
}

// owedChange returns the next change of a partition; the zero value if it needs none.
func (c *controller) owedChange(p *image.Partition) view.Work {
	preferred := c.workingImage.Broker(p.Replicas[0])
	switch {
	case len(p.Adding)+len(p.Removing) > 0:
		return view.Work{What: "complete the reassignment"}
	case c.cfg.LeaderImbalance > 0 && p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0]) && preferred.Active() && preferred.DirOnline(p):
		return view.Work{What: "elect the preferred leader", WaitMs: c.cfg.LeaderImbalance.Ms()}
	}
	return view.Work{}
}
