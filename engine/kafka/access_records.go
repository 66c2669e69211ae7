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
		for i := range refused {
			t := kmsg.NewProduceResponseTopic()
			t.Topic, t.TopicID = refused[i].Topic, refused[i].TopicID
			for j := range refused[i].Partitions {
				p := kmsg.NewProduceResponseTopicPartition()
				p.Partition, p.ErrorCode, p.BaseOffset = refused[i].Partitions[j].Partition, kerr.TopicAuthorizationFailed.Code, -1
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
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
		for i := range refused {
			t := kmsg.NewListOffsetsResponseTopic()
			t.Topic = refused[i].Topic
			for j := range refused[i].Partitions {
				p := kmsg.NewListOffsetsResponseTopicPartition()
				p.Partition, p.ErrorCode, p.Offset, p.Timestamp = refused[i].Partitions[j].Partition, kerr.TopicAuthorizationFailed.Code, -1, -1
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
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
		for i := range refused {
			t := kmsg.NewOffsetForLeaderEpochResponseTopic()
			t.Topic = refused[i].Topic
			for j := range refused[i].Partitions {
				p := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
				p.Partition, p.ErrorCode, p.LeaderEpoch, p.EndOffset = refused[i].Partitions[j].Partition, kerr.TopicAuthorizationFailed.Code, -1, -1
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
	})
	return true
}

func guardDeleteRecords(r *request) bool {
	req := r.body.(*kmsg.DeleteRecordsRequest)
	refused := denied(&req.Topics, func(t *kmsg.DeleteRecordsRequestTopic) bool { return r.allowedTopic(kmsg.ACLOperationDelete, t.Topic) })
	r.whenAnswered(func(resp kmsg.Response) {
		out := resp.(*kmsg.DeleteRecordsResponse)
		for i := range refused {
			t := kmsg.NewDeleteRecordsResponseTopic()
			t.Topic = refused[i].Topic
			for j := range refused[i].Partitions {
				p := kmsg.NewDeleteRecordsResponseTopicPartition()
				p.Partition, p.ErrorCode, p.LowWatermark = refused[i].Partitions[j].Partition, kerr.TopicAuthorizationFailed.Code, -1
				t.Partitions = append(t.Partitions, p)
			}
			out.Topics = append(out.Topics, t)
		}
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
