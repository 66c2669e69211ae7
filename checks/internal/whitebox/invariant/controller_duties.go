package invariant

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine/kafka/view"
)

// checkActive checks W14: only the leader of the quorum acts as the controller.
func (c *Checker) checkActive(n int, did string) {
	c.r.w14.Evaluated++
	if v := c.meta.voter(n); v.role != "leader" && v.role != "" {
		c.r.w14.Fail(-1, c.now, nil, "n%d %s as the active controller, but its role in quorum epoch %d is %s", c.id(n), checks.Words(did), v.epoch, checks.Words(v.role))
	}
}

// checkGranted checks W14 for a granted vote or pre-vote: the candidate's log is at least as new as the voter's, a leader grants
// none, and a vote is in the file quorum-state.
func (c *Checker) checkGranted(x *traffic.Exchange, req *kmsg.VoteRequest, resp *kmsg.VoteResponse) {
	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 || !resp.Topics[0].Partitions[0].VoteGranted {
		return
	}
	n, asked := c.node(x.Node), &req.Topics[0].Partitions[0]
	v, r := c.meta.voter(n), c.meta.rep(n)
	var own epochEnd
	// A voter that has followed the winner since its vote repeats that vote, whatever it has fetched.
	if len(r.log) > 0 && !r.damaged() && (asked.PreVote || !v.knewLeader) {
		own = epochEnd{r.log[len(r.log)-1].LeaderEpoch, r.end}
	}
	c.r.w14.Evaluated++
	switch {
	case v.role == "leader":
		c.r.w14.Fail(-1, x.Now, nil, "n%d granted its vote to n%d, but it leads quorum epoch %d", x.Node, asked.CandidateID, v.epoch)
	case asked.LastOffsetEpoch < own.epoch || asked.LastOffsetEpoch == own.epoch && asked.LastOffset < own.end:
		c.r.w14.Fail(-1, x.Now, nil, "n%d granted its vote to n%d, whose log ends at offset %d in epoch %d, but its own log ends at offset %d in epoch %d",
			x.Node, asked.CandidateID, asked.LastOffset, asked.LastOffsetEpoch, own.end, own.epoch)
	case !asked.PreVote && (v.stored.Epoch < asked.CandidateEpoch || v.stored.Epoch == asked.CandidateEpoch && v.stored.Vote != asked.CandidateID):
		c.r.w14.Fail(-1, x.Now, nil, "n%d granted its vote in quorum epoch %d to n%d, but its file quorum-state has epoch %d and a vote for %d (-1: none)",
			x.Node, asked.CandidateEpoch, asked.CandidateID, v.stored.Epoch, v.stored.Vote)
	}
}

// checkContact checks W8 for a heartbeat that a controller accepts: it is from the registered incarnation. It also notes whether the
// broker may be unfenced.
func (c *Checker) checkContact(n int, f *view.BrokerContact) {
	c.checkActive(n, "accepted a heartbeat or registration")
	b := &c.nodes[c.node(f.ID)]
	if c.r.w8.Evaluated++; f.Epoch >= c.meta.latest && f.BrokerEpoch < b.epoch {
		c.r.w8.Fail(-1, c.now, nil, "controller n%d accepted a heartbeat of n%d with broker epoch %d, but the current broker epoch is %d", c.id(n), f.ID, f.BrokerEpoch, b.epoch)
	}
	if b.caughtUp == nil {
		b.caughtUp = map[int64]bool{}
	}
	b.caughtUp[f.BrokerEpoch] = b.caughtUp[f.BrokerEpoch] || f.MetadataOffset >= f.RegisteredAt && !f.WantFence
}

// noteFenceable notes which brokers a controller may fence with the records that it has appended: those that have asked for it, or
// have been silent. Half of the session timeout is enough, because the controller's clock may be fast.
func (c *Checker) noteFenceable(n int, f *view.ControllerImage) {
	timeout := c.cfg.Timeouts.BrokerSession
	if ms, err := strconv.ParseInt(c.nodes[n].static["broker.session.timeout.ms"], 10, 64); err == nil {
		timeout = clock.Ms(ms)
	}
	for i := range c.nodes {
		b := &c.nodes[i]
		if f.Epoch < c.active.epoch || b.contact.leaving || c.now.Sub(max(b.contact.heartbeat, c.meta.voter(n).since)) >= timeout/2 {
			b.contact.fenceableBelow = max(b.contact.fenceableBelow, f.Offset)
		}
	}
}

// checkFencing checks W10 for a record that fences or unfences a registered broker.
func (c *Checker) checkFencing(b *node, f *view.BrokerRegistered) {
	caughtUp, heard := b.caughtUp[f.Epoch]
	if !heard || b.fenced == f.Fenced {
		return
	}
	c.r.w10.Evaluated++
	switch {
	case f.Fenced && !f.Stopping && f.Offset >= b.contact.fenceableBelow:
		c.r.w10.Fail(-1, c.now, &checks.Subject{Node: f.ID}, "n%d was fenced at metadata offset %d, but its session at the active controller had not expired, and it had not asked to be fenced or to shut down", f.ID, f.Offset)
	case !f.Fenced && !caughtUp:
		c.r.w10.Fail(-1, c.now, &checks.Subject{Node: f.ID}, "n%d was unfenced at metadata offset %d, but it had not applied the metadata up to its registration, or wanted to stay fenced", f.ID, f.Offset)
	}
}

// checkLeadership checks a partition after a complete batch of metadata. The batch that makes an election necessary or possible
// contains it (V12), and an unclean election is the last resort, even if it happens to lose no record (W2).
func (c *Checker) checkLeadership(p *partition) {
	unclean := p.unresolved && p.reg.unclean
	if c.resolve(p); unclean && p.alive >= 0 && p.alive != p.reg.leader {
		c.r.w2.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "n%d was elected uncleanly as the leader of %s at metadata offset %d, but n%d was alive and in the ISR or ELR", p.reg.leader, p.name, p.reg.offset, p.alive)
	}
	c.r.v12.Evaluated++
	if b := c.broker(p.reg.leader); b != nil && b.caughtUp[b.epoch] && b.lacks(&p.reg) {
		c.r.v12.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "n%d still leads %s, although the metadata says that the log directory of its replica has failed", b.id, p.name)
	}
	if p.reg.leader >= 0 || p.reg.dirChanged {
		return
	}
	candidates := p.reg.isr
	if len(candidates) == 0 {
		candidates = p.reg.elr
	}
	if i := slices.IndexFunc(candidates, func(m int32) bool { return c.mayLead(p, m) && c.broker(m).caughtUp[c.broker(m).epoch] }); i >= 0 {
		c.r.v12.Fail(-1, c.now, &checks.Subject{Partition: p.name}, "%s has no leader at metadata offset %d, although n%d is in its %s and is not fenced", p.name, c.metaSeen, candidates[i], checks.Words(p.memberOf(candidates[i])))
	}
}
