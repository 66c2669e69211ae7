package fencing

import (
	"cmp"
	"reflect"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

type partition struct {
	topic string
	index int32
}

func (p partition) name() string {
	if p.topic == "" {
		return ""
	}
	return p.topic + "-" + strconv.Itoa(int(p.index))
}

// replica is a partition on one node.
type replica struct {
	role   floor         // the leader epoch in which it leads or follows; W25 compares it with the metadata
	forgot clock.Instant // when it last may have lost the state of a producer; W16 checks that
}

func (m *Model) replica(node int32, p partition) *replica {
	n := m.node(node)
	r := n.replicas[p]
	if r == nil {
		r = &replica{}
		n.replicas[p] = r
	}
	return r
}

func (m *Model) replicaOf(node int32, tp *view.TP) *replica {
	m.names[tp.ID] = tp.Topic
	return m.replica(node, partition{tp.Topic, tp.Partition})
}

func (m *Model) onRole(now clock.Instant, node int32, tp *view.TP, epoch int32) {
	r := m.replicaOf(node, tp)
	r.role.raise(epoch, now)
	r.forgot = now
}

func (m *Model) topic(name string, id [16]byte) string {
	if name != "" {
		return name
	}
	return m.names[id]
}

// only returns the element of a list that has a property; nil if there are none or several.
func only[T any](list []T, has func(*T) bool) (found *T) {
	for i := range list {
		if has(&list[i]) {
			if found != nil {
				return nil
			}
			found = &list[i]
		}
	}
	return found
}

// leader checks the current leader epoch of a request (Partition.checkCurrentLeaderEpoch). also is right for any epoch.
func (m *Model) leader(x *traffic.Exchange, p partition, epoch int32, code int16, also answers) {
	got := answerOf(x, code) & (accepted | fencedLeader | unknownLeader)
	if got == 0 || p.topic == "" || epoch < -1 {
		return
	}
	if m.cfg.Members == nil {
		m.leaderByTraffic(x, p, epoch, code)
		return
	}
	role := &m.replica(x.Node, p).role
	first, known := role.at(x.Arrived)
	if !known {
		return
	}
	rule, allowed := "R5", also
	if epoch == -1 || first.epoch <= epoch && epoch <= role.now.epoch {
		rule, allowed = "R4", allowed|accepted
	} else {
		m.met[Case{kmsg.Key(x.Request.Key()), leaderEpoch, epoch > first.epoch}]++
	}
	if epoch != -1 && epoch < role.now.epoch {
		allowed |= fencedLeader
	}
	if epoch > first.epoch {
		allowed |= unknownLeader
	}
	m.findings.Rule(rule).Evaluated++
	if got&allowed == 0 {
		m.fail(rule, x, checks.Subject{Partition: p.name()}, "for %s in leader epoch %d with %s, but the answer must be %v, because its replica has had leader epoch %d since %v",
			p.name(), epoch, checks.Words(codeName(code)), checks.Words(allowed.String()), first.epoch, first.since)
	}
}

// leaderByTraffic learns the leader epoch from responses. A wrong refusal shows when the node accepts that epoch later.
func (m *Model) leaderByTraffic(x *traffic.Exchange, p partition, epoch int32, code int16) {
	if m.deleted[p.topic] || epoch < 0 {
		return
	}
	s := subject{value: leaderEpoch, partition: p}
	m.follow(x, s, 0, epoch, code)
	if answerOf(x, code) == fencedLeader {
		m.floor(x.Node, s, 0).raise(epoch+1, x.Now)
	}
}

func (m *Model) fetch(x *traffic.Exchange) {
	req, also := x.Request.(*kmsg.FetchRequest), answers(0)
	if req.Version < 9 {
		return
	}
	if req.ReplicaID >= 0 || req.ReplicaState.ID >= 0 { // the leader may not know the follower (Partition.followerReplicaOrThrow)
		also = unknownLeader
	}
	for _, t := range x.Response.(*kmsg.FetchResponse).Topics {
		asked := only(req.Topics, func(o *kmsg.FetchRequestTopic) bool { return o.Topic == t.Topic && o.TopicID == t.TopicID })
		for i := 0; asked != nil && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			switch in := only(asked.Partitions, func(o *kmsg.FetchRequestTopicPartition) bool { return o.Partition == p.Partition }); {
			case in == nil: // it is only in the fetch session
			case wire.IsMetadataTopic(t.Topic, t.TopicID):
				m.follow(x, subject{value: quorumEpoch}, 0, in.CurrentLeaderEpoch, p.ErrorCode)
			default:
				m.leader(x, partition{m.topic(t.Topic, t.TopicID), p.Partition}, in.CurrentLeaderEpoch, p.ErrorCode, also)
			}
		}
	}
}

