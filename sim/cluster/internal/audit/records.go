package audit

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/access"
	"trial/internal/kafka/record"
)

// records checks the responses about records, offsets and metadata of topics.
func (x *exchange) records(resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.ProduceResponse:
		x.produce(resp)
	case *kmsg.FetchResponse:
		x.fetch(resp)
	case *kmsg.MetadataResponse:
		x.metadata(resp)
	case *kmsg.ListOffsetsResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, topic(access.Describe, t.Topic))
			}
		}
	case *kmsg.OffsetForLeaderEpochResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, either(topic(access.Describe, t.Topic), cluster(access.ClusterAction)))
			}
		}
	case *kmsg.DeleteRecordsResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				x.result(p.ErrorCode, topic(access.Delete, t.Topic))
			}
		}
	}
}

func (x *exchange) produce(resp *kmsg.ProduceResponse) {
	req := x.body.(*kmsg.ProduceRequest)
	var txn access.Need
	bytes := 0
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			bytes += len(p.Records)
			if b, _, err := record.Next(p.Records); err == nil && b.Transactional() && req.TransactionID != nil {
				txn = transaction(access.Write, *req.TransactionID)
			}
		}
	}
	counted := true
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			x.result(p.ErrorCode, txn, x.topic(access.Write, t.Topic, t.TopicID))
			counted = counted && p.ErrorCode != denials[access.TransactionalID] && p.ErrorCode != denials[access.Topic] && (p.ErrorCode == 0 || !x.a.w.Refusing)
		}
	}
	if counted || resp.ThrottleMillis > 0 {
		x.a.checker.Transferred(&x.Request, x.arrived, x.now, access.ProducerRate, int64(bytes), resp.ThrottleMillis > 0)
	}
}

func (x *exchange) fetch(resp *kmsg.FetchResponse) {
	if req := x.body.(*kmsg.FetchRequest); req.ReplicaID >= 0 && req.Version < 15 || req.ReplicaState.ID >= 0 && req.Version >= 15 {
		return
	}
	bytes := 0
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			bytes += len(p.RecordBatches)
			x.result(p.ErrorCode, x.topic(access.Read, t.Topic, t.TopicID))
		}
	}
	x.fetched(bytes, resp.ThrottleMillis)
}

// fetched checks the quota of a consumer.
func (x *exchange) fetched(bytes int, throttleMs int32) {
	if bytes > 0 || throttleMs > 0 {
		x.a.checker.Transferred(&x.Request, x.arrived, x.now, access.ConsumerRate, int64(bytes), throttleMs > 0)
	}
}

func (x *exchange) metadata(resp *kmsg.MetadataResponse) {
	req := x.body.(*kmsg.MetadataRequest)
	for _, t := range resp.Topics {
		name := ""
		if t.Topic != nil {
			name = *t.Topic
		}
		var create access.Need
		if t.ErrorCode == denials[access.Topic] && (req.AllowAutoTopicCreation || req.Version < 4) {
			create = either(x.topic(access.Create, name, t.TopicID), cluster(access.Create))
		}
		x.result(t.ErrorCode, x.topic(access.Describe, name, t.TopicID), create)
	}
}
