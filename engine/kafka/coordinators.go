package kafka

import (
	"math"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/internal/share/state"
	"trial/internal/kafka/javahash"
	"trial/internal/kafka/wire"
)

// The topics whose leaders coordinate groups, transactions and share partitions.
const (
	groupTopic = "__consumer_offsets"
	txnTopic   = "__transaction_state"
	shareTopic = "__share_group_state"
)

// updateCoordinator starts or stops the coordinator of a partition, as the newest
// registration of the partition requires. In a new leader epoch it loads the partition
// again, because another leader may have written meanwhile.
func (b *Broker) updateCoordinator(p *hosted) {
	if !internalTopic(p.tp.Topic) {
		return
	}
	leads := p.reg.Leader == b.cfg.NodeID
	if p.shard != nil && (!leads || p.shard.LeaderEpoch() != p.reg.LeaderEpoch) {
		p.stopCoordinator()
	}
	if leads && p.shard == nil {
		setting, machine := b.coordinators(p.tp.Topic)
		p.shard = coord.New(b.h, p.part, p.reg.LeaderEpoch, setting, machine)
	}
}

// coordinators returns the settings and the constructor of the coordinators of a
// topic.
func (b *Broker) coordinators(topic string) (setting func() coord.Settings, machine func(coord.Writer) coord.StateMachine) {
	timeout, load, machine := "offsets.commit.timeout.ms", "offsets.load.buffer.size", b.newGroups
	switch topic {
	case txnTopic:
		timeout, load, machine = "request.timeout.ms", "transaction.state.log.load.buffer.size", b.newTxns
	case shareTopic:
		timeout, load, machine = "share.coordinator.write.timeout.ms", "share.coordinator.load.buffer.size", b.newShareCoordinator
	}
	return func() coord.Settings {
		return coord.Settings{Timeout: b.settings.ms(timeout), LoadBytes: int(b.settings.long(load))}
	}, machine
}

// stopCoordinator stops the coordinator of the partition, if there is one.
func (p *hosted) stopCoordinator() {
	if p.shard != nil {
		p.shard.End()
		p.shard = nil
	}
}

// coordinatorOf returns the coordinator of a key, or the error code for the client.
func (b *Broker) coordinatorOf(topic, key string) (coord.StateMachine, int16) {
	t := b.image.Topic(topic)
	if t == nil {
		return nil, kerr.NotCoordinator.Code
	}
	p := b.parts.get(t.ID, coordinatorPartition(t, key))
	if p == nil || p.shard == nil {
		return nil, kerr.NotCoordinator.Code
	}
	return p.shard.StateMachine()
}

// coordinatorPartition is the partition of a group or a transactional id
// (GroupCoordinatorService.partitionFor, TransactionStateManager.partitionFor).
func coordinatorPartition(t *image.Topic, key string) int32 {
	h := int64(javahash.String(key))
	if h == math.MinInt32 { // Utils.abs
		h = 0
	}
	return int32(max(h, -h) % int64(len(t.Partitions)))
}

// handleFindCoordinator answers FindCoordinator 0-6 (KafkaApis.handleFindCoordinator).
// The first request creates the topic.
func handleFindCoordinator(r *request) {
	req := r.body.(*kmsg.FindCoordinatorRequest)
	r.b.whenCoordinatorsReady(coordinatorTopic(req.CoordinatorType), func() {
		if !r.dropped() {
			r.findCoordinators(req)
		}
	})
}

func (r *request) findCoordinators(req *kmsg.FindCoordinatorRequest) {
	resp := kmsg.NewPtrFindCoordinatorResponse()
	resp.Version = req.Version
	if req.Version < 4 {
		c := r.findCoordinator(req.CoordinatorType, req.CoordinatorKey)
		resp.NodeID, resp.Host, resp.Port, resp.ErrorCode = c.NodeID, c.Host, c.Port, c.ErrorCode
		if req.Version > 0 {
			resp.ErrorMessage = kmsg.StringPtr(wire.ErrorText(c.ErrorCode))
		}
		r.reply(resp)
		return
	}
	resp.Coordinators = []kmsg.FindCoordinatorResponseCoordinator{}
	for _, key := range req.CoordinatorKeys {
		resp.Coordinators = append(resp.Coordinators, r.findCoordinator(req.CoordinatorType, key))
	}
	r.reply(resp)
}

