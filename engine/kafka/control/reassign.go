package control

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/weakness"
)

// onReassign starts or cancels reassignments of partitions (KIP-455,
// ReplicationControlManager.alterPartitionReassignments). A reassignment is complete when the
// new replicas are in sync, see partitionChange.completeReassignment.
func (c *controller) onReassign(to quorum.Responder, req *kmsg.AlterPartitionAssignmentsRequest) {
	resp := req.ResponseKind().(*kmsg.AlterPartitionAssignmentsResponse)
	resp.AllowReplicationFactorChange = req.AllowReplicationFactorChange
	resp.Topics = []kmsg.AlterPartitionAssignmentsResponseTopic{}
	if len(req.Topics) == 0 {
		resp.AllowReplicationFactorChange = true
		resp.ErrorMessage = kmsg.StringPtr("") // as in QuorumController, which does not process an empty request
	}
	d := c.decide()
	for i := range req.Topics {
		asked := &req.Topics[i]
		ot := kmsg.NewAlterPartitionAssignmentsResponseTopic()
		ot.Topic, ot.Partitions = asked.Topic, []kmsg.AlterPartitionAssignmentsResponseTopicPartition{}
		for _, p := range asked.Partitions {
			op := kmsg.NewAlterPartitionAssignmentsResponseTopicPartition()
			op.Partition = p.Partition
			if bad := c.reassign(d, asked.Topic, &p, req.Version < 1 || req.AllowReplicationFactorChange); bad != nil {
				op.ErrorCode, op.ErrorMessage = bad.code, bad.message()
			}
			ot.Partitions = append(ot.Partitions, op)
		}
		resp.Topics = append(resp.Topics, ot)
	}
	c.commitAndRespond(d, to, req, resp, false)
}

func (c *controller) reassign(d *decision, topic string, asked *kmsg.AlterPartitionAssignmentsRequestTopicPartition, anyFactor bool) *apiError {
	t := d.image().Topic(topic)
	if t == nil {
		return apiErrorf(kerr.UnknownTopicOrPartition, "Unable to find a topic named %s.", topic)
	}
	p := t.Partition(asked.Partition)
	if p == nil {
		return apiErrorf(kerr.UnknownTopicOrPartition, "Unable to find partition %s:%d.", topic, asked.Partition)
	}
	x := c.newChange(d, t, asked.Partition, p, image.NoLeader)
	if asked.Replicas == nil {
		if bad := x.revert(); bad != nil {
			return bad
		}
	} else {
		if bad := checkReplicas(d.image(), asked.Replicas); bad != nil {
			return bad
		}
		if n := len(p.Replicas) - len(p.Removing); n != len(asked.Replicas) && !anyFactor { // KIP-860
			return apiErrorf(kerr.InvalidReplicationFactor, "The replication factor is changed from %d to %d", n, len(asked.Replicas))
		}
		x.setTargetReplicas(asked.Replicas)
	}
	rec := x.record(c)
	if rec == nil {
		return nil
	}
	if slices.Contains(p.ELR, rec.Leader) && !slices.Contains(p.Replicas, rec.Leader) {
		// A former replica is still in the ELR, and would lead with an empty log. Kafka is saved by an exception here:
		// LeaderAcceptor asks for the replica's directory.
		return apiErrorf(kerr.UnknownServerError, "Replica %d is not assigned to this partition.", rec.Leader)
	}
	d.add(rec)
	return nil
}

// safeLeaders are the replicas from which the next leader must come to avoid the loss of committed
// records: the ISR, else the ELR, else the last known leader.
func (x *partitionChange) safeLeaders() []int32 {
	switch {
	case len(x.p.ISR) > 0:
		return x.p.ISR
	case len(x.p.ELR) > 0:
		return x.p.ELR
	default:
		return x.p.LastKnownELR
	}
}

