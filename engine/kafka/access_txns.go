package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The permissions for transactions and producer ids.

func guardInitProducerID(r *request) bool {
	req := r.body.(*kmsg.InitProducerIDRequest)
	if req.TransactionalID != nil {
		return r.allowedTransaction(kmsg.ACLOperationWrite, *req.TransactionalID) || r.refuse(kerr.TransactionalIDAuthorizationFailed)
	}
	return r.authorizer().AllowsAny(r.subject, kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTopic) ||
		r.allowedCluster(kmsg.ACLOperationIdempotentWrite) || r.refuse(kerr.ClusterAuthorizationFailed)
}

// guardAddPartitionsToTxn adds all partitions to the transaction or none. From version 4 on only brokers
// send this request.
func guardAddPartitionsToTxn(r *request) bool {
	req := r.body.(*kmsg.AddPartitionsToTxnRequest)
	if req.Version >= 4 {
		return r.allowedCluster(kmsg.ACLOperationClusterAction) || r.refuse(kerr.ClusterAuthorizationFailed)
	}
	if !r.allowedTransaction(kmsg.ACLOperationWrite, req.TransactionalID) {
		return r.refuse(kerr.TransactionalIDAuthorizationFailed)
	}
	hidden := func(t kmsg.AddPartitionsToTxnRequestTopic) bool {
		return internalTopic(t.Topic) || !r.allowedTopic(kmsg.ACLOperationWrite, t.Topic)
	}
	if !slices.ContainsFunc(req.Topics, hidden) {
		return true
	}
	resp := req.ResponseKind().(*kmsg.AddPartitionsToTxnResponse)
	for _, t := range req.Topics {
		out := kmsg.NewAddPartitionsToTxnResponseTopic()
		out.Topic = t.Topic
		refused := hidden(t)
		for _, id := range t.Partitions {
			code := kerr.OperationNotAttempted.Code
			if refused {
				code = kerr.TopicAuthorizationFailed.Code
			} else if r.b.image.Partition(t.Topic, id) == nil {
				code = kerr.UnknownTopicOrPartition.Code
			}
			out.Partitions = append(out.Partitions, kmsg.AddPartitionsToTxnResponseTopicPartition{Partition: id, ErrorCode: code})
		}
		resp.Topics = append(resp.Topics, out)
	}
	r.reply(resp)
	return false
}

func guardAddOffsetsToTxn(r *request) bool {
	req := r.body.(*kmsg.AddOffsetsToTxnRequest)
	switch {
	case !r.allowedTransaction(kmsg.ACLOperationWrite, req.TransactionalID):
		return r.refuse(kerr.TransactionalIDAuthorizationFailed)
	case !r.allowedGroup(kmsg.ACLOperationRead, req.Group):
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	return true
}

func guardEndTxn(r *request) bool {
	return r.allowedTransaction(kmsg.ACLOperationWrite, r.body.(*kmsg.EndTxnRequest).TransactionalID) || r.refuse(kerr.TransactionalIDAuthorizationFailed)
}

func guardWriteTxnMarkers(r *request) bool {
	return r.permittedCluster(kmsg.ACLOperationAlter) || r.allowedCluster(kmsg.ACLOperationClusterAction) || r.refuse(kerr.ClusterAuthorizationFailed)
}

func guardTxnOffsetCommit(r *request) bool {
	req := r.body.(*kmsg.TxnOffsetCommitRequest)
	switch {
	case !r.allowedTransaction(kmsg.ACLOperationWrite, req.TransactionalID):
		return r.refuse(kerr.TransactionalIDAuthorizationFailed)
	case !r.allowedGroup(kmsg.ACLOperationRead, req.Group):
		return r.refuse(kerr.GroupAuthorizationFailed)
	}
	refused := denied(&req.Topics, func(t *kmsg.TxnOffsetCommitRequestTopic) bool {
		name := r.b.topicName(t.Topic, t.TopicID, req.Version >= 6)
		return name == "" && req.Version >= 6 || r.allowedTopic(kmsg.ACLOperationRead, name)
	})
	if len(refused) == 0 {
		return true
	}
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.TxnOffsetCommitResponse)
		errs := topicsDenied[*kmsg.TxnOffsetCommitResponse](&kmsg.TxnOffsetCommitRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	})
	if len(req.Topics) == 0 {
		r.Respond(req.ResponseKind())
		return false
	}
	return true
}

func guardDescribeTransactions(r *request) bool {
	req := r.body.(*kmsg.DescribeTransactionsRequest)
	asked := req.TransactionalIDs
	denied(&req.TransactionalIDs, func(id *string) bool { return r.allowedTransaction(kmsg.ACLOperationDescribe, *id) })
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DescribeTransactionsResponse)
		for i := range out.TransactionStates {
			t := &out.TransactionStates[i]
			t.Topics = slices.DeleteFunc(t.Topics, func(t kmsg.DescribeTransactionsResponseTransactionStateTopic) bool {
				return !r.seesTopic(t.Topic)
			})
		}
		same := func(id *string, t *kmsg.DescribeTransactionsResponseTransactionState) bool {
			return *id == t.TransactionalID
		}
		out.TransactionStates = inOrder(asked, out.TransactionStates, same, func(id *string) kmsg.DescribeTransactionsResponseTransactionState {
			t := kmsg.NewDescribeTransactionsResponseTransactionState()
			t.TransactionalID, t.ErrorCode = *id, kerr.TransactionalIDAuthorizationFailed.Code
			t.Topics = []kmsg.DescribeTransactionsResponseTransactionStateTopic{}
			return t
		})
	})
	return true
}

func guardListTransactions(r *request) bool {
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.ListTransactionsResponse)
		out.TransactionStates = slices.DeleteFunc(out.TransactionStates, func(t kmsg.ListTransactionsResponseTransactionState) bool {
			return !r.permitted(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTransactionalId, t.TransactionalID)
		})
	})
	return true
}
