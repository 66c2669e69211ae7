package responses_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

func TestAChangeAfterManyEqualFetchesIsChecked(t *testing.T) {
	const maxWait = 500 * clock.Millisecond
	fetch := func(b *bench, waits clock.Duration, code int16) {
		asked, got := kmsg.NewFetchRequestTopicPartition(), kmsg.NewFetchResponseTopicPartition()
		asked.FetchOffset, got.HighWatermark, got.LastStableOffset, got.ErrorCode = 10, 10, 10, code
		q, r := kmsg.NewPtrFetchRequest(), kmsg.NewPtrFetchResponse()
		q.Version, q.MinBytes, q.MaxWaitMillis = 10, 1, int32(maxWait.Ms())
		q.Topics = []kmsg.FetchRequestTopic{{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{asked}}}
		r.Topics = []kmsg.FetchResponseTopic{{Topic: "t", Partitions: []kmsg.FetchResponseTopicPartition{got}}}
		b.conns, b.now = 0, b.now.Add(clock.Millisecond)
		answer := b.send(q)
		b.now = b.now.Add(waits)
		answer(r)
	}
	for _, c := range []struct {
		name, want string
		then       func(b *bench)
	}{
		{"nothing", "", func(*bench) {}},
		{"the leader", "R5", func(b *bench) { b.leads(2, "t", 1); fetch(b, maxWait, 0) }},
		{"the response", "R1", func(b *bench) { fetch(b, maxWait, kerr.TopicAuthorizationFailed.Code) }},
		{"the wait", "R6", func(b *bench) {
			for range mostEarlyFetches + 1 {
				fetch(b, 0, 0)
			}
		}},
	} {
		b := newBench(true)
		for range 20 {
			fetch(b, maxWait, 0)
		}
		c.then(b)
		got := ""
		if found := b.Findings().Violations(); len(found) > 0 {
			got = found[0].Rule
		}
		if got != c.want {
			t.Errorf("a change of %s violates %q, want %q", c.name, got, c.want)
		}
	}
}
