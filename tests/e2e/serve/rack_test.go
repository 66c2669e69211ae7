package serve_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/engine/kafka"
	"trial/host/serve"
)

// franz-go reads from the follower in its rack, although that broker leads no
// partition (KIP-392).
func TestFranzReadsFromTheReplicaInItsRack(t *testing.T) {
	t.Parallel()
	const records = 500
	c := start(t, serve.Config{Brokers: 3, Racks: []string{"a", "b", "c"}, Settings: map[string]string{
		"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
	}})
	admin := kadm.NewClient(client(t, c))
	if r, err := admin.CreateTopic(t.Context(), 1, 3, nil, "t"); err != nil || r.Err != nil {
		t.Fatal(err, r.Err)
	}
	topics, err := admin.ListTopics(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	leader := topics["t"].Partitions[0].Leader
	near := leader%3 + 1
	writer := client(t, c, kgo.DefaultProduceTopic("t"))
	var all []*kgo.Record
	for i := range records {
		all = append(all, &kgo.Record{Value: fmt.Append(nil, i)})
	}
	if err := writer.ProduceSync(t.Context(), all...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	reader := client(t, c, kgo.ConsumeTopics("t"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.Rack(string(rune('a'+near-1))))
	for got := 0; got < records; {
		fetches := reader.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			if string(r.Value) != fmt.Sprint(got) {
				t.Fatalf("offset %d is %s, want %d", r.Offset, r.Value, got)
			}
			got++
		})
	}
	for id := range int32(3) {
		var out int64
		if err := c.Do(id+1, func(b *kafka.Broker) { out = b.Metrics().BytesOut }); err != nil {
			t.Fatal(err)
		}
		if (out > 0) != (id+1 == near) {
			t.Errorf("broker %d, of leader %d and near replica %d, served %d bytes", id+1, leader, near, out)
		}
	}
	stop(t, c)
}
