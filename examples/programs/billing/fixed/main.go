// Billing writes an invoice for each order. It commits its offsets after the invoices are written.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// largestBatch is the default limit of the brokers. That of the client is lower, so one large order would stop the service for good.
const largestBatch = 1048588

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, func() { // an unfinished order comes again, so the service need not wait for a broker that is away
		time.Sleep(20 * time.Second)
		log.Fatal("no clean stop is possible")
	})
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
		kgo.ProducerBatchMaxBytes(largestBatch),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer cl.Close()
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, 20).Records()
		for _, order := range orders {
			invoice := &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}
			if err := cl.ProduceSync(context.Background(), invoice).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
		if err := cl.CommitRecords(context.Background(), orders...); err != nil {
			log.Print(err)
		}
	}
}
