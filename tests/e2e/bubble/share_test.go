package bubble_test

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/sim/bubble"
	"trial/sim/cluster/run"
	"trial/sim/testkit/sweep"
)

// No rule checks share groups, but the other rules must accept what brokers do for them: retries, the deletion of
// old states, and dead letters.
func TestAShareConsumerViolatesNoRule(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 0, 1) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p := quick(t, seed)
			p.For, p.Topics[0].Configs = 10*clock.Minute, nil
			p.Set("offsets.topic.num.partitions", "1")
			p.Set("share.coordinator.state.topic.num.partitions", "1")
			p.Set("share.coordinator.snapshot.update.records.per.snapshot", "2")
			p.Set("share.coordinator.state.topic.prune.interval.ms", "2000")
			p.Set("share.coordinator.cold.partition.snapshot.interval.ms", "2000")
			p.Set("errors.deadletterqueue.auto.create.topics.enable", "true")
			if res := bubble.Run(t, bubble.Config{Plan: p}, rejectEverything); res.Verdict != run.Pass {
				t.Error(res.Sentence())
			}
		})
	}
}

// rejectEverything rejects records while the leader and the share coordinator crash, until each has a dead letter.
func rejectEverything(t *testing.T, c *bubble.Cluster) {
	const records = 30
	ctx := c.Context()
	cl := newClient(t, c, kgo.DefaultProduceTopic("t"), kgo.ConsumeTopics("dlq.t"))
	defer cl.Close()
	if _, err := cl.Request(ctx, &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: "g", Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "share.auto.offset.reset", Value: new("earliest")},
			{Name: "errors.deadletterqueue.topic.name", Value: new("dlq.t")},
			{Name: "errors.deadletterqueue.copy.record.enable", Value: new("true")},
		},
	}}}); err != nil {
		t.Fatal(err)
	}
	worker := newClient(t, c, kgo.ShareGroup("g"), kgo.ConsumeTopics("t"), kgo.FetchMaxWait(200*time.Millisecond))
	defer worker.Close()
	poll := func(cl *kgo.Client, f func(*kgo.Record)) {
		soon, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		defer cancel()
		cl.PollFetches(soon).EachRecord(f)
	}
	letters := map[string]bool{}
	for _, fault := range []string{"", "kill leader of t-0 for 2s", "kill leader of __share_group_state-0 for 2s"} {
		goal := len(letters) + records
		for i := len(letters); i < goal; i++ {
			if err := cl.ProduceSync(ctx, kgo.KeyStringRecord(strconv.Itoa(i), strconv.Itoa(i))).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		if fault != "" {
			if err := c.Strike(fault); err != nil {
				t.Fatal(err)
			}
		}
		for len(letters) < goal {
			if ctx.Err() != nil {
				t.Fatalf("%d of %d dead letters: %v", len(letters), goal, context.Cause(ctx))
			}
			poll(worker, func(r *kgo.Record) { r.Ack(kgo.AckReject) })
			poll(cl, func(r *kgo.Record) { letters[string(r.Value)] = true })
		}
		time.Sleep(10 * time.Second) // the killed broker returns to the ISR, and the coordinator takes snapshots and prunes its log
	}
}