func (m *Model) listOffsets(x *traffic.Exchange) {
	req := x.Request.(*kmsg.ListOffsetsRequest)
	for _, t := range x.Response.(*kmsg.ListOffsetsResponse).Topics {
		asked := only(req.Topics, func(o *kmsg.ListOffsetsRequestTopic) bool { return o.Topic == t.Topic })
		for i := 0; asked != nil && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			if in := only(asked.Partitions, func(o *kmsg.ListOffsetsRequestTopicPartition) bool { return o.Partition == p.Partition }); in != nil {
				m.leader(x, partition{t.Topic, p.Partition}, in.CurrentLeaderEpoch, p.ErrorCode, 0)
			}
		}
	}
}

func (m *Model) offsetForLeaderEpoch(x *traffic.Exchange) {
	req := x.Request.(*kmsg.OffsetForLeaderEpochRequest)
	for _, t := range x.Response.(*kmsg.OffsetForLeaderEpochResponse).Topics {
		asked := only(req.Topics, func(o *kmsg.OffsetForLeaderEpochRequestTopic) bool { return o.Topic == t.Topic })
		for i := 0; asked != nil && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			if in := only(asked.Partitions, func(o *kmsg.OffsetForLeaderEpochRequestTopicPartition) bool { return o.Partition == p.Partition }); in != nil {
				m.leader(x, partition{t.Topic, p.Partition}, in.CurrentLeaderEpoch, p.ErrorCode, 0)
			}
		}
	}
}

// alterPartition follows ReplicationControlManager.validateAlterPartitionData. W8 checks the partition epoch.
func (m *Model) alterPartition(x *traffic.Exchange) {
	req := x.Request.(*kmsg.AlterPartitionRequest)
	for _, t := range x.Response.(*kmsg.AlterPartitionResponse).Topics {
		name := m.topic(t.Topic, t.TopidID)
		asked := only(req.Topics, func(o *kmsg.AlterPartitionRequestTopic) bool { return o.Topic == t.Topic && o.TopicID == t.TopidID })
		for i := 0; asked != nil && name != "" && !m.deleted[name] && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			if in := only(asked.Partitions, func(o *kmsg.AlterPartitionRequestTopicPartition) bool { return o.Partition == p.Partition }); in != nil {
				s := subject{value: leaderEpoch, partition: partition{name, p.Partition}, controller: true}
				m.follow(x, s, 0, in.LeaderEpoch, p.ErrorCode)
			}
		}
	}
}

// quorum checks the requests of KIP-595, which all have one partition. Each response has the epoch of its node.
func (m *Model) quorum(x *traffic.Exchange) {
	in, out := onlyPartition(x.Request), onlyPartition(x.Response)
	if !in.IsValid() || !out.IsValid() {
		return
	}
	s := subject{value: quorumEpoch}
	f, epoch := m.floor(x.Node, s, 0), cmp.Or(in.FieldByName("CandidateEpoch"), in.FieldByName("CurrentLeaderEpoch"), in.FieldByName("LeaderEpoch"))
	m.notBelow(x, s, f, int32(epoch.Int()), 0, int16(out.FieldByName("ErrorCode").Int()))
	if own := out.FieldByName("LeaderEpoch"); own.IsValid() {
		f.raise(int32(own.Int()), x.Now)
	}
}

