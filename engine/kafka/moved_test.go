package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/record"
	"trial/internal/kafka/wire"
)

// appendReleased writes a record of a coordinator to the partition that the
// first release chose.
func (c *cluster) appendReleased(topicName, id string, key, value []byte) {
	c.t.Helper()
	var w record.Builder
	w.Reset(nil)
	w.Add(c.client.h.WallMs(), key, value)
	topic := c.broker(1).image.Topic(topicName)
	partition := firstReleasePartition(topic, id)
	req := produceReq(topicName, topic.ID, partition, -1, w.Batch())
	req.Version = 12
	conn, client := c.conn(int(topic.Partitions[partition].Leader)), adminClientID
	conn.corr++
	conn.sendRaw(wire.AppendRequest(nil, req, conn.corr, &client))
	if code := conn.receive(req, clock.Second).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode; code != 0 {
		c.t.Fatalf("%s-%d: %v", topicName, partition, kerr.ErrorForCode(code))
	}
}

// reload kills the broker that coordinates partition 0, and waits until another
// one leads it.
func (c *cluster) reload(topic string) {
	c.t.Helper()
	old := c.broker(1).image.Partition(topic, 0).Leader
	c.Kill(engine.NodeID(old))
	c.Start(engine.NodeID(old))
	c.Until("another coordinator", 30*clock.Second, func() bool { return c.broker(1+old%3).image.Partition(topic, 0).Leader != old })
}

func released(cfg *Config) {
	small(cfg)
	cfg.Settings["offsets.topic.num.partitions"], cfg.Settings["transaction.state.log.num.partitions"] = "3", "3"
	cfg.Settings["transaction.partition.verification.enable"] = "false"
	cfg.FirstRelease = true
}

// For this id the first release chose partition 0 of 3, and Kafka chooses 2.
func TestANewProducerFencesTheOneOfTheFirstRelease(t *testing.T) {
	const id = "shop-1"
	c, topic := three(t, released)
	c.coordinator(1, id)
	c.awaitTopic(txnTopic)
	const producerID, epoch = 77, 3
	produce := produceReq("t", topic, 0, -1, transactional(producerID, epoch, 0, "open"))
	produce.TransactionID = kmsg.StringPtr(id)
	if p := c.conn(int(c.leader())).call(produce, 11).(*kmsg.ProduceResponse).Topics[0].Partitions[0]; p.ErrorCode != 0 {
		t.Fatalf("produce: %v", kerr.ErrorForCode(p.ErrorCode))
	}
	key, v := kmsg.NewTxnMetadataKey(), kmsg.NewTxnMetadataValue()
	key.TransactionalID = id
	v.Version, v.ProducerID, v.ProducerEpoch, v.TimeoutMillis, v.State, v.ClientTransactionVersion = 1, producerID, epoch, 600_000, 1, 2
	v.StartTimestamp, v.LastUpdateTimestamp = c.client.h.WallMs(), c.client.h.WallMs()
	v.Topics = []kmsg.TxnMetadataValueTopic{{Topic: "t", Partitions: []int32{0}}}
	c.appendReleased(txnTopic, id, key.AppendTo(nil), v.AppendTo(nil))

	c.reload(txnTopic)
	init := kmsg.NewPtrInitProducerIDRequest()
	init.TransactionalID, init.TransactionTimeoutMillis = kmsg.StringPtr(id), 60_000
	who := c.ask(1, id, 5, init, func(r kmsg.Response) int16 { return r.(*kmsg.InitProducerIDResponse).ErrorCode }).(*kmsg.InitProducerIDResponse)
	if who.ErrorCode != 0 || who.ProducerID != producerID || who.ProducerEpoch <= epoch {
		t.Errorf("producer %d/%d, code %d, follows %d/%d", who.ProducerID, who.ProducerEpoch, who.ErrorCode, producerID, epoch)
	}
	c.up()
	wrong, right := c.broker(1).image.Partition(txnTopic, 0).Leader, c.broker(1).image.Partition(txnTopic, 2).Leader
	if wrong == right {
		t.Errorf("broker %d leads both partitions", wrong)
	}
	if left, code := c.broker(wrong).unmovedKeys(txnTopic, id); left != 0 || code != 0 {
		t.Errorf("%d ids are still in the wrong partition, code %d", left, code)
	}
	fetch := fetchReq("t", topic, 0, 0, 100, 1)
	if p := c.conn(int(c.leader())).call(fetch, 17).(*kmsg.FetchResponse).Topics[0].Partitions[0]; p.LastStableOffset != p.HighWatermark || p.HighWatermark != 2 {
		t.Errorf("last stable offset %d, high watermark %d: the transaction is open", p.LastStableOffset, p.HighWatermark)
	}
}

// A consumer that requests its offset immediately must not start at the
// beginning.
func TestAGroupFindsTheOffsetsOfTheFirstRelease(t *testing.T) {
	const id = "shop-1"
	c, _ := three(t, released)
	c.coordinator(0, id)
	c.awaitTopic(groupTopic)
	key, v := kmsg.NewOffsetCommitKey(), kmsg.NewOffsetCommitValue()
	key.Version, key.Group, key.Topic = 1, id, "t"
	v.Version, v.Offset, v.LeaderEpoch, v.CommitTimestamp = 3, 7, -1, c.client.h.WallMs()
	c.appendReleased(groupTopic, id, key.AppendTo(nil), v.AppendTo(nil))
	c.reload(groupTopic)
	ask := kmsg.NewPtrOffsetFetchRequest()
	ask.Group, ask.Topics = id, []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{0}}}
	right := int(c.broker(2).image.Partition(groupTopic, 2).Leader)
	var first *kmsg.OffsetFetchResponse
	c.Until("an answer", 10*clock.Second, func() bool {
		first = c.conn(right).call(ask, 7).(*kmsg.OffsetFetchResponse)
		return first.ErrorCode == 0
	})
	if first.Topics[0].Partitions[0].Offset != 7 {
		t.Errorf("%+v, want offset 7", first)
	}
}
