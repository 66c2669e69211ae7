package responses

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/control/configs"
)

func TestAnEmptyFetchWaits(t *testing.T) {
	type request = kmsg.FetchRequest
	type response = kmsg.FetchResponse
	part := func(r *response) *kmsg.FetchResponseTopicPartition { return &r.Topics[0].Partitions[0] }
	for name, c := range map[string]struct {
		change func(b *bench, i int64, q *request, r *response)
		fails  bool
	}{
		"no reason":    {func(*bench, int64, *request, *response) {}, true},
		"to a replica": {func(_ *bench, _ int64, q *request, _ *response) { q.ReplicaID = 2 }, true},
		"topic changes are awaited": {func(b *bench, _ int64, q *request, _ *response) {
			q.ReplicaID, b.cfg.State, b.cfg.Settings[0][configs.AwaitTopicChanges] = 2, b, "true"
		}, false},
		"no minimum":           {func(_ *bench, _ int64, q *request, _ *response) { q.MinBytes = 0 }, false},
		"no wait":              {func(_ *bench, _ int64, q *request, _ *response) { q.MaxWaitMillis = 0 }, false},
		"no partitions":        {func(_ *bench, _ int64, q *request, r *response) { q.Topics, r.Topics = nil, nil }, false},
		"beyond the end":       {func(_ *bench, _ int64, q *request, _ *response) { q.Topics[0].Partitions[0].FetchOffset = 11 }, false},
		"throttled":            {func(_ *bench, _ int64, _ *request, r *response) { r.ThrottleMillis = 1 }, false},
		"a diverging epoch":    {func(_ *bench, _ int64, _ *request, r *response) { part(r).DivergingEpoch.EndOffset = 3 }, false},
		"a new high watermark": {func(_ *bench, i int64, _ *request, r *response) { part(r).HighWatermark += i }, false},
		"a few exceptions": {func(_ *bench, i int64, q *request, _ *response) {
			q.MaxWaitMillis *= int32(min(i%(mostEarlyFetches+1), 1))
		}, false},
	} {
		b := newBench(false)
		for i := range int64(20) {
			asked, got := kmsg.NewFetchRequestTopicPartition(), kmsg.NewFetchResponseTopicPartition()
			asked.FetchOffset, got.HighWatermark, got.LastStableOffset = 10, 10, 10
			q, r := kmsg.NewPtrFetchRequest(), kmsg.NewPtrFetchResponse()
			q.Version, q.MinBytes, q.MaxWaitMillis = 12, 1, 500
			q.Topics = []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{asked}}}
			r.Topics = []kmsg.FetchResponseTopic{{Topic: "t", Partitions: []kmsg.FetchResponseTopicPartition{got}}}
			c.change(b, i, q, r)
			b.conns = 0 // all on one connection
			answer := b.send(q)
			b.now = b.now.Add(clock.Millisecond)
			answer(r)
		}
		if failed := b.r6.Failed > 0; failed != c.fails {
			t.Errorf("%s: %v", name, b.Findings().Violations())
		}
	}
}