func onlyPartition(message any) reflect.Value {
	v := reflect.ValueOf(message).Elem()
	for _, name := range []string{"Topics", "Partitions"} {
		list := v.FieldByName(name)
		if list.Len() != 1 {
			return reflect.Value{}
		}
		v = list.Index(0)
	}
	return v
}

// producersSince returns since when a replica has kept its producers; ok is false unless that is before the request.
func (m *Model) producersSince(x *traffic.Exchange, p partition) (forgot clock.Instant, ok bool) {
	forgot = m.replica(x.Node, p).forgot
	return forgot, p.topic != "" && forgot < x.Arrived && !m.deleted[p.topic] && !m.cfg.ProducersExpire
}

// produce follows ProducerAppendInfo.checkProducerEpoch.
func (m *Model) produce(x *traffic.Exchange) {
	req := x.Request.(*kmsg.ProduceRequest)
	for _, t := range x.Response.(*kmsg.ProduceResponse).Topics {
		asked := only(req.Topics, func(o *kmsg.ProduceRequestTopic) bool { return o.Topic == t.Topic && o.TopicID == t.TopicID })
		for i := 0; asked != nil && req.Acks == -1 && i < len(t.Partitions); i++ {
			p := &t.Partitions[i]
			if in := only(asked.Partitions, func(o *kmsg.ProduceRequestTopicPartition) bool { return o.Partition == p.Partition }); in != nil {
				m.batch(x, partition{m.topic(t.Topic, t.TopicID), p.Partition}, in.Records, p.ErrorCode)
			}
		}
	}
}

func (m *Model) batch(x *traffic.Exchange, p partition, records []byte, code int16) {
	b, _, err := record.Next(records)
	forgot, ok := m.producersSince(x, p)
	if err != nil || !ok || b.Magic() != 2 || b.ProducerID() < 0 {
		return
	}
	s := subject{value: producerEpoch, partition: p, producer: b.ProducerID()}
	m.follow(x, s, forgot, int32(b.ProducerEpoch()), code)
	if code == 0 && b.Transactional() && b.ProducerEpoch() <= lastEpoch { // a marker in this epoch belongs to the transaction before (KIP-890)
		s.marker = true
		m.floor(x.Node, s, forgot).raise(int32(b.ProducerEpoch())+1, x.Now)
	}
}

func (m *Model) markers(x *traffic.Exchange) {
	req := x.Request.(*kmsg.WriteTxnMarkersRequest)
	for _, out := range x.Response.(*kmsg.WriteTxnMarkersResponse).Markers {
		in := only(req.Markers, func(o *kmsg.WriteTxnMarkersRequestMarker) bool { return o.ProducerID == out.ProducerID })
		for i := 0; in != nil && in.ProducerID >= 0 && i < len(out.Topics); i++ {
			for _, p := range out.Topics[i].Partitions {
				m.marker(x, partition{out.Topics[i].Topic, p.Partition}, in, p.ErrorCode)
			}
		}
	}
}

// marker follows ProducerAppendInfo.appendEndTxnMarker.
func (m *Model) marker(x *traffic.Exchange, p partition, in *kmsg.WriteTxnMarkersRequestMarker, code int16) {
	forgot, ok := m.producersSince(x, p)
	if !ok {
		return
	}
	m.follow(x, subject{value: coordinatorEpoch, partition: p, producer: in.ProducerID}, forgot, in.CoordinatorEpoch, code)
	s := subject{value: producerEpoch, partition: p, producer: in.ProducerID}
	m.follow(x, s, forgot, int32(in.ProducerEpoch), code)
	if !m.oldMarkers[in.ProducerID] {
		s.marker = true
		m.notBelow(x, s, m.floor(x.Node, s, forgot), int32(in.ProducerEpoch), 0, code)
	}
}
