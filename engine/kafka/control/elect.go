package control

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/internal/kafka/wire"
)

// maxBalance is the maximum number of preferred leaders that are elected at a time
// (MAX_ELECTIONS_PER_IMBALANCE).
const maxBalance = 1000

// onBalance moves leadership back to the preferred replicas (auto.leader.rebalance.enable).
func (c *controller) onBalance() {
	if !c.active {
		return
	}
	c.arm(&c.balanceTimer, c.cfg.LeaderImbalance)
	d := c.decide()
	c.eachPartition(d, func(t *image.Topic, id int32, p *image.Partition) {
		if p.Leader == p.Replicas[0] || len(d.records) >= maxBalance {
			return
		}
		x := c.newChange(d, t, id, p, image.NoLeader)
		if slices.Contains(p.ISR, p.Replicas[0]) && x.acceptable(p.Replicas[0]) {
			x.elect = electPreferred
			if rec := x.record(c); rec != nil {
				d.add(rec)
			}
		}
	})
	d.commit()
}

// onUncleanCheck tries to elect leaders for partitions without one. Their topics may allow
// unclean elections since the last check.
func (c *controller) onUncleanCheck() {
	if !c.active {
		return
	}
	c.arm(&c.uncleanTimer, c.cfg.UncleanCheck)
	d := c.decide()
	c.electLeaderless(d)
	d.commit()
}

// onElectLeaders elects leaders at the request of an administrator (KIP-460): preferred
// leaders, or unclean ones for partitions without a leader.
func (c *controller) onElectLeaders(to quorum.Responder, req *kmsg.ElectLeadersRequest) {
	resp := req.ResponseKind().(*kmsg.ElectLeadersResponse)
	if req.Topics != nil && len(req.Topics) == 0 { // as in QuorumController, which checks nothing then
		c.respond(to, req, resp)
		return
	}
	if req.ElectionType != 0 && req.ElectionType != 1 {
		bad := apiErrorf(kerr.InvalidRequest, "Unknown election type %d", req.ElectionType)
		resp.ErrorCode = bad.code
		for _, t := range req.Topics {
			ot := electionOf(t.Topic)
			for _, id := range t.Partitions {
				ot.Partitions = append(ot.Partitions, electionResult(id, bad))
			}
			resp.Topics = append(resp.Topics, ot)
		}
		c.respond(to, req, resp)
		return
	}
	d := c.decide()
	all := req.Topics == nil
	wanted := req.Topics
	if all {
		for _, t := range d.image().Topics() {
			w := kmsg.NewElectLeadersRequestTopic()
			w.Topic = t.Name
			for id := range t.Partitions {
				w.Partitions = append(w.Partitions, int32(id))
			}
			wanted = append(wanted, w)
		}
	}
	for _, w := range wanted {
		ot := electionOf(w.Topic)
		for _, id := range w.Partitions {
			bad := c.electOnDemand(d, w.Topic, id, req.ElectionType == 1)
			if all && bad != nil && bad.code == kerr.ElectionNotNeeded.Code {
				continue
			}
			ot.Partitions = append(ot.Partitions, electionResult(id, bad))
		}
		resp.Topics = append(resp.Topics, ot)
	}
	if !d.commit() {
		resp.Topics, resp.ErrorCode = nil, kerr.PolicyViolation.Code
	}
	c.respond(to, req, resp)
}

func electionOf(topic string) kmsg.ElectLeadersResponseTopic {
	t := kmsg.NewElectLeadersResponseTopic()
	t.Topic, t.Partitions = topic, []kmsg.ElectLeadersResponseTopicPartition{}
	return t
}

func electionResult(id int32, bad *apiError) kmsg.ElectLeadersResponseTopicPartition {
	p := kmsg.NewElectLeadersResponseTopicPartition()
	p.Partition = id
	if bad != nil {
		p.ErrorCode, p.ErrorMessage = bad.code, bad.message()
	}
	return p
}

func (c *controller) electOnDemand(d *decision, topic string, id int32, unclean bool) *apiError {
	plain := func(e *kerr.Error) *apiError { return apiErrorf(e, "%s", wire.ErrorText(e.Code)) }
	t := d.image().Topic(topic)
	if t == nil {
		return apiErrorf(kerr.UnknownTopicOrPartition, "No such topic as %s", topic)
	}
	p := t.Partition(id)
	switch {
	case p == nil:
		return apiErrorf(kerr.UnknownTopicOrPartition, "No such partition as %s-%d", topic, id)
	case unclean && p.Leader != image.NoLeader, !unclean && p.Leader == p.Replicas[0]:
		return plain(kerr.ElectionNotNeeded)
	}
	x := c.newChange(d, t, id, p, image.NoLeader)
	x.elect = electPreferred
	if unclean {
		x.elect = electUnclean
	}
	rec := x.record(c)
	if rec == nil || rec.Leader < 0 {
		if unclean {
			return plain(kerr.EligibleLeadersNotAvailable)
		}
		return plain(kerr.PreferredLeaderNotAvailable)
	}
	d.add(rec)
	return nil
}
