// Copies orders to invoices with kafka-go.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func main() {
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	orders := kafka.NewReader(kafka.ReaderConfig{
		Brokers:               brokers,
		GroupID:               "billing",
		Topic:                 "orders",
		SessionTimeout:        10 * time.Second,
		WatchPartitionChanges: true,
		StartOffset:           kafka.FirstOffset,
		IsolationLevel:        kafka.ReadCommitted,
	})
	invoices := &kafka.Writer{
		Addr:         kafka.TCP(brokers...),
		Topic:        "invoices",
		BatchTimeout: 20 * time.Millisecond,
		RequiredAcks: kafka.RequireAll,
	}
	ctx := context.Background()
	for {
		order, err := orders.FetchMessage(ctx)
		must(err)
		if strings.HasPrefix(string(order.Value), "{") { // kafka-go also returns transaction markers
			must(invoices.WriteMessages(ctx, kafka.Message{Key: order.Key, Value: order.Value}))
		}
		must(orders.CommitMessages(ctx, order))
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
