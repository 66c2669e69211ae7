package responses

import (
	"cmp"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/kafka/record"
)

type producer struct {
	id    int64
	epoch int16
}

// txn is what the frames show of a transactional id.
type txn struct {
	confirmation
	guards      []guard // InitProducerId and EndTxn, by node
	holder      producer
	newEpoch    bool    // the holder has had no earlier transaction in its epoch
	timeouts    []int32 // of all InitProducerId requests
	initialized clock.Instant
	added       map[view.TxnPartition]tick // to the open transaction; partition -1 stands for the offsets of a group
}

func (c *Checker) txn(id string) *txn {
	t := c.txns[id]
	if t == nil {
		t = &txn{guards: make([]guard, len(c.nodes)), added: map[view.TxnPartition]tick{}}
		c.txns[id] = t
	}
	return t
}

func (x *exchange) txnRequest(req kmsg.Request) {
	switch req := req.(type) {
	case *kmsg.InitProducerIDRequest:
		if req.TransactionalID != nil {
			t := x.txn(*req.TransactionalID)
			t.timeouts, x.changes = xslices.AppendNew(t.timeouts, req.TransactionTimeoutMillis), &t.guards[x.node]
		}
	case *kmsg.EndTxnRequest:
		x.changes = &x.txn(req.TransactionalID).guards[x.node]
	case *kmsg.WriteTxnMarkersRequest:
		for _, m := range req.Markers {
			x.marked = xslices.AppendNew(x.marked, m.ProducerID)
		}
	}
}

func (x *exchange) txnResponse() {
	confirm := func(t *txn, p producer) {
		if x.changes.quiet(x.began) {
			t.confirmation, t.holder, t.newEpoch = x.confirmation(), p, x.key == kmsg.InitProducerID || x.version >= 5
			clear(t.added)
		}
	}
	add := func(id string, by producer, p view.TxnPartition, code int16) {
		if t := x.txn(id); code == 0 && t.holder == by && t.node == x.node && t.got < x.began {
			t.added[p] = cmp.Or(t.added[p], x.ticks)
		}
	}
	switch resp := x.resp.(type) {
	case *kmsg.InitProducerIDResponse:
		if id := x.decoded.(*kmsg.InitProducerIDRequest).TransactionalID; id != nil && resp.ErrorCode == 0 {
			x.txn(*id).initialized = x.arrived
			confirm(x.txn(*id), producer{resp.ProducerID, resp.ProducerEpoch})
		}
	case *kmsg.EndTxnResponse:
		req := x.decoded.(*kmsg.EndTxnRequest)
		next := producer{req.ProducerID, req.ProducerEpoch}
		if req.Version >= 5 {
			next = producer{resp.ProducerID, resp.ProducerEpoch}
		}
		if resp.ErrorCode == 0 && next.id == req.ProducerID { // a new producer id is valid only after the markers
			confirm(x.txn(req.TransactionalID), next)
		}
	case *kmsg.AddOffsetsToTxnResponse:
		req := x.decoded.(*kmsg.AddOffsetsToTxnRequest)
		add(req.TransactionalID, producer{req.ProducerID, req.ProducerEpoch}, view.TxnPartition{Topic: req.Group, Partition: -1}, resp.ErrorCode)
	case *kmsg.AddPartitionsToTxnResponse:
		req := x.decoded.(*kmsg.AddPartitionsToTxnRequest)
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				add(req.TransactionalID, producer{req.ProducerID, req.ProducerEpoch}, view.TxnPartition{Topic: t.Topic, Partition: p.Partition}, p.ErrorCode)
			}
		}
	}
}

// addedByProduce notes a partition that its leader has added to a transaction (KIP-890). One is enough to know that it is open.
func (x *exchange) addedByProduce(resp *kmsg.ProduceResponse) {
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 || resp.Topics[0].Partitions[0].ErrorCode != 0 {
		return
	}
	req, ok := x.request().(*kmsg.ProduceRequest)
	if !ok || req.TransactionID == nil {
		return
	}
	t, batches, got := x.txn(*req.TransactionID), txnBatches(req), &resp.Topics[0]
	p := view.TxnPartition{Topic: cmp.Or(got.Topic, x.codecs.names[got.TopicID]), Partition: got.Partitions[0].Partition}
	if len(batches) == 1 && t.holder == (producer{batches[0].ProducerID(), batches[0].ProducerEpoch()}) && t.newEpoch && t.got < x.began && x.calm(t.confirmation) && p.Topic != "" {
		t.added[p] = cmp.Or(t.added[p], x.next())
	}
}

