package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/internal/peer"
	"trial/engine/kafka/txn"
	"trial/engine/timers"
)

// txnEnv gives transaction coordinators access to their broker.
type txnEnv struct {
	engine.Host
	b         *Broker
	partition int32 // of the coordinator
}

var _ txn.Env = txnEnv{}

func (b *Broker) newTxns(w coord.Writer) coord.StateMachine {
	return txn.New(txnEnv{b.h, b, w.Partition()}, w)
}

// Settings implements txn.Env.
func (e txnEnv) Settings() txn.Settings {
	s := &e.b.settings
	return txn.Settings{
		MaxTimeoutMs: int32(s.long("transaction.max.timeout.ms")), ExpirationMs: s.long("transactional.id.expiration.ms"),
		AbortEvery:    s.ms("transaction.abort.timed.out.transaction.cleanup.interval.ms"),
		RemoveEvery:   s.ms("transaction.remove.expired.transaction.cleanup.interval.ms"),
		AwaitsLeaders: s.bool(configs.AwaitedMarkers), Repaired: e.b.repaired(),
	}
}

// TransactionVersion implements txn.Env.
func (e txnEnv) TransactionVersion() int16 { return e.b.image.Feature(txnFeature) }

// TakeProducerID implements txn.Env.
func (e txnEnv) TakeProducerID(done func(id int64, code int16)) { e.b.producerIDs.take(done) }

// Leader implements txn.Env.
func (e txnEnv) Leader(topic string, partition int32) (broker, epoch int32, exists bool) {
	p := e.b.image.Topic(topic).Partition(partition)
	if p == nil {
		return -1, -1, false
	}
	if e.b.image.Broker(p.Leader) == nil { // not registered, or no leader
		return -1, p.LeaderEpoch, true
	}
	return p.Leader, p.LeaderEpoch, true
}

// SendMarkers implements txn.Env.
func (e txnEnv) SendMarkers(broker int32, req *kmsg.WriteTxnMarkersRequest, done func(*kmsg.WriteTxnMarkersResponse, error)) {
	req.Version = 2
	e.b.sendToBroker(broker, req, func(resp kmsg.Response, err error) {
		r, ok := resp.(*kmsg.WriteTxnMarkersResponse)
		if err == nil && !ok {
			err = engine.ErrIO
		}
		done(r, err)
	})
}

// txnOf returns the coordinator of a transactional id, or the error code for the client. Every broker
// rejects an empty id.
func (b *Broker) txnOf(id string) (*txn.Coordinator, int16) {
	if id == "" {
		return nil, kerr.InvalidRequest.Code
	}
	m, code := b.coordinatorOf(txnTopic, id)
	if code != 0 {
		return nil, code
	}
	return m.(*txn.Coordinator), 0
}

// handleAddPartitionsToTxn answers AddPartitionsToTxn. Clients use versions up to 3. Brokers use later
// versions, for several transactions in one request (KIP-890).
func handleAddPartitionsToTxn(r *request) {
	req := r.body.(*kmsg.AddPartitionsToTxnRequest)
	resp := kmsg.NewPtrAddPartitionsToTxnResponse()
	txns := req.Transactions
	if req.Version < 4 {
		one := kmsg.NewAddPartitionsToTxnRequestTransaction()
		one.TransactionalID, one.ProducerID, one.ProducerEpoch = req.TransactionalID, req.ProducerID, req.ProducerEpoch
		for i := range req.Topics {
			t := kmsg.NewAddPartitionsToTxnRequestTransactionTopic()
			t.Topic, t.Partitions = req.Topics[i].Topic, req.Topics[i].Partitions
			one.Topics = append(one.Topics, t)
		}
		txns = []kmsg.AddPartitionsToTxnRequestTransaction{one}
	}
	out := make([]kmsg.AddPartitionsToTxnResponseTransaction, len(txns))
	left := len(txns) + 1
	done := func() {
		if left--; left > 0 {
			return
		}
		if req.Version >= 4 {
			resp.Transactions = out
			r.Respond(resp)
			return
		}
		for i := range out[0].Topics {
			t := kmsg.NewAddPartitionsToTxnResponseTopic()
			t.Topic = out[0].Topics[i].Topic
			for _, p := range out[0].Topics[i].Partitions {
				t.Partitions = append(t.Partitions, kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: p.Partition, ErrorCode: p.ErrorCode})
			}
			resp.Topics = append(resp.Topics, t)
		}
		r.Respond(resp)
	}
	for i := range txns {
		r.b.withTxn(txns[i].TransactionalID, func(c *txn.Coordinator, code int16) {
			r.b.addPartitions(c, code, req.Version, &txns[i], func(t kmsg.AddPartitionsToTxnResponseTransaction) { out[i] = t; done() })
		})
	}
	done()
}

