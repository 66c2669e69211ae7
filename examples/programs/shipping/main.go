// Shipping writes a label for each order. Its replicas take the orders from a share group. It has a mistake: it accepts
// the orders before their labels are written.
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
		kgo.ShareGroup("shipping"),
		kgo.ConsumeTopics("orders"),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer cl.Close()
	for ctx.Err() == nil {
		orders := cl.PollRecords(ctx, 20).Records()
		cl.MarkAcks(kgo.AckAccept, orders...)
		if err := cl.FlushAcks(context.Background()); err != nil {
			log.Print(err)
		}
		for _, order := range orders {
			label := &kgo.Record{Topic: "labels", Key: order.Key, Value: order.Value}
			if err := cl.ProduceSync(context.Background(), label).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
	}
}
