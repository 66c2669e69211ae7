package client

import "github.com/twmb/franz-go/pkg/kmsg"

// Reassign starts a reassignment of a partition to other replicas, the preferred leader first. With
// nil it cancels the reassignment in progress (KIP-455). The call ends when the reassignment has
// started.
func (a *Admin) Reassign(topic string, partition int32, replicas []int32, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
			p := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
			p.Partition, p.Replicas = partition, replicas
			t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
			t.Topic, t.Partitions = topic, append(t.Partitions, p)
			req.Topics = append(req.Topics, t)
			return req
		},
		done: done,
	})
}

// ElectPreferred makes the preferred replica the leader of a partition (KIP-460). It does not retry
// after an error: the replica may be the leader already, or not be in the ISR.
func (a *Admin) ElectPreferred(topic string, partition int32, done func(AdminReply)) {
	a.elect(topic, partition, 0, done)
}

// ElectUnclean elects any replica as the leader of a partition that has no leader, even one that
// lacks committed records.
func (a *Admin) ElectUnclean(topic string, partition int32, done func(AdminReply)) {
	a.elect(topic, partition, 1, done)
}

func (a *Admin) elect(topic string, partition int32, kind int8, done func(AdminReply)) {
	a.start(&adminCall{
		build: func() kmsg.Request {
			req := kmsg.NewPtrElectLeadersRequest()
			req.ElectionType = kind
			t := kmsg.NewElectLeadersRequestTopic()
			t.Topic, t.Partitions = topic, []int32{partition}
			req.Topics = append(req.Topics, t)
			return req
		},
		final: anyCode,
		done:  done,
	})
}
