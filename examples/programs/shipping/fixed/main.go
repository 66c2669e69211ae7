// Shipping writes a label for each order. Its replicas take the orders from a share group. It accepts the orders after
// their labels are written.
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
		kgo.ShareGroup("shipping"),
		kgo.ConsumeTopics("orders"),
		kgo.ProducerBatchMaxBytes(largestBatch),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer cl.Close()
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, 20).Records()
		for _, order := range orders {
			label := &kgo.Record{Topic: "labels", Key: order.Key, Value: order.Value}
			if err := cl.ProduceSync(context.Background(), label).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
		cl.MarkAcks(kgo.AckAccept, orders...)
		if err := cl.FlushAcks(context.Background()); err != nil {
			log.Print(err)
		}
	}
}