// coordinatorTopic is the topic of a type of coordinators that clients use, else empty.
func coordinatorTopic(kind int8) string {
	switch kind {
	case 0:
		return groupTopic
	case 1:
		return txnTopic
	}
	return ""
}

// shareCoordinator is the coordinator type of share partitions. Only brokers use it.
const shareCoordinator = 2

func (r *request) findCoordinator(kind int8, key string) kmsg.FindCoordinatorResponseCoordinator {
	b := r.b
	c := kmsg.NewFindCoordinatorResponseCoordinator()
	c.Key, c.NodeID, c.Port, c.ErrorMessage = key, -1, -1, kmsg.StringPtr("")
	refuse := func(code int16) kmsg.FindCoordinatorResponseCoordinator {
		c.ErrorCode = code
		return c
	}
	name := coordinatorTopic(kind)
	if kind == shareCoordinator && r.hdr.Version >= 6 {
		if k, ok := state.ParseKey(key); ok {
			name, key = shareTopic, k.String()
		}
	}
	if name == "" {
		if kind != shareCoordinator {
			c.ErrorMessage = kmsg.StringPtr(wire.ErrorText(kerr.InvalidRequest.Code))
		}
		return refuse(kerr.InvalidRequest.Code)
	}
	t := b.image.Topic(name)
	if t == nil {
		b.autoCreate([]string{name}, nil)
		return refuse(kerr.CoordinatorNotAvailable.Code)
	}
	leader := b.image.Broker(t.Partitions[coordinatorPartition(t, key)].Leader)
	host, port, ok := r.endpoint(leader)
	if !ok || leader.Fenced {
		return refuse(kerr.CoordinatorNotAvailable.Code)
	}
	c.NodeID, c.Host, c.Port = leader.ID, host, port
	return c
}

// topicToCreate describes a topic that a client named, or the topic of a coordinator,
// with the configs that such a topic gets
// (DefaultAutoTopicCreationManager.creatableTopic).
func (b *Broker) topicToCreate(name string) kmsg.CreateTopicsRequestTopic {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic = name
	partitions, replicas := "num.partitions", "default.replication.factor"
	set := func(config, value string) {
		c := kmsg.NewCreateTopicsRequestTopicConfig()
		c.Name, c.Value = config, &value
		t.Configs = append(t.Configs, c)
	}
	switch name {
	case groupTopic:
		partitions, replicas = "offsets.topic.num.partitions", "offsets.topic.replication.factor"
		set("cleanup.policy", "compact")
		set("compression.type", "producer")
		set("segment.bytes", b.settings.str("offsets.topic.segment.bytes"))
	case txnTopic:
		partitions, replicas = "transaction.state.log.num.partitions", "transaction.state.log.replication.factor"
		set("cleanup.policy", "compact")
		set("compression.type", "uncompressed")
		set("min.insync.replicas", b.settings.str("transaction.state.log.min.isr"))
		set("segment.bytes", b.settings.str("transaction.state.log.segment.bytes"))
		set("unclean.leader.election.enable", "false")
	case shareTopic:
		partitions, replicas = "share.coordinator.state.topic.num.partitions", "share.coordinator.state.topic.replication.factor"
		set("cleanup.policy", "delete")
		set("compression.type", "producer")
		set("min.insync.replicas", b.settings.str("share.coordinator.state.topic.min.isr"))
		set("retention.ms", "-1")
		set("segment.bytes", b.settings.str("share.coordinator.state.topic.segment.bytes"))
	}
	t.NumPartitions, t.ReplicationFactor = int32(b.settings.long(partitions)), int16(b.settings.long(replicas))
	return t
}
