package serve_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/engine/kafka"
	"trial/host/serve"
)

// franz-go reads in fetch sessions and continues when it loses them. There are three consumers,
// while every broker has only three slots, two of them for followers.
func TestFranzReadsInFetchSessions(t *testing.T) {
	t.Parallel()
	const partitions, records = 12, 2000
	for _, slots := range []string{"1000", "3"} {
		t.Run(slots, func(t *testing.T) {
			t.Parallel()
			c := start(t, serve.Config{Brokers: 3, Settings: map[string]string{"max.incremental.fetch.session.cache.slots": slots}})
			admin := kadm.NewClient(client(t, c))
			if r, err := admin.CreateTopic(t.Context(), partitions, 3, nil, "t"); err != nil || r.Err != nil {
				t.Fatal(err, r.Err)
			}
			var readers []*kgo.Client
			for range 3 {
				readers = append(readers, client(t, c, kgo.ConsumeTopics("t"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())))
			}
			writer := client(t, c, kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
			for i := range records {
				writer.Produce(t.Context(), &kgo.Record{Value: fmt.Append(nil, i)}, func(_ *kgo.Record, err error) {
					if err != nil {
						t.Error(err)
					}
				})
				if i%100 == 0 { // causes many fetches
					if err := writer.Flush(t.Context()); err != nil {
						t.Fatal(err)
					}
				}
			}
			if err := writer.Flush(t.Context()); err != nil {
				t.Fatal(err)
			}
			for i, reader := range readers {
				seen := map[string]bool{}
				for len(seen) < records {
					fetches := reader.PollFetches(t.Context())
					if err := fetches.Err(); err != nil {
						t.Fatal(err)
					}
					fetches.EachRecord(func(r *kgo.Record) {
						if seen[string(r.Value)] {
							t.Errorf("reader %d got %s twice", i, r.Value)
						}
						seen[string(r.Value)] = true
					})
				}
			}
			var m kafka.Metrics
			if err := c.Do(1, func(b *kafka.Broker) { m = b.Metrics() }); err != nil {
				t.Fatal(err)
			}
			if slots == "1000" && (m.FetchSessions < 4 || m.FetchSessionPartitions < 2*partitions/3+3*partitions/3) || slots == "3" && m.FetchSessions != 3 {
				t.Errorf("%d sessions of %d partitions for two followers and three consumers", m.FetchSessions, m.FetchSessionPartitions)
			}
			stop(t, c)
		})
	}
}
