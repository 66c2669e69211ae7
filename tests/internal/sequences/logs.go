package sequences

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	"trial/internal/kafka/record"
)

// logOf has the two partitions of topic a.
type logOf struct {
	*sequence
	end [2]int64 // after the last acknowledged batch
}

// producer writes to a logOf. Without an id it is not idempotent.
type producer struct {
	*logOf
	conn  string
	id    int64
	epoch int16
	txn   *string
	next  [2]int32 // sequence numbers
	sent  []*kmsg.ProduceRequest
}

func (l *logOf) producer(conn string) *producer {
	return &producer{logOf: l, conn: conn, id: -1, epoch: -1}
}

// logs has a plain and an idempotent producer, and a consumer with a fetch session.
func logs(s *sequence) func() {
	l := &logOf{sequence: s}
	plain, idempotent, fetchInSession := l.producer("p"), l.producer("q"), l.fetchSession()
	s.then(s.create("a", 2, oneOf(s, "internal.segment.bytes=300", "index.interval.bytes=100", "max.message.bytes=100")), idempotent.init)
	return func() {
		switch n := s.IntN(40); {
		case n < 15:
			oneOf(s, plain, idempotent, idempotent).produce(s.version(3, 13), s.Int32N(2))
		case n < 17:
			idempotent.retry()
		case n < 18:
			idempotent.epoch, idempotent.next = idempotent.epoch+1, [2]int32{}
		case n < 19:
			s.setForTopic(oneOf(s, "message.timestamp.type=LogAppendTime", "min.insync.replicas=2", "max.message.bytes=90"))()
		case n < 21:
			l.deleteRecords(s.Int32N(2))
		case n < 29:
			fetchInSession()
		default:
			l.read()
		}
	}
}

// timestamp returns one of few times, so that they repeat and are out of order.
func (s *sequence) timestamp() int64 { return requests.SomeTime + s.Int64N(20) }

func (p *producer) produce(version int16, partition int32) {
	var b record.Builder
	b.Reset(nil)
	n := 1 + p.Int32N(4)
	for range n {
		b.Add(p.timestamp(), []byte("k"), []byte("value"))
	}
	if p.id >= 0 {
		b.SetProducer(p.id, p.epoch, max(p.nearly(p.next[partition]), 0))
	}
	if p.txn != nil {
		b.SetTransactional()
	}
	req := &kmsg.ProduceRequest{Version: version, TransactionID: p.txn, Acks: oneOf[int16](p.sequence, -1, -1, 1), TimeoutMillis: waitMs(p.IntN(6))}
	t := add(&req.Topics)
	t.Topic, t.TopicID = p.topic("a")
	t.Partitions = []kmsg.ProduceRequestTopicPartition{{Partition: partition, Records: b.Batch()}}
	p.sent = append(p.sent, req)
	ask(p.sequence, p.conn, req, func(r *kmsg.ProduceResponse) {
		if got := r.Topics[0].Partitions[0]; got.ErrorCode == 0 {
			p.next[partition] += n
			p.end[partition] = got.BaseOffset + int64(n)
		}
	})
}

// retry repeats one of the last requests.
func (p *producer) retry() {
	if len(p.sent) > 0 {
		p.send(p.conn, oneOf(p.sequence, p.sent[max(len(p.sent)-oneOf(p.sequence, 1, 12), 0):]...))
	}
}

// offset returns an offset in a partition, at its end or just after it.
func (l *logOf) offset(partition int32) int64 {
	return oneOf(l.sequence, l.end[partition], l.Int64N(l.end[partition]+2), l.Int64N(l.end[partition]+2))
}

func (l *logOf) deleteRecords(partition int32) {
	req := &kmsg.DeleteRecordsRequest{Version: l.version(0, 2), TimeoutMillis: waitMs(2)}
	t := add(&req.Topics)
	t.Topic, t.Partitions = l.name("a"), []kmsg.DeleteRecordsRequestTopicPartition{{Partition: partition, Offset: l.Int64N(l.end[partition]+3) - 1}}
	l.send("deleter", req)
}

func (l *logOf) newFetch(version int16, partitions ...int32) *kmsg.FetchRequest {
	s, req := l.sequence, kmsg.NewPtrFetchRequest()
	req.Version, req.ReplicaID, req.IsolationLevel = version, -1, int8(l.IntN(2))
	req.MaxWaitMillis, req.MinBytes, req.MaxBytes = oneOf(s, 0, waitMs(0), waitMs(3)), oneOf[int32](s, 0, 1, 1, 1, 200), oneOf[int32](s, 1<<20, 1<<20, 200, 1)
	for _, index := range partitions {
		if req.Topics == nil {
			t := add(&req.Topics)
			t.Topic, t.TopicID = l.topic("a")
		}
		p := add(&req.Topics[0].Partitions)
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = index, l.offset(index), oneOf[int32](s, 1<<20, 1<<20, 200, max(req.MinBytes, 1))
	}
	return req
}

func (l *logOf) somePartitions() []int32 {
	return oneOf(l.sequence, []int32{0}, []int32{1}, []int32{0, 1}, []int32{1, 0})
}

// fetchSession returns the step that opens, continues or closes a fetch session.
func (l *logOf) fetchSession() func() {
	var id, epoch int32
	version := l.version(7, 18)
	return func() {
		req := l.newFetch(version, oneOf(l.sequence, nil, l.somePartitions(), l.somePartitions())...)
		req.SessionID, req.SessionEpoch, req.MinBytes = id, l.nearly(epoch), min(req.MinBytes, 1)
		if l.oneIn(12) {
			req.SessionEpoch = l.Int32N(2) - 1
		} else if l.oneIn(8) {
			t := add(&req.ForgottenTopics)
			t.Topic, t.TopicID = l.topic("a")
			t.Partitions = l.somePartitions()
		}
		ask(l.sequence, "session", req, func(r *kmsg.FetchResponse) {
			id, epoch = r.SessionID, req.SessionEpoch+1
			if id == 0 {
				epoch = 0
			}
		})
	}
}

// read sends a request that changes nothing.
func (l *logOf) read() {
	switch topic, partition := l.name("a"), l.Int32N(2); l.IntN(8) {
	case 0:
		l.send(admin, &kmsg.DescribeProducersRequest{Topics: []kmsg.DescribeProducersRequestTopic{{Topic: topic, Partitions: []int32{0, 1}}}})
	case 1:
		req := &kmsg.OffsetForLeaderEpochRequest{Version: l.version(2, 4), ReplicaID: -1}
		t := add(&req.Topics)
		p := add(&t.Partitions)
		t.Topic, p.Partition, p.LeaderEpoch, p.CurrentLeaderEpoch = topic, partition, l.Int32N(4)-1, oneOf[int32](l.sequence, -1, -1, 0, 1)
		l.send(admin, req)
	case 2, 3, 4:
		req := &kmsg.ListOffsetsRequest{Version: l.version(1, 10), ReplicaID: -1, IsolationLevel: int8(l.IntN(2)), TimeoutMillis: adminMs}
		t := add(&req.Topics)
		t.Topic = topic
		for index := range int32(2) {
			p := add(&t.Partitions)
			p.Partition, p.Timestamp = index, oneOf(l.sequence, -1, -1, -2, -3, -4, l.timestamp(), l.timestamp())
		}
		l.send(admin, req)
	default: // a connection is free again after four ticks, whether the engine waits or not
		l.send(fmt.Sprint("consumer", l.left%4), l.newFetch(l.version(4, 18), l.somePartitions()...))
	}
}
