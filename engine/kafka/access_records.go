package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The permissions for records and offsets (KafkaApis).

func guardProduce(r *request) bool {
	req := r.body.(*kmsg.ProduceRequest)
	if hasTransactionalRecords(req) && (req.TransactionID == nil || !r.allowedTransaction(kmsg.ACLOperationWrite, *req.TransactionID)) {
		return r.refuse(kerr.TransactionalIDAuthorizationFailed)
	}
	byID := req.Version >= 13
	refused := denied(&req.Topics, func(t *kmsg.ProduceRequestTopic) bool {
		name := r.b.topicName(t.Topic, t.TopicID, byID)
		return name == "" && byID || r.allowedTopic(kmsg.ACLOperationWrite, name)
	})
	if len(refused) == 0 {
		return true
	}
	r.deniedProduce = req.Acks == 0
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.ProduceResponse)
		errs := topicsDenied[*kmsg.ProduceResponse](&kmsg.ProduceRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	})
	return true
}

// deniesFetch reports whether the client of a fetch request must not read a topic. A follower needs
// permission for the cluster instead.
func (f *delayedFetch) deniesFetch(topic string) bool {
	if !f.r.guarded() {
		return false
	}
	if f.follower >= 0 {
		return !f.r.allowedCluster(kmsg.ACLOperationClusterAction)
	}
	return !f.r.allowedTopic(kmsg.ACLOperationRead, topic)
}

func guardListOffsets(r *request) bool {
	req := r.body.(*kmsg.ListOffsetsRequest)
	refused := denied(&req.Topics, func(t *kmsg.ListOffsetsRequestTopic) bool { return r.allowedTopic(kmsg.ACLOperationDescribe, t.Topic) })
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.ListOffsetsResponse)
		errs := topicsDenied[*kmsg.ListOffsetsResponse](&kmsg.ListOffsetsRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	})
	return true
}

func guardOffsetForLeaderEpoch(r *request) bool {
	req := r.body.(*kmsg.OffsetForLeaderEpochRequest)
	if r.permittedCluster(kmsg.ACLOperationClusterAction) {
		return true
	}
	refused := denied(&req.Topics, func(t *kmsg.OffsetForLeaderEpochRequestTopic) bool {
		return r.allowedTopic(kmsg.ACLOperationDescribe, t.Topic)
	})
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.OffsetForLeaderEpochResponse)
		errs := topicsDenied[*kmsg.OffsetForLeaderEpochResponse](&kmsg.OffsetForLeaderEpochRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	})
	return true
}

func guardDeleteRecords(r *request) bool {
	req := r.body.(*kmsg.DeleteRecordsRequest)
	refused := denied(&req.Topics, func(t *kmsg.DeleteRecordsRequestTopic) bool { return r.allowedTopic(kmsg.ACLOperationDelete, t.Topic) })
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DeleteRecordsResponse)
		errs := topicsDenied[*kmsg.DeleteRecordsResponse](&kmsg.DeleteRecordsRequest{Topics: refused})
		out.Topics = append(out.Topics, errs.Topics...)
	})
	return true
}

func guardDescribeProducers(r *request) bool {
	req := r.body.(*kmsg.DescribeProducersRequest)
	asked := req.Topics
	denied(&req.Topics, func(t *kmsg.DescribeProducersRequestTopic) bool {
		return !validTopicName(t.Topic) || r.allowedTopic(kmsg.ACLOperationRead, t.Topic)
	})
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DescribeProducersResponse)
		same := func(in *kmsg.DescribeProducersRequestTopic, t *kmsg.DescribeProducersResponseTopic) bool {
			return in.Topic == t.Topic
		}
		out.Topics = inOrder(asked, out.Topics, same, func(in *kmsg.DescribeProducersRequestTopic) kmsg.DescribeProducersResponseTopic {
			t := kmsg.NewDescribeProducersResponseTopic()
			t.Topic = in.Topic
			for _, id := range in.Partitions {
				p := kmsg.NewDescribeProducersResponseTopicPartition()
				p.Partition, p.ErrorCode, p.ErrorMessage = id, kerr.TopicAuthorizationFailed.Code, authorizationText(kerr.TopicAuthorizationFailed)
				t.Partitions = append(t.Partitions, p)
			}
			return t
		})
	})
	return true
}
