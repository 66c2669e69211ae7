package txn

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/wire"
)

// transactionError returns the result for a transaction with the same code for all partitions.
func transactionError(req *kmsg.AddPartitionsToTxnRequestTransaction, code int16) kmsg.AddPartitionsToTxnResponseTransaction {
	return TransactionResult(req, func(string, int32) int16 { return code })
}

// TransactionResult returns the result for a transaction, with a code for each partition.
func TransactionResult(req *kmsg.AddPartitionsToTxnRequestTransaction, code func(topic string, id int32) int16) kmsg.AddPartitionsToTxnResponseTransaction {
	out := kmsg.NewAddPartitionsToTxnResponseTransaction()
	out.TransactionalID = req.TransactionalID
	for i := range req.Topics {
		t := kmsg.NewAddPartitionsToTxnResponseTransactionTopic()
		t.Topic = req.Topics[i].Topic
		for _, id := range req.Topics[i].Partitions {
			p := kmsg.NewAddPartitionsToTxnResponseTransactionTopicPartition()
			p.Partition, p.ErrorCode = id, code(t.Topic, id)
			t.Partitions = append(t.Partitions, p)
		}
		out.Topics = append(out.Topics, t)
	}
	return out
}

// AddPartitions adds partitions to a transaction and starts it if necessary
// (TransactionCoordinator.handleAddPartitionsToTransaction). With VerifyOnly it only reports whether
// the transaction has them (handleVerifyPartitionsInTransaction). version is the request version; since
// version 4 the request comes from the leader of a partition.
func (c *Coordinator) AddPartitions(version int16, req *kmsg.AddPartitionsToTxnRequestTransaction, done func(kmsg.AddPartitionsToTxnResponseTransaction)) {
	var all []partition
	missing := false
	for i := range req.Topics {
		for _, id := range req.Topics[i].Partitions {
			_, _, exists := c.env.Leader(req.Topics[i].Topic, id)
			missing = missing || !exists
			all = append(all, partition{req.Topics[i].Topic, id})
		}
	}
	all = union(nil, all)
	sender := producer{req.ProducerID, req.ProducerEpoch}
	switch {
	case missing: // all or nothing
		done(TransactionResult(req, func(topic string, id int32) int16 {
			if _, _, exists := c.env.Leader(topic, id); exists {
				return kerr.OperationNotAttempted.Code
			}
			return kerr.UnknownTopicOrPartition.Code
		}))
	case req.VerifyOnly:
		verify := c.verify(req.TransactionalID, sender)
		done(TransactionResult(req, func(topic string, id int32) int16 { return verify(partition{topic, id}) }))
	default:
		clientVersion := int16(0)
		if version > 3 { // TransactionVersion.transactionVersionForAddPartitionsToTxn
			clientVersion = 2
		}
		respond := c.trackRequest(func(r result) {
			done(transactionError(req, wire.CodeFor(kmsg.AddPartitionsToTxn, version, r.code)))
		})
		c.addToTransaction(req.TransactionalID, sender, all, clientVersion, respond)
	}
}

// AddOffsets adds the partition of __consumer_offsets for a group to the transaction. A client with
// transaction.version 2 does not send this request.
func (c *Coordinator) AddOffsets(req *kmsg.AddOffsetsToTxnRequest, offsetsPartition int32, done func(*kmsg.AddOffsetsToTxnResponse)) {
	respond := c.trackRequest(func(r result) {
		resp := kmsg.NewPtrAddOffsetsToTxnResponse()
		resp.Version, resp.ErrorCode = req.Version, wire.CodeFor(kmsg.AddOffsetsToTxn, req.Version, r.code)
		done(resp)
	})
	c.addToTransaction(req.TransactionalID, producer{req.ProducerID, req.ProducerEpoch}, []partition{{"__consumer_offsets", offsetsPartition}}, 0, respond)
}

func (c *Coordinator) addToTransaction(name string, sender producer, more []partition, version int16, respond func(r result)) {
	t := c.txns[name]
	switch {
	case name == "":
		respond(errorResult(kerr.InvalidRequest))
	case !c.ready:
		respond(errorResult(kerr.CoordinatorLoadInProgress))
	case t == nil:
		respond(errorResult(kerr.InvalidProducerIDMapping))
	case t.transitionInProgress(): // check this first: the producer may have received a new producer id before its change is committed here
		respond(errorResult(kerr.ConcurrentTransactions))
	case t.id != sender.id:
		respond(errorResult(kerr.InvalidProducerIDMapping))
	case t.epoch != sender.epoch:
		respond(errorResult(kerr.ProducerFenced))
	case t.state == ongoing && containsAll(t.partitions, more):
		respond(result{0, noProducer})
	default:
		m, lastProducer := t.metadata, t.lastProducer
		if m.state != ongoing {
			m.startMs = c.env.WallMs()
		}
		if lastProducer.id != m.id {
			lastProducer = noProducer
		}
		m.previousID, m.state, m.updatedMs, m.clientVersion = m.id, ongoing, c.env.WallMs(), version
		m.partitions = union(m.partitions, more)
		c.writeChange(name, m, lastProducer, func(code int16) { respond(result{code, noProducer}) })
	}
}

// verify returns for a partition's leader whether the transaction of a producer includes the partition
// (KIP-890). Only committed state counts.
func (c *Coordinator) verify(name string, sender producer) func(partition) int16 {
	t := c.txns[name]
	state := &initialMetadata
	if t != nil {
		state = &t.committed
	}
	code := int16(0)
	switch {
	case name == "":
		code = kerr.InvalidRequest.Code
	case !c.ready:
		code = kerr.CoordinatorLoadInProgress.Code
	case state.id != sender.id || state.id < 0:
		code = kerr.InvalidProducerIDMapping.Code
	case state.epoch != sender.epoch:
		code = kerr.ProducerFenced.Code
	case state.prepared():
		code = kerr.ConcurrentTransactions.Code
	}
	return func(p partition) int16 {
		if code == 0 && !containsAll(state.partitions, []partition{p}) {
			return kerr.TransactionAbortable.Code
		}
		return code
	}
}
