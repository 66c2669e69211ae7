package control

import (
	"cmp"
	"slices"

	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/plog"
)

// Inconsistency describes an invariant that a node of the metadata quorum breaks between two events, or returns "".
func Inconsistency(n *Node) string {
	if n.stopped {
		return ""
	}
	for _, ch := range n.channels {
		waits := slices.ContainsFunc(ch.calls, func(c *channelCall) bool { return !c.sent })
		if waits && !ch.closed && ch.conn != nil && !ch.retry.Armed() && !ch.moveTimer.Armed() {
			return "a request to the controller is not sent, and has no backoff"
		}
	}
	if r := &n.reg; n.cfg.Controller && n.Image().Feature(metadataVersion) > 0 && !r.registered && !r.inFlight && !r.retry.Armed() {
		return "a controller is not registered, and does not try to"
	}
	return cmp.Or(plog.Inconsistency(n.log), quorum.Inconsistency(n.q), n.c.inconsistency())
}

func (c *controller) inconsistency() string {
	switch q := c.n.q; {
	case !c.active && len(c.pendingResponses) > 0:
		return "responses wait at a former controller"
	case !c.active:
	case !q.Leading() || c.epoch != q.Epoch():
		return "the active controller does not lead the quorum"
	case !c.staleTimer.Armed():
		return "the active controller does not look for expired sessions"
	case len(c.pendingResponses) > 0 && c.pendingResponses[0].end <= c.n.Image().Offset():
		return "a response waits for records that are applied"
	}
	return ""
}