func (b *Broker) addPartitions(c *txn.Coordinator, code, version int16, t *kmsg.AddPartitionsToTxnRequestTransaction, done func(kmsg.AddPartitionsToTxnResponseTransaction)) {
	missing := false
	for i := range t.Topics {
		for _, p := range t.Topics[i].Partitions {
			missing = missing || b.image.Topic(t.Topics[i].Topic).Partition(p) == nil
		}
	}
	if code == 0 && !missing {
		c.AddPartitions(version, t, done)
		return
	}
	done(txn.TransactionResult(t, func(topic string, p int32) int16 {
		switch {
		case b.image.Topic(topic).Partition(p) == nil:
			return kerr.UnknownTopicOrPartition.Code
		case missing: // all or none
			return kerr.OperationNotAttempted.Code
		}
		return code
	}))
}

func handleAddOffsetsToTxn(r *request) {
	req := r.body.(*kmsg.AddOffsetsToTxnRequest)
	refuse := func(code int16) {
		resp := kmsg.NewPtrAddOffsetsToTxnResponse()
		resp.ErrorCode = code
		r.Respond(resp)
	}
	r.b.withTxn(req.TransactionalID, func(c *txn.Coordinator, code int16) {
		offsets := r.b.image.Topic(groupTopic)
		switch {
		case code != 0:
			refuse(code)
		case offsets == nil: // the group has no coordinator either
			refuse(kerr.CoordinatorNotAvailable.Code)
		default:
			c.AddOffsets(req, coordinatorPartition(offsets, req.Group), responder[*kmsg.AddOffsetsToTxnResponse](r))
		}
	})
}

func handleEndTxn(r *request) {
	req := r.body.(*kmsg.EndTxnRequest)
	r.b.withTxn(req.TransactionalID, func(c *txn.Coordinator, code int16) {
		if code != 0 {
			resp := kmsg.NewPtrEndTxnResponse()
			resp.ErrorCode = code
			r.Respond(resp)
			return
		}
		c.EndTxn(req, responder[*kmsg.EndTxnResponse](r))
	})
}

func handleListTransactions(r *request) {
	var all []*txn.Coordinator
	for _, p := range r.b.parts.list {
		if p.shard == nil || p.tp.Topic != txnTopic {
			continue
		}
		m, code := p.shard.StateMachine()
		if code != 0 {
			resp := kmsg.NewPtrListTransactionsResponse()
			resp.ErrorCode = code
			r.Respond(resp)
			return
		}
		all = append(all, m.(*txn.Coordinator))
	}
	r.Respond(txn.List(r.body.(*kmsg.ListTransactionsRequest), all))
}

func handleDescribeTransactions(r *request) {
	req := r.body.(*kmsg.DescribeTransactionsRequest)
	resp := kmsg.NewPtrDescribeTransactionsResponse()
	resp.TransactionStates = []kmsg.DescribeTransactionsResponseTransactionState{}
	for _, id := range req.TransactionalIDs {
		if c, code := r.b.txnOf(id); code == 0 {
			resp.TransactionStates = append(resp.TransactionStates, c.Describe(id))
		} else {
			s := kmsg.NewDescribeTransactionsResponseTransactionState()
			s.TransactionalID, s.ErrorCode, s.Topics = id, code, []kmsg.DescribeTransactionsResponseTransactionStateTopic{}
			resp.TransactionStates = append(resp.TransactionStates, s)
		}
	}
	r.Respond(resp)
}

// brokerLink is a connection to another broker, or to this one, for the requests of coordinators.
type brokerLink struct {
	node int32
	conn *peer.Conn
}

// sendToBroker sends a request to the client listener of a broker. In a later event it calls done with the
// response or the error.
func (b *Broker) sendToBroker(node int32, req kmsg.Request, done func(kmsg.Response, error)) {
	b.sendOver(b.linkTo(&b.links, node, "coordinator"), req, done)
}

// sendOver is sendToBroker for a result of linkTo.
func (b *Broker) sendOver(conn *peer.Conn, req kmsg.Request, done func(kmsg.Response, error)) {
	if conn == nil {
		t := engine.Timer{Class: timers.Deferred, Fire: func() { done(nil, engine.ErrBadAddress) }}
		b.h.SetTimer(&t, b.h.Now())
		return
	}
	conn.Send(req, min(b.settings.ms("request.timeout.ms"), 30*clock.Second), done)
}

// linkTo returns the connection to the client listener of a broker, and creates it if necessary. It
// returns nil if the broker is not registered.
func (b *Broker) linkTo(links *[]brokerLink, node int32, purpose string) *peer.Conn {
	host, port, ok := b.peerEndpoint(node)
	if !ok {
		return nil
	}
	addr := joinAddr(host, port)
	i := slices.IndexFunc(*links, func(l brokerLink) bool { return l.node == node })
	if i < 0 {
		i = len(*links)
		*links = append(*links, brokerLink{node: node})
	}
	l := &(*links)[i]
	if l.conn == nil || l.conn.Addr() != addr {
		l.conn = peer.New(b.h, addr, b.clientID(purpose)) // the old one still receives its pending responses
	}
	return l.conn
}
