package control

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/view"
)

// onAlterPartition handles the ISR changes that a leader requests
// (ReplicationControlManager.alterPartition, versions 2 and 3).
func (c *controller) onAlterPartition(to quorum.Responder, req *kmsg.AlterPartitionRequest) {
	resp := req.ResponseKind().(*kmsg.AlterPartitionResponse)
	if resp.ErrorCode = c.checkEpoch(req.BrokerID, req.BrokerEpoch); resp.ErrorCode != 0 {
		c.respond(to, req, resp)
		return
	}
	d := c.decide()
	for i := range req.Topics {
		topic := &req.Topics[i]
		ot := kmsg.NewAlterPartitionResponseTopic()
		ot.TopidID = topic.TopicID
		t := d.image().TopicByID(topic.TopicID)
		for k := range topic.Partitions {
			asked := &topic.Partitions[k]
			out := kmsg.NewAlterPartitionResponseTopicPartition()
			out.Partition = asked.Partition
			if t == nil {
				out.ErrorCode = kerr.UnknownTopicID.Code
			} else {
				c.alterPartition(d, req, t, asked, &out)
			}
			ot.Partitions = append(ot.Partitions, out)
		}
		resp.Topics = append(resp.Topics, ot)
	}
	if !d.commit() {
		resp.Topics, resp.ErrorCode = nil, kerr.UnknownServerError.Code
	}
	c.respond(to, req, resp)
}

func (c *controller) alterPartition(d *decision, req *kmsg.AlterPartitionRequest, t *image.Topic,
	asked *kmsg.AlterPartitionRequestTopicPartition, out *kmsg.AlterPartitionResponseTopicPartition) {
	p := d.image().TopicByID(t.ID).Partition(asked.Partition)
	members := requestedISR(req.Version, asked)
	if out.ErrorCode = c.validateAlterPartition(d, req.BrokerID, p, asked, members); out.ErrorCode != 0 {
		return
	}
	if c.h.Observed() {
		c.h.Emit(view.AlterPartitionAccepted{TP: view.TP{Topic: t.Name, ID: view.TopicID(t.ID), Partition: asked.Partition},
			Broker: req.BrokerID, AskedLeaderEpoch: asked.LeaderEpoch, LeaderEpoch: p.LeaderEpoch,
			AskedPartitionEpoch: asked.PartitionEpoch, PartEpochNow: p.PartitionEpoch, ISR: slices.Clone(members)})
	}
	x := c.newChange(d, t, asked.Partition, p, image.NoLeader)
	x.isr, x.recovery = nil, asked.LeaderRecoveryState
	if c.trialSettingEnabled(configs.AwaitedMinISR) {
		x.minISR = c.minISROfLeader(t.Name, p.Leader, x.minISR)
	}
	for _, m := range members {
		x.isr = append(x.isr, m.Broker)
	}
	rec := x.record(c)
	if rec != nil {
		d.add(rec)
		p = p.Merge(rec)
		if rec.Leader != image.NoLeaderChange && rec.Leader != req.BrokerID {
			// The change completed a reassignment that moves the leadership. It was applied,
			// but the response is an error, so that the old leader waits for the metadata.
			out.ErrorCode = kerr.NewLeaderElected.Code
			return
		}
	}
	out.LeaderID, out.LeaderEpoch, out.PartitionEpoch = p.Leader, p.LeaderEpoch, p.PartitionEpoch
	out.ISR, out.LeaderRecoveryState = nonNil(p.ISR), p.RecoveryState
}

// requestedISR is the ISR in the request. Before version 3 it has no broker epochs.
func requestedISR(version int16, asked *kmsg.AlterPartitionRequestTopicPartition) []view.ISRMember {
	var out []view.ISRMember
	if version < 3 {
		for _, b := range asked.NewISR {
			out = append(out, view.ISRMember{Broker: b, Epoch: -1})
		}
		return out
	}
	for _, m := range asked.NewEpochISR {
		out = append(out, view.ISRMember{Broker: m.BrokerID, Epoch: m.BrokerEpoch})
	}
	return out
}

// validateAlterPartition validates a request in the order of Kafka (validateAlterPartitionData).
// If the epoch in the request is higher than the controller's, the controller's own state is
// stale (KAFKA-14154).
func (c *controller) validateAlterPartition(d *decision, broker int32, p *image.Partition,
	asked *kmsg.AlterPartitionRequestTopicPartition, members []view.ISRMember) int16 {
	switch {
	case p == nil:
		return kerr.UnknownTopicOrPartition.Code
	case asked.LeaderEpoch > p.LeaderEpoch || asked.PartitionEpoch > p.PartitionEpoch:
		c.h.Probe("control.isr.ahead")
		return kerr.NotController.Code
	case asked.LeaderEpoch < p.LeaderEpoch:
		c.h.Probe("control.isr.old-leader")
		return kerr.FencedLeaderEpoch.Code
	case broker != p.Leader:
		return kerr.InvalidRequest.Code
	case asked.PartitionEpoch < p.PartitionEpoch:
		c.h.Probe("control.isr.outdated")
		return kerr.InvalidUpdateVersion.Code
	case !validISR(p, members):
		return kerr.InvalidRequest.Code
	case asked.LeaderRecoveryState != image.Recovered && asked.LeaderRecoveryState != image.Recovering:
		return kerr.InvalidRequest.Code
	case asked.LeaderRecoveryState == image.Recovering && (len(members) > 1 || p.RecoveryState == image.Recovered):
		return kerr.InvalidRequest.Code
	case !c.eligible(d, members):
		c.h.Probe("control.isr.ineligible")
		return kerr.IneligibleReplica.Code
	}
	return 0
}

// validISR reports whether an ISR contains only replicas, no duplicates, and the leader.
func validISR(p *image.Partition, members []view.ISRMember) bool {
	leads := false
	for i, m := range members {
		leads = leads || m.Broker == p.Leader
		twice := slices.ContainsFunc(members[:i], func(o view.ISRMember) bool { return o.Broker == m.Broker })
		if twice || !slices.Contains(p.Replicas, m.Broker) {
			return false
		}
	}
	return leads
}

// eligible reports whether every member is registered, unfenced and not shutting down, and has
// the broker epoch that the leader sent (KIP-841, KIP-903).
func (c *controller) eligible(d *decision, members []view.ISRMember) bool {
	for _, m := range members {
		if b := d.image().Broker(m.Broker); !b.Active() || m.Epoch != -1 && m.Epoch != b.Epoch {
			return false
		}
	}
	return true
}
