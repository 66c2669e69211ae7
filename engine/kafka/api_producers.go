package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/view"
	"trial/internal/kafka/wire"
)

// handleDescribeProducers answers DescribeProducers 0 with the producer state of the local
// replicas (KIP-664, KafkaApis.handleDescribeProducersRequest).
func handleDescribeProducers(r *request) {
	req := r.body.(*kmsg.DescribeProducersRequest)
	resp := kmsg.NewPtrDescribeProducersResponse()
	resp.Version = req.Version
	resp.Topics = make([]kmsg.DescribeProducersResponseTopic, len(req.Topics))
	for i := range req.Topics {
		t, out := &req.Topics[i], &resp.Topics[i]
		out.Topic = t.Topic
		out.Partitions = make([]kmsg.DescribeProducersResponseTopicPartition, len(t.Partitions))
		topic, code := r.b.topicOf(t.Topic, [16]byte{}, false)
		why := wire.ErrorText(code)
		if bad := wire.InvalidTopicName(t.Topic); bad != "" {
			code, why = kerr.InvalidTopicException.Code, bad
		}
		for j, partition := range t.Partitions {
			o := &out.Partitions[j]
			*o = kmsg.NewDescribeProducersResponseTopicPartition()
			o.Partition, o.ErrorCode = partition, code
			if code != 0 {
				o.ErrorMessage = &why
				continue
			}
			var p *hosted
			if p, o.ErrorCode = r.b.partitionOf(topic, partition); o.ErrorCode == 0 {
				o.ActiveProducers = p.activeProducers()
			}
		}
	}
	r.reply(resp)
}

func (p *hosted) activeProducers() []kmsg.DescribeProducersResponseTopicPartitionActiveProducer {
	known := p.part.Producers()
	list := make([]kmsg.DescribeProducersResponseTopicPartitionActiveProducer, len(known))
	for i := range known {
		k, o := &known[i], &list[i]
		*o = kmsg.NewDescribeProducersResponseTopicPartitionActiveProducer()
		o.ProducerID, o.ProducerEpoch, o.LastTimestamp = k.ID, int32(k.Epoch), k.TimestampMs
		o.CoordinatorEpoch, o.CurrentTxnStartOffset, o.LastSequence = k.CoordinatorEpoch, k.TxnFirst, -1
		if n := len(k.Batches); n > 0 {
			o.LastSequence = k.Batches[n-1].LastSeq
		}
	}
	return list
}

// ProducersOf returns the producer state of a replica that is online in the View of a broker.
func ProducersOf(b *Broker, tp view.TP) []view.Producer {
	return replica.ProducerViews(b.parts.get(tp.ID, tp.Partition).part.Producers())
}

// LowestVerified returns the lowest sequence number of a producer that an online replica is verifying, if there is one.
func (in Inspector) LowestVerified(tp view.TP, producer int64) (sequence int32, ok bool) {
	return in.b.parts.get(tp.ID, tp.Partition).log.LowestVerified(producer)
}
