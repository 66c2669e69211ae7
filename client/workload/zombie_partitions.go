package workload

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/internal/kafka/record"
)

// zombieOfLeaders reads with wrong leader epochs. It also plays a producer and its coordinator, so it chooses their
// epochs itself. That producer has no transactions, which a wrong marker could leave open.
type zombieOfLeaders struct {
	*sender
	created            bool
	producer           int64
	epoch, coordinator int32
}

// epochsOfProducer is the number of epochs after which the zombie takes a new producer id.
const epochsOfProducer = 1000

func (z *zombieOfLeaders) step() {
	switch {
	case !z.created:
		z.createTopic()
	case z.run.Ordinary: // only a coordinator chooses the epochs of a producer
		z.read()
	case z.producer < 0 || z.epoch > epochsOfProducer:
		send(z.sender, z.anyBroker(), kmsg.NewPtrInitProducerIDRequest(), func(r *kmsg.InitProducerIDResponse) int16 {
			if r.ErrorCode == 0 {
				z.producer, z.epoch = r.ProducerID, 0
			}
			return r.ErrorCode
		})
	case z.rng.Chance(1, 2):
		z.read()
	case z.rng.Chance(1, 2):
		z.produce(nil, z.producer, int16(z.vary(&z.epoch)))
	default:
		z.mark(kmsg.WriteTxnMarkersRequestMarker{ProducerID: z.producer, ProducerEpoch: int16(z.vary(&z.epoch)), CoordinatorEpoch: z.vary(&z.coordinator)})
	}
}

// vary returns an epoch near the highest one so far.
func (z *zombieOfLeaders) vary(highest *int32) int32 {
	epoch := max(*highest+int32(z.rng.Between(-1, 1)), 0)
	*highest = max(*highest, epoch)
	return epoch
}

func (z *zombieOfLeaders) createTopic() {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Topics = []kmsg.CreateTopicsRequestTopic{{
		Topic: z.name, NumPartitions: 1, ReplicationFactor: int16(z.cfg.Replicas),
		Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "min.insync.replicas", Value: new(strconv.Itoa(z.cfg.MinISR))}},
	}}
	send(z.sender, z.anyBroker(), req, func(r *kmsg.CreateTopicsResponse) int16 {
		z.created = len(r.Topics) == 1 && (r.Topics[0].ErrorCode == 0 || r.Topics[0].ErrorCode == kerr.TopicAlreadyExists.Code)
		return 0
	})
}

func (z *zombieOfLeaders) read() {
	t, index := z.anyPartition()
	node, epoch, _ := z.c.Leader(t.Name, index)
	if z.rng.Chance(1, 4) {
		node = z.anyBroker()
		z.c.RequestUpdate()
	}
	epoch = z.wrong(epoch, 0)
	switch z.rng.Pick(3) {
	case 0:
		req, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.CurrentLeaderEpoch, p.PartitionMaxBytes = index, epoch, 1
		req.Topics = []kmsg.FetchRequestTopic{{Topic: t.Name, TopicID: t.ID, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
		send(z.sender, node, req, ignore)
	case 1:
		req, p := kmsg.NewPtrListOffsetsRequest(), kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.CurrentLeaderEpoch, p.Timestamp = index, epoch, z.rng.Between(-5, 0) // each kind of query
		req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: t.Name, Partitions: []kmsg.ListOffsetsRequestTopicPartition{p}}}
		send(z.sender, node, req, ignore)
	default:
		req, p := kmsg.NewPtrOffsetForLeaderEpochRequest(), kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
		p.Partition, p.CurrentLeaderEpoch, p.LeaderEpoch = index, epoch, epoch
		req.ReplicaID = -1
		req.Topics = []kmsg.OffsetForLeaderEpochRequestTopic{{Topic: t.Name, Partitions: []kmsg.OffsetForLeaderEpochRequestTopicPartition{p}}}
		send(z.sender, node, req, ignore)
	}
}

// anyPartition returns a partition of the first main topic.
func (s *sender) anyPartition() (client.Topic, int32) {
	t, _ := s.c.Topic(s.topics()[0])
	return t, int32(s.rng.Pick(int(max(t.Partitions, 1))))
}

// ownLeader returns the leader of the zombie's topic, or -1.
func (s *sender) ownLeader() int32 {
	s.c.Want(s.name)
	node, _, _ := s.c.Leader(s.name, 0)
	return node
}

// produce sends the first batch of a producer epoch.
func (s *sender) produce(txn *string, producer int64, epoch int16) {
	var b record.Builder
	b.Reset(nil)
	b.SetProducer(producer, epoch, 0)
	if txn != nil {
		b.SetTransactional()
	}
	b.Add(s.startMs, []byte(s.name), []byte{})
	t, _ := s.c.Topic(s.name)
	req := &kmsg.ProduceRequest{TransactionID: txn, Acks: -1, TimeoutMillis: 1000, Topics: []kmsg.ProduceRequestTopic{
		{Topic: s.name, TopicID: t.ID, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: b.Batch()}}},
	}}
	send(s, s.ownLeader(), req, func(r *kmsg.ProduceResponse) int16 {
		if len(r.Topics) == 0 || len(r.Topics[0].Partitions) == 0 {
			return 0
		}
		return r.Topics[0].Partitions[0].ErrorCode
	})
}

// mark sends an abort marker.
func (s *sender) mark(m kmsg.WriteTxnMarkersRequestMarker) {
	if s.run.Ordinary {
		s.pause()
		return
	}
	m.Topics = []kmsg.WriteTxnMarkersRequestMarkerTopic{{Topic: s.name, Partitions: []int32{0}}}
	send(s, s.ownLeader(), &kmsg.WriteTxnMarkersRequest{Markers: []kmsg.WriteTxnMarkersRequestMarker{m}}, ignore)
}
