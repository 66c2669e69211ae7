package interop

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// producer is an idempotent producer that continues after its broker was replaced.
type producer struct {
	cl     *kgo.Client
	broker int // id of the only broker
	id     int64
	sent   int
}

const steady = "steady" // a topic that only this producer uses

// startProducer creates the topic and writes a first batch.
func startProducer(t *testing.T, addrs []string) *producer {
	t.Helper()
	p := &producer{cl: client(t, addrs, kgo.DefaultProduceTopic(steady))}
	r, err := kadm.NewClient(p.cl).CreateTopic(t.Context(), 1, 1, nil, steady)
	if err == nil {
		err = r.Err
	}
	if err != nil {
		t.Fatal(err)
	}
	brokers, err := kadm.NewClient(p.cl).ListBrokers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	p.broker = int(brokers[0].NodeID)
	p.write(t)
	return p
}

// write sends a batch of three records.
func (p *producer) write(t *testing.T) {
	t.Helper()
	var rs []*kgo.Record
	for range 3 {
		rs = append(rs, &kgo.Record{Value: fmt.Appendf(nil, "%d", p.sent)})
		p.sent++
	}
	if err := p.cl.ProduceSync(t.Context(), rs...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if p.id == 0 {
		p.id = rs[0].ProducerID
	}
	if rs[0].ProducerID != p.id || rs[0].ProducerEpoch != 0 {
		t.Errorf("the producer began anew: it was %d/0 and is %d/%d", p.id, rs[0].ProducerID, rs[0].ProducerEpoch)
	}
}

// goesOn checks that the current broker has the state of the producer. If the last
// batch is sent again, the response must contain its original offset, and the next
// sequence number must be accepted.
func (p *producer) goesOn(t *testing.T) {
	t.Helper()
	last := p.fetch(t, int64(p.sent-1))
	var b kmsg.RecordBatch
	if err := b.ReadFrom(last); err != nil {
		t.Fatal(err)
	}
	req := kmsg.NewPtrProduceRequest()
	req.Acks, req.TimeoutMillis = -1, 10_000
	rt := kmsg.NewProduceRequestTopic()
	rt.Topic, rt.TopicID = steady, p.topicID(t)
	rp := kmsg.NewProduceRequestTopicPartition()
	copy(last, make([]byte, 8)) // base offset 0, as in a producer's request
	rp.Records = last
	rt.Partitions = append(rt.Partitions, rp)
	req.Topics = append(req.Topics, rt)
	resp, err := req.RequestWith(t.Context(), p.cl)
	if err != nil {
		t.Fatal(err)
	}
	if got := resp.Topics[0].Partitions[0]; got.ErrorCode != 0 || got.BaseOffset != b.FirstOffset {
		t.Errorf("the last batch again: offset %d, %v; want %d", got.BaseOffset, kerr.ErrorForCode(got.ErrorCode), b.FirstOffset)
	}
	p.write(t)
	ends, err := kadm.NewClient(p.cl).ListEndOffsets(t.Context(), steady)
	if err != nil {
		t.Fatal(err)
	}
	if o, _ := ends.Lookup(steady, 0); o.Offset != int64(p.sent) {
		t.Errorf("%d records were sent, and the log ends at %d", p.sent, o.Offset)
	}
}

func (p *producer) topicID(t *testing.T) [16]byte {
	t.Helper()
	topics, err := kadm.NewClient(p.cl).ListTopics(t.Context(), steady)
	if err != nil {
		t.Fatal(err)
	}
	return topics[steady].ID
}

// fetch returns the batch that contains an offset.
func (p *producer) fetch(t *testing.T, offset int64) []byte {
	t.Helper()
	req := kmsg.NewPtrFetchRequest()
	req.MaxBytes, req.SessionEpoch = 1<<20, -1
	rt := kmsg.NewFetchRequestTopic()
	rt.Topic, rt.TopicID = steady, p.topicID(t)
	rp := kmsg.NewFetchRequestTopicPartition()
	rp.FetchOffset, rp.PartitionMaxBytes = offset, 1<<20
	rt.Partitions = append(rt.Partitions, rp)
	req.Topics = append(req.Topics, rt)
	answer, err := p.cl.Broker(p.broker).RetriableRequest(t.Context(), req)
	if err != nil {
		t.Fatal(err)
	}
	got := answer.(*kmsg.FetchResponse).Topics[0].Partitions[0]
	if err := kerr.ErrorForCode(got.ErrorCode); err != nil {
		t.Fatal(err)
	}
	return bytes.Clone(got.RecordBatches)
}
