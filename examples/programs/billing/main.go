// Billing writes an invoice for each order. It has a mistake: it commits its offsets before the invoices are written.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	cl, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer cl.Close()
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, 20).Records()
		if err := cl.CommitRecords(context.Background(), orders...); err != nil {
			log.Print(err)
		}
		for _, order := range orders {
			invoice := &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}
			if err := cl.ProduceSync(context.Background(), invoice).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
	}
}
