package testapp

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// runTimed copies the only partition of orders to invoices. It commits its offset without being a member of its group.
func (s testService) runTimed() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	byName := kgo.MaxVersions(kversion.V3_7_0()) // later requests for offsets need the ids of topics
	cl := fatal(kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...), byName))
	next := committedOffset(cl)
	cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {0: kgo.NewOffset().At(max(next, 0))}})
	latest := time.Time{}
	for ctx.Err() == nil {
		hour, cancel := context.WithTimeout(ctx, time.Hour)
		orders := cl.PollRecords(hour, 20).Records()
		cancel()
		for _, order := range orders {
			now := time.Now().Round(0)
			next = order.Offset + 1
			if s.is("trusts-clock") && now.Before(latest) {
				continue
			}
			latest = now
			invoice := fmt.Sprintf(`{"order":%q,"day":%q}`, order.Key, now.Format(time.DateOnly))
			fatal(0, cl.ProduceSync(context.Background(), &kgo.Record{Topic: "invoices", Key: order.Key, Value: []byte(invoice)}).FirstErr())
			if s.is("audits") && order.Offset >= 22 { // after the first records
				fatal(0, cl.ProduceSync(context.Background(), &kgo.Record{Topic: "audit", Key: order.Key, Value: order.Key}).FirstErr())
			}
		}
		if len(orders) > 0 || s.is("renews") && ctx.Err() == nil {
			commitOffset(cl, next)
		}
	}
}

// runSink copies the only partition of orders to invoices, and commits, at an interval. It is no member of its group.
func (s testService) runSink(every time.Duration) {
	cl := fatal(kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...), kgo.MaxVersions(kversion.V3_7_0())))
	next := max(committedOffset(cl), 0)
	cl.AddConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {0: kgo.NewOffset().At(next)}})
	for {
		var batch []*kgo.Record
		turn, cancel := context.WithTimeout(context.Background(), every)
		for turn.Err() == nil {
			for _, order := range cl.PollRecords(turn, 1).Records() {
				batch, next = append(batch, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Key}), order.Offset+1
			}
		}
		cancel()
		if s.is("early") {
			commitOffset(cl, next)
		}
		fatal(0, cl.ProduceSync(context.Background(), batch...).FirstErr())
		commitOffset(cl, next)
	}
}

func committedOffset(cl *kgo.Client) int64 {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Group, req.Topics = "g", []kmsg.OffsetFetchRequestTopic{{Topic: "orders", Partitions: []int32{0}}}
	for ; ; time.Sleep(time.Second) {
		resp, err := req.RequestWith(context.Background(), cl)
		if err == nil && resp.ErrorCode == 0 && len(resp.Topics) > 0 {
			return resp.Topics[0].Partitions[0].Offset
		}
	}
}

func commitOffset(cl *kgo.Client, offset int64) {
	req, p := kmsg.NewPtrOffsetCommitRequest(), kmsg.NewOffsetCommitRequestTopicPartition()
	p.Offset = offset
	req.Group, req.Topics = "g", []kmsg.OffsetCommitRequestTopic{{Topic: "orders", Partitions: []kmsg.OffsetCommitRequestTopicPartition{p}}}
	fatal(req.RequestWith(context.Background(), cl))
}
