package testapp

import (
	"context"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// copyUnseen reads all orders at each start, and skips those that its changelog has. With "hasty", an empty poll ends the restore.
func (s testService) copyUnseen() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	reader := func(topic string) *kgo.Client {
		return fatal(kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...), kgo.ConsumeTopics(topic),
			kgo.RecordPartitioner(kgo.ManualPartitioner())))
	}
	store, seen := reader("store-changelog"), map[string]bool{}
	end := &kgo.Record{Topic: "store-changelog"}
	fatal(0, store.ProduceSync(context.Background(), end).FirstErr())
	for restored := false; !restored; {
		poll, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		records := store.PollFetches(poll).Records()
		cancel()
		restored = len(records) == 0 && s.is("hasty")
		for _, r := range records {
			seen[string(r.Key)], restored = true, r.Offset == end.Offset
		}
	}
	for orders := reader("orders"); ctx.Err() == nil; {
		for _, order := range orders.PollFetches(ctx).Records() {
			if !seen[string(order.Key)] {
				s.process(store, order)
				fatal(0, store.ProduceSync(context.Background(), &kgo.Record{Topic: end.Topic, Key: order.Key}).FirstErr())
			}
		}
	}
}
