package sequences

import (
	"fmt"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/kafka/record"
)

// peer plays another broker. It registers, fetches from the node, and changes the ISR of the partitions that it leads. It
// has no listener.
type peer struct {
	*logOf
	id    int32
	epoch int64

	end       int64 // of its copy of partition 0
	lastEpoch int32 // of the last batch there
}

// replicas has a topic with replicas on the node and on two peers. The node leads partition 0 at first, and a peer partition 1.
func replicas(s *sequence) func() {
	l := &logOf{sequence: s}
	x, y, writer := &peer{logOf: l, id: int32(2 * s.number)}, &peer{logOf: l, id: int32(2*s.number + 1)}, l.producer("p")
	minISR := oneOf(s, "1", "2")
	create := &kmsg.CreateTopicsRequest{Version: 7, TimeoutMillis: adminMs, Topics: []kmsg.CreateTopicsRequestTopic{{
		Topic: s.name("a"), NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{1, x.id}}, {Partition: 1, Replicas: []int32{x.id, y.id}}},
		Configs:           []kmsg.CreateTopicsRequestTopicConfig{{Name: "min.insync.replicas", Value: &minISR}},
	}}}
	s.then(x.register, y.register, x.heartbeat, y.heartbeat, func() { s.send(admin, create) })
	return func() {
		switch n := s.IntN(40); {
		case s.image().Topic(s.name("a")) == nil:
			s.then(x.heartbeat, func() { s.send(admin, create) })
		case n < 5:
			writer.produce(s.version(3, 13), oneOf[int32](s, 0, 0, 0, 1))
		case n < 14:
			oneOf(s, x, x, x, y).follow()
		case n < 21:
			oneOf(s, x, y).heartbeat()
		case n < 25:
			alterISR(x, y)
		case n < 29 && minISR == "1": // otherwise Kafka would keep removed replicas in the ELR
			s.reassign(x.id, y.id)
		case n < 31:
			s.send(admin, &kmsg.ElectLeadersRequest{
				Version: s.version(0, 2), ElectionType: int8(s.IntN(2)), TimeoutMillis: adminMs, Topics: []kmsg.ElectLeadersRequestTopic{{Topic: s.name("a"), Partitions: []int32{0, 1}}},
			})
		case n < 34:
			oneOf(s, l.read, l.read, func() { l.deleteRecords(0) })()
		case n < 35:
			s.send(admin, &kmsg.ListPartitionReassignmentsRequest{TimeoutMillis: adminMs})
		case n < 36:
			s.metadata(s.name("a"), false)
		default:
			s.describeTopics()
		}
	}
}

func (p *peer) register() {
	own := [16]byte{1, byte(p.id), byte(p.id >> 8)}
	req := &kmsg.BrokerRegistrationRequest{
		Version: 4, BrokerID: p.id, ClusterID: p.ClusterID, IncarnationID: own, LogDirs: [][16]byte{own}, Rack: new(p.name("r")), PreviousBrokerEpoch: -1,
		Listeners: []kmsg.BrokerRegistrationRequestListener{{Name: "PLAINTEXT", Host: "n1", Port: uint16(p.id)}},
	}
	for _, f := range p.image().Features() {
		req.Features = append(req.Features, kmsg.BrokerRegistrationRequestFeature{Name: f.Name, MaxSupportedVersion: p.image().Feature(f.Name)})
	}
	ask(p.sequence, controller, req, func(r *kmsg.BrokerRegistrationResponse) { p.epoch = r.BrokerEpoch })
}

func (p *peer) heartbeat() {
	b := p.image().Broker(p.id)
	req := &kmsg.BrokerHeartbeatRequest{BrokerID: p.id, BrokerEpoch: p.epoch, CurrentMetadataOffset: math.MaxInt32, WantFence: b != nil && !b.Fenced && !p.oneIn(3)}
	if p.oneIn(20) {
		req.BrokerEpoch = 0
	}
	p.send(controller, req)
}

func (p *peer) partition(index int32) *image.Partition {
	return p.image().Partition(p.name("a"), index)
}

func (p *peer) follow() {
	req := p.newFetch(p.version(12, 14), 0)
	req.ReplicaID, req.IsolationLevel, req.MinBytes = p.id, 0, 1
	in := &req.Topics[0].Partitions[0]
	in.FetchOffset, in.LogStartOffset, in.CurrentLeaderEpoch = p.end, oneOf(p.sequence, 0, p.end), p.nearly(p.partition(0).LeaderEpoch)
	if p.end > 0 {
		in.LastFetchedEpoch = p.lastEpoch
	}
	ask(p.sequence, fmt.Sprint("follower", p.id), req, func(r *kmsg.FetchResponse) {
		for b, rest, err := record.Next(r.Topics[0].Partitions[0].RecordBatches); err == nil; b, rest, err = record.Next(rest) {
			p.end, p.lastEpoch = b.NextOffset(), b.LeaderEpoch()
		}
	})
}

// alterISR proposes an ISR for partition 1, mostly as its leader.
func alterISR(p, other *peer) {
	now := p.partition(1)
	if now.Leader == other.id && !p.oneIn(10) {
		p, other = other, p
	}
	req := &kmsg.AlterPartitionRequest{Version: p.version(2, 3), BrokerID: p.id, BrokerEpoch: p.epoch}
	t := add(&req.Topics)
	_, t.TopicID = p.topic("a")
	in := add(&t.Partitions)
	in.Partition, in.LeaderEpoch, in.PartitionEpoch = 1, p.nearly(now.LeaderEpoch), p.nearly(now.PartitionEpoch)
	for _, m := range oneOf(p.sequence, []*peer{p}, []*peer{p}, []*peer{p, other}, []*peer{p, other}, []*peer{other, p}, []*peer{other}) {
		e := add(&in.NewEpochISR)
		e.BrokerID, e.BrokerEpoch, in.NewISR = m.id, oneOf(p.sequence, m.epoch, m.epoch, m.epoch, -1, 0), append(in.NewISR, m.id)
	}
	p.send(controller, req)
}

// reassign begins or cancels a reassignment. The node stays the first replica of partition 0, because it cannot follow a peer.
func (s *sequence) reassign(x, y int32) {
	req := &kmsg.AlterPartitionAssignmentsRequest{Version: s.version(0, 1), TimeoutMillis: adminMs, AllowReplicationFactorChange: !s.oneIn(4)}
	t := add(&req.Topics)
	p := add(&t.Partitions)
	t.Topic, p.Partition, p.Replicas = s.name("a"), s.Int32N(2), oneOf(s, nil, []int32{x}, []int32{y}, []int32{x, y}, []int32{y, x})
	// Trial replaces a reassignment, and cancels one without a leader, in a safer way than Kafka.
	switch now := s.image().Partition(t.Topic, p.Partition); {
	case now.Leader < 0:
		return
	case now.Reassigning():
		p.Replicas = nil
	}
	if p.Partition == 0 && p.Replicas != nil {
		p.Replicas = slices.Insert(p.Replicas, 0, 1)
	}
	s.send(admin, req)
}
