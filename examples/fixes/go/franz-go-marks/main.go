// Franz-go-marks copies orders to invoices, and marks each batch for a commit after its invoices.
// With the argument on-demand it fetches only during a poll.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.AutoCommitMarks(),
	}
	if slices.Contains(os.Args, "on-demand") {
		options = append(options, kgo.MaxConcurrentFetches(0), kgo.FetchMaxWait(200*time.Millisecond))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	for {
		orders := client.PollFetches(ctx)
		if ctx.Err() != nil {
			return
		}
		orders.EachError(func(_ string, _ int32, err error) { log.Print(err) })
		var invoices []*kgo.Record
		for _, order := range orders.Records() {
			invoices = append(invoices, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value})
		}
		err := client.ProduceSync(context.Background(), invoices...).FirstErr()
		if err != nil {
			log.Fatal(err)
		}
		client.MarkCommitRecords(orders.Records()...)
	}
}
