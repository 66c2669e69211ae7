// Copies orders to invoices with franz-go.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.SessionTimeout(10*time.Second),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.DisableAutoCommit(),
		kgo.ProducerLinger(300*time.Millisecond),
		kgo.RequiredAcks(kgo.AllISRAcks()),
	)
	must(err)
	ctx := context.Background()
	for {
		orders := client.PollFetches(ctx).Records()
		for _, order := range orders {
			client.Produce(ctx, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}, func(_ *kgo.Record, err error) { must(err) })
		}
		must(client.Flush(ctx))
		must(client.CommitRecords(ctx, orders...))
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
