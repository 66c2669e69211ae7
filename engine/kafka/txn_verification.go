package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/plog"
	"trial/engine/timers"
	"trial/internal/kafka/record"
	"trial/internal/kafka/xkerr"
)

// unverified is a batch that would start a transaction in its partition. It waits until
// the coordinator has confirmed that the partition belongs to the transaction, or has
// added it (ReplicaManager.maybeSendPartitionsToTransactionCoordinator).
type unverified struct {
	slot  *produceSlot
	topic *image.Topic
	in    *kmsg.ProduceRequestTopicPartition
	part  *hosted
	guard plog.Guard
}

// awaitsVerification reports whether a batch must wait for the coordinator of its transaction. If so,
// the batch was added to op.asked or rejected.
func (op *delayedProduce) awaitsVerification(s *produceSlot, topic *image.Topic, in *kmsg.ProduceRequestTopicPartition, p *hosted) bool {
	req, batch := op.r.body.(*kmsg.ProduceRequest), record.Batch(in.Records)
	if req.TransactionID == nil || !batch.Transactional() || batch.ProducerID() < 0 {
		return false
	}
	v2 := produceTxnSupport(req) == txnAddPartition
	if !v2 && op.r.b.setting("transaction.partition.verification.enable") != "true" {
		return false
	}
	guard, code := p.part.StartVerification(batch.ProducerID(), batch.ProducerEpoch(), batch.BaseSequence(), v2)
	switch {
	case code != 0:
		op.refuseUnverified(s, topic, code, produceTxnSupport(req))
	case guard == 0:
		return false
	default:
		op.r.pin()
		op.unverified = append(op.unverified, unverified{s, topic, in, p, guard})
	}
	return true
}

func produceTxnSupport(req *kmsg.ProduceRequest) txnSupport { return txnSupportOf(req.Version, 11, 12) }

// verify sends one request for all partitions of the produce request. Their batches wait
// for the response.
func (op *delayedProduce) verify() {
	asked, req := op.unverified, op.r.body.(*kmsg.ProduceRequest)
	op.unverified = nil
	first := record.Batch(asked[0].in.Records)
	in := txnPartitions{id: *req.TransactionID, producer: first.ProducerID(), epoch: first.ProducerEpoch(), client: produceTxnSupport(req)}
	for _, u := range asked {
		in.partitions = append(in.partitions, topicPartition{u.topic.Name, u.in.Partition})
	}
	until := op.r.b.h.Now().Add(op.r.b.settings.ms("add.partitions.to.txn.retry.backoff.max.ms"))
	op.r.b.addPartitionsUntil(in, until, func(codes []int16) {
		for i, u := range asked {
			if codes[i] != 0 {
				op.refuseUnverified(u.slot, u.topic, codes[i], in.client)
			} else if p, code := op.r.b.partitionOf(u.topic, u.in.Partition); code != 0 { // the partition may have been deleted meanwhile
				op.refuse(u.slot, u.topic, code)
			} else {
				u.slot.w.Guard = u.guard
				op.submit(u.slot, u.topic, u.in, p)
			}
		}
		if len(op.work) > 0 {
			op.r.b.recompress(op)
		} else {
			op.r.submitted()
		}
		op.startTimer()
		op.r.unpin(len(asked))
	})
}

// addPartitionsUntil retries addPartitionsToTxn while the transaction is changing. Kafka does that only for Produce
// (ReplicaManager.handleProduceAppend), so a TxnOffsetCommit gets CONCURRENT_TRANSACTIONS at once.
func (b *Broker) addPartitionsUntil(in txnPartitions, until clock.Instant, done func(codes []int16)) {
	b.addPartitionsToTxn(in, func(codes []int16) {
		if in.client != txnAddPartition || !slices.Contains(codes, kerr.ConcurrentTransactions.Code) || !b.h.Now().Before(until) {
			done(codes)
			return
		}
		t := &engine.Timer{Class: timers.TxnVerification, Fire: func() { b.addPartitionsUntil(in, until, done) }}
		b.h.SetTimer(t, b.h.Now().Add(b.settings.ms("add.partitions.to.txn.retry.backoff.ms")))
	})
}

// refuseUnverified sets the error of a batch whose partition could not be verified.
// Temporary errors become NOT_ENOUGH_REPLICAS, because clients of all versions retry it
// (ReplicaManager.handleProduceAppend).
func (op *delayedProduce) refuseUnverified(s *produceSlot, topic *image.Topic, code int16, client txnSupport) {
	switch code {
	case kerr.InvalidTxnState.Code:
		s.out.ErrorMessage = kmsg.StringPtr("Partition was not added to the transaction")
	case kerr.ConcurrentTransactions.Code:
		if client == txnAddPartition {
			break
		}
		fallthrough
	case codeNetworkException, kerr.CoordinatorLoadInProgress.Code, kerr.CoordinatorNotAvailable.Code, kerr.NotCoordinator.Code:
		s.out.ErrorMessage = kmsg.StringPtr("Unable to verify the partition has been added to the transaction. Underlying error: " + xkerr.TypedErrorForCode(code).Message)
		code = kerr.NotEnoughReplicas.Code
	}
	op.refuse(s, topic, code)
}