// setTargetReplicas sets new target replicas. A replica that an unfinished reassignment was
// adding, and that is no longer wanted, is removed at once, unless only such replicas can lead.
// So the reassignment can always be cancelled. (Kafka's KRaft controller removes it together
// with the others, and loses the information that it is not one of the original replicas.)
func (x *partitionChange) setTargetReplicas(replicas []int32) {
	original, dropped := without(x.p.Replicas, x.p.Adding...), without(x.p.Adding, replicas...)
	x.adding, x.removing = sortedDifference(replicas, original), sortedDifference(original, replicas)
	survives := func(ids []int32) bool { return len(ids) == 0 || !containsAll(dropped, ids) }
	// Eligible replicas can still crash, so the last known leader must stay too.
	if survives(x.safeLeaders()) && (len(x.p.ISR) > 0 || survives(x.p.LastKnownELR)) {
		x.isr = without(x.p.ISR, dropped...)
	} else {
		x.removing = slices.Concat(x.removing, dropped)
	}
	x.replicas = slices.Concat(replicas, x.removing)
}

// revert cancels a reassignment and restores the original replicas
// (PartitionReassignmentRevert).
func (x *partitionChange) revert() *apiError {
	if !x.p.Reassigning() {
		return apiErrorf(kerr.NoReassignmentInProgress, "")
	}
	x.replicas, x.isr = without(x.p.Replicas, x.p.Adding...), without(x.p.ISR, x.p.Adding...)
	refusal := apiErrorf(kerr.InvalidReplicaAssignment, "Unable to revert partition assignment for %s:%d because it would require an unclean leader election.", x.name, x.id)
	onlyNew := func(ids []int32) bool { return len(ids) > 0 && containsAll(x.p.Adding, ids) }
	switch {
	case len(x.isr) > 0:
	case x.elect == electUnclean && x.imitates(weakness.UncleanCancellation, x.replicas[0]):
		x.isr = []int32{x.replicas[0]} // live or not
	case !x.c.trialSettingEnabled(configs.WeaknessesRepaired): // Kafka ignores the ELR here
		return refusal
	case onlyNew(x.safeLeaders()) || len(x.p.ISR) == 0 && onlyNew(x.p.LastKnownELR):
		// Eligible replicas can still crash, and then only the last known leader can be elected.
		if x.elect != electUnclean || !slices.ContainsFunc(x.replicas, x.acceptable) {
			return refusal
		}
		x.targetELR = nil
	}
	x.removing, x.adding = nil, nil
	return nil
}

// sortedDifference returns the replicas that are in one list and not in the other, in ascending
// order.
func sortedDifference(of, in []int32) []int32 {
	out := without(of, in...)
	slices.Sort(out)
	return out
}

// onListReassignments lists the reassignments in progress.
func (c *controller) onListReassignments(to quorum.Responder, req *kmsg.ListPartitionReassignmentsRequest) {
	resp := req.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
	resp.Topics = []kmsg.ListPartitionReassignmentsResponseTopic{}
	c.eachPartition(c.decide(), func(t *image.Topic, id int32, p *image.Partition) {
		asked := req.Topics == nil || slices.ContainsFunc(req.Topics, func(a kmsg.ListPartitionReassignmentsRequestTopic) bool {
			return a.Topic == t.Name && slices.Contains(a.Partitions, id)
		})
		if !asked || !p.Reassigning() {
			return
		}
		if n := len(resp.Topics); n == 0 || resp.Topics[n-1].Topic != t.Name {
			ot := kmsg.NewListPartitionReassignmentsResponseTopic()
			ot.Topic = t.Name
			resp.Topics = append(resp.Topics, ot)
		}
		op := kmsg.NewListPartitionReassignmentsResponseTopicPartition()
		op.Partition, op.Replicas, op.AddingReplicas, op.RemovingReplicas = id, nonNil(p.Replicas), nonNil(p.Adding), nonNil(p.Removing)
		ot := &resp.Topics[len(resp.Topics)-1]
		ot.Partitions = append(ot.Partitions, op)
	})
	c.respond(to, req, resp)
}
