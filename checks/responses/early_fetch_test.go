package responses_test

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/control/configs"
)

// mostEarlyFetches is how many early responses in a row rule R6 accepts.
const mostEarlyFetches = 5

func TestAnEmptyFetchWaits(t *testing.T) {
	const awaited = "topic changes are awaited" // only Trial's engine has that config
	type request = kmsg.FetchRequest
	type response = kmsg.FetchResponse
	part := func(r *response) *kmsg.FetchResponseTopicPartition { return &r.Topics[0].Partitions[0] }
	for name, c := range map[string]struct {
		change func(b *bench, i int64, q *request, r *response)
		fails  bool
	}{
		"no reason":    {func(*bench, int64, *request, *response) {}, true},
		"to a replica": {func(_ *bench, _ int64, q *request, _ *response) { q.ReplicaID = 2 }, true},
		awaited: {func(b *bench, _ int64, q *request, _ *response) {
			q.ReplicaID, b.static[configs.AwaitTopicChanges] = 2, "true"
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
		b := newBench(name == awaited)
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
		found := b.Findings().Violations()
		if slices.ContainsFunc(found, func(v checks.Violation) bool { return v.Rule == "R6" }) != c.fails {
			t.Errorf("%s: %v", name, found)
		}
	}
}