// held returns a transactional id if its holder was the same during the whole exchange; else nil.
func (x *exchange) held(id string) *txn {
	t := x.txns[id]
	if t == nil || t.timeouts == nil || x.skewed || !t.guards[t.node].quiet(t.got) || !x.lasts(t.confirmation, int64(slices.Min(t.timeouts))) ||
		x.now.Sub(t.initialized).Ms()+2 >= x.least("transactional.id.expiration.ms") {
		return nil
	}
	// The log of a partition decides, too. After a fault it may have a late marker, or an epoch that the coordinator has lost.
	if (x.key == kmsg.Produce || x.key == kmsg.TxnOffsetCommit) && (!x.calm(t.confirmation) || x.cfg.Buggify || x.MarkedByClient(t.holder.id)) {
		return nil
	}
	return t
}

// open reports whether the transaction was open before a tick.
func (t *txn) open(before tick) bool {
	first := tick(math.MaxUint64)
	for _, at := range t.added { // unordered: a minimum
		first = min(first, at)
	}
	return first < before
}

// heldBySender is held for the transactional id of the request, if its sender is the holder.
func (r *refusal) heldBySender() *txn {
	x := r.exchange
	id, senders := valueOf[string](x, "TransactionalID"), []producer{{valueOf[int64](x, "ProducerID"), valueOf[int16](x, "ProducerEpoch")}}
	switch req := r.decoded.(type) {
	case *kmsg.InitProducerIDRequest:
		if id = text(req.TransactionalID); req.ProducerID == -1 { // a new producer may always take over
			senders = nil
		}
	case *kmsg.ProduceRequest:
		id = text(req.TransactionID)
		senders = xslices.Map(txnBatches(req), func(b record.Batch) producer { return producer{b.ProducerID(), b.ProducerEpoch()} })
	}
	if t := r.held(id); t != nil && !slices.ContainsFunc(senders, func(p producer) bool { return p != t.holder }) {
		return t
	}
	return nil
}

func (r *refusal) transactional() bool {
	switch req := r.decoded.(type) {
	case *kmsg.InitProducerIDRequest:
		return req.TransactionalID != nil
	case *kmsg.ProduceRequest:
		return txnBatches(req) != nil
	}
	return true
}

func outdatedProducer(r *refusal) bool { return r.transactional() && r.heldBySender() == nil }
func unknownTxn(r *refusal) bool       { return r.held(r.name) == nil }

func outsideTxn(r *refusal) bool {
	t, p := r.heldBySender(), view.TxnPartition{Topic: r.topicName(), Partition: r.partition}
	if t == nil || !r.transactional() {
		return r.transactional()
	}
	switch req := r.decoded.(type) {
	case *kmsg.AddPartitionsToTxnRequest:
		return false
	case *kmsg.EndTxnRequest: // from version 5 on an abort needs no transaction
		return !t.open(r.began) && (req.Commit || req.Version < 5)
	case *kmsg.TxnOffsetCommitRequest:
		p = view.TxnPartition{Topic: req.Group, Partition: -1}
	}
	// A leader forgets a verification when it expires, or when the log is replaced.
	return t.added[p] == 0 || t.added[p] > r.began || r.nodes[r.node].led > r.began || otherEngine(r) ||
		r.above(r.now.Ms(), "producer.id.expiration.ms")
}

func badTxnTimeout(r *refusal) bool {
	ms := int64(r.decoded.(*kmsg.InitProducerIDRequest).TransactionTimeoutMillis)
	return r.transactional() && (ms <= 0 || r.above(ms, "transaction.max.timeout.ms"))
}

func otherPartitionFailed(r *refusal) (failed bool) {
	r.eachCode(func(code int16, _ subject) { failed = failed || code != 0 && code != kerr.OperationNotAttempted.Code })
	return failed && r.transactional()
}
