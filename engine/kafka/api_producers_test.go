package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/kafka/record"
)

// Every replica returns the producers of a partition, not just the leader. Kafka's tool
// queries each broker for all its partitions to find transactions that hang.
func TestFollowersDescribeProducers(t *testing.T) {
	c, id := three(t, small)
	var w record.Builder
	w.Reset(nil)
	w.SetProducer(7, 2, 0)
	w.Add(1_700_000_000_000, nil, []byte("v"))
	if p := c.conn(int(c.leader())).call(produceReq("t", id, 0, -1, w.Batch()), 11).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; p.ErrorCode != 0 {
		t.Fatalf("produce: code %d", p.ErrorCode)
	}
	c.Run(clock.Second)
	for broker := 1; broker <= 3; broker++ {
		req := kmsg.NewPtrDescribeProducersRequest()
		req.Topics = []kmsg.DescribeProducersRequestTopic{{Topic: "t", Partitions: []int32{0}}}
		got := c.conn(broker).call(req, 0).(*kmsg.DescribeProducersResponse).Topics[0].Partitions[0]
		if got.ErrorCode != 0 || len(got.ActiveProducers) != 1 || got.ActiveProducers[0].ProducerID != 7 || got.ActiveProducers[0].ProducerEpoch != 2 {
			t.Errorf("broker %d: %+v", broker, got)
		}
	}
}
