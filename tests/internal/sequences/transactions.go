package sequences

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// transactor is a producer with a transactional id.
type transactor struct {
	*producer
	old    bool // it uses the versions before KIP-890, and adds partitions itself
	fenced bool
	ended  *kmsg.EndTxnRequest
}

func (l *logOf) transactor(conn, letters string) *transactor {
	t := &transactor{producer: l.producer(conn), old: l.oneIn(2)}
	t.txn = new(l.name(letters))
	return t
}

// transactions has two producers, which may have the same transactional id, and a member for which they commit offsets.
func transactions(s *sequence) func() {
	l, m := &logOf{sequence: s}, newMember(s, "m")
	first, second, takePart := l.transactor("p", "x"), l.transactor("q", "xy"), oneOf(s, classicMember, consumerMember)(m)
	s.then(s.create("a", 2))
	return func() {
		switch n := s.IntN(50); {
		case n < 27:
			oneOf(s, first, first, second).step(oneOf(s, m, s.outsider()))
		case n < 31:
			takePart()
		case n < 35:
			s.outsider().fetchOffsets()
		case n < 37:
			s.administerGroup()
		case n < 43:
			l.read()
		case n < 47:
			s.send(admin, &kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{s.name("x"), s.name("y")}})
		case n < 49:
			s.send(admin, &kmsg.ListTransactionsRequest{
				Version: s.version(0, 2), StateFilters: oneOf(s, nil, []string{"Ongoing", "CompleteAbort"}), ProducerIDFilters: oneOf(s, nil, []int64{first.id}),
				DurationFilterMillis: oneOf(s, -1, int64(waitMs(2))), TransactionalIDPattern: oneOf(s, nil, new("x.*")),
			})
		default:
			s.pause(s.IntN(12))
		}
	}
}

// init gets a producer id, or a new epoch for the current one.
func (p *producer) init() {
	req := &kmsg.InitProducerIDRequest{Version: p.version(0, 5), TransactionalID: p.txn, TransactionTimeoutMillis: sessionMs(4 + p.IntN(20)), ProducerID: -1, ProducerEpoch: -1}
	if p.oneIn(2) {
		req.ProducerID, req.ProducerEpoch = p.id, p.epoch
	}
	ask(p.sequence, p.conn, req, func(r *kmsg.InitProducerIDResponse) {
		if r.ErrorCode == 0 && (p.id < 0 || !p.oneIn(8)) { // a response may be lost
			p.id, p.epoch, p.next = r.ProducerID, r.ProducerEpoch, [2]int32{}
		}
	})
}

func (t *transactor) step(m *member) {
	switch n := t.IntN(20); {
	case n == 0, t.id < 0, t.fenced && n < 14:
		t.fenced = false
		t.init()
	case n == 1:
		t.retry()
	case n == 2 && t.ended != nil:
		t.send(t.conn, t.ended)
	case n < 11:
		t.write(t.Int32N(2))
	case n < 15:
		t.commitOffsets(m)
	default:
		t.end()
	}
}

func (t *transactor) react(code int16) {
	t.fenced = code == kerr.ProducerFenced.Code || code == kerr.InvalidProducerEpoch.Code || code == kerr.InvalidProducerIDMapping.Code
}

func (t *transactor) write(partition int32) {
	if !t.old {
		t.produce(t.version(12, 13), partition)
		return
	}
	if !t.oneIn(5) {
		req := &kmsg.AddPartitionsToTxnRequest{Version: t.version(0, 3), TransactionalID: *t.txn, ProducerID: t.id, ProducerEpoch: t.epoch}
		req.Topics = []kmsg.AddPartitionsToTxnRequestTopic{{Topic: t.name("a"), Partitions: []int32{partition}}}
		ask(t.sequence, t.conn, req, func(r *kmsg.AddPartitionsToTxnResponse) { t.react(r.Topics[0].Partitions[0].ErrorCode) })
	}
	t.then(func() { t.produce(t.version(3, 11), partition) })
}

func (t *transactor) commitOffsets(m *member) {
	req := &kmsg.TxnOffsetCommitRequest{
		Version: t.version(5, 6), TransactionalID: *t.txn, ProducerID: t.id, ProducerEpoch: t.epoch,
		Group: t.name("g"), MemberID: m.id, InstanceID: m.instance, Generation: t.nearly(m.epoch),
	}
	topic := add(&req.Topics)
	topic.Topic, topic.TopicID = t.topic("a")
	p := add(&topic.Partitions)
	p.Partition, p.Offset = t.Int32N(2), t.Int64N(100)
	if t.old {
		req.Version = t.version(0, 4)
	}
	if !t.old || t.oneIn(5) {
		t.send(t.conn, req)
		return
	}
	t.send(t.conn, &kmsg.AddOffsetsToTxnRequest{Version: t.version(0, 4), TransactionalID: *t.txn, ProducerID: t.id, ProducerEpoch: t.epoch, Group: req.Group})
	t.then(func() { t.send(t.conn, req) })
}

func (t *transactor) end() {
	t.ended = &kmsg.EndTxnRequest{Version: 5, TransactionalID: *t.txn, ProducerID: t.id, ProducerEpoch: int16(t.nearly(int32(t.epoch))), Commit: !t.oneIn(3)}
	if t.old {
		t.ended.Version = t.version(0, 4)
	}
	ask(t.sequence, t.conn, t.ended, func(r *kmsg.EndTxnResponse) {
		t.react(r.ErrorCode)
		if r.ErrorCode == 0 && !t.old {
			t.id, t.epoch, t.next = r.ProducerID, r.ProducerEpoch, [2]int32{}
		}
	})
}
