package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// txnPartitions are partitions to verify as part of a transaction, or to add to it. Without
// this check, a record that arrives after the end of its transaction would start a new
// transaction that is never ended (KIP-890).
type txnPartitions struct {
	id         string // transactional
	producer   int64
	epoch      int16
	client     txnSupport
	partitions []topicPartition
}

// txnSupport says which transaction errors and features a producer supports, by the version
// of its request (AddPartitionsToTxnManager.TransactionSupportedOperation).
type txnSupport uint8

const (
	txnDefaultError txnSupport = iota // a transaction that must be aborted gets INVALID_TXN_STATE
	txnGenericError                   // a transaction that must be aborted gets TRANSACTION_ABORTABLE
	txnAddPartition                   // as txnGenericError; and the broker adds the partitions to the transaction
)

// txnSupportOf returns the level of a request version. txnGenericError and txnAddPartition begin
// at the versions abortable and v2.
func txnSupportOf(version, abortable, v2 int16) txnSupport {
	switch {
	case version >= v2:
		return txnAddPartition
	case version >= abortable:
		return txnGenericError
	}
	return txnDefaultError
}

// addPartitionsToTxn sends the request to the coordinator of the transaction, which may be this
// broker. done gets an error code for each partition: the coordinator's, as addPartitionsCode
// translates it, or a network error.
func (b *Broker) addPartitionsToTxn(in txnPartitions, done func(codes []int16)) {
	all := func(code int16) {
		codes := make([]int16, len(in.partitions))
		for i := range codes {
			codes[i] = code
		}
		done(codes)
	}
	t := b.image.Topic(txnTopic)
	if t == nil {
		all(kerr.CoordinatorNotAvailable.Code)
		return
	}
	leader := t.Partitions[coordinatorPartition(t, in.id)].Leader
	if leader < 0 {
		all(kerr.CoordinatorNotAvailable.Code)
		return
	}
	req := kmsg.NewPtrAddPartitionsToTxnRequest()
	req.Version = 5
	one := kmsg.NewAddPartitionsToTxnRequestTransaction()
	one.TransactionalID, one.ProducerID, one.ProducerEpoch, one.VerifyOnly = in.id, in.producer, in.epoch, in.client != txnAddPartition
	for _, p := range in.partitions {
		if n := len(one.Topics); n == 0 || one.Topics[n-1].Topic != p.topic {
			t := kmsg.NewAddPartitionsToTxnRequestTransactionTopic()
			t.Topic = p.topic
			one.Topics = append(one.Topics, t)
		}
		t := &one.Topics[len(one.Topics)-1]
		t.Partitions = append(t.Partitions, p.partition)
	}
	req.Transactions = []kmsg.AddPartitionsToTxnRequestTransaction{one}
	b.sendToBroker(leader, req, func(resp kmsg.Response, err error) {
		r, ok := resp.(*kmsg.AddPartitionsToTxnResponse)
		if err != nil || !ok || len(r.Transactions) != 1 {
			all(codeNetworkException)
			return
		}
		codes := make([]int16, len(in.partitions))
		for i, p := range in.partitions {
			codes[i] = codeNetworkException
			for j := range r.Transactions[0].Topics {
				t := &r.Transactions[0].Topics[j]
				for _, o := range t.Partitions {
					if t.Topic == p.topic && o.Partition == p.partition {
						codes[i] = addPartitionsCode(o.ErrorCode, in.client)
					}
				}
			}
		}
		done(codes)
	})
}

// codeNetworkException is kerr's NETWORK_EXCEPTION.
const codeNetworkException = 13

func addPartitionsCode(code int16, client txnSupport) int16 {
	switch {
	case code == kerr.ProducerFenced.Code:
		return kerr.InvalidProducerEpoch.Code // the code that producers expect
	case code == kerr.TransactionAbortable.Code && client == txnDefaultError:
		return kerr.InvalidTxnState.Code
	}
	return code
}
