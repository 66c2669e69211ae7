// Package kit has what the services in Go share. It has no mistake.
package kit

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Fixed selects the corrected twin.
var Fixed = os.Getenv("FIXED") == "1"

// Running ends at SIGTERM.
var Running, _ = signal.NotifyContext(context.Background(), syscall.SIGTERM)

// Client returns a client that consumes the orders in a group.
func Client(options ...kgo.Opt) *kgo.Client {
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("shop"), kgo.ConsumeTopics("orders"))...)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

// Send writes an invoice for each order. The process ends if one cannot be delivered.
func Send(client *kgo.Client, orders ...*kgo.Record) {
	var invoices []*kgo.Record
	for _, order := range orders {
		invoices = append(invoices, &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value})
	}
	err := client.ProduceSync(context.Background(), invoices...).FirstErr()
	if err != nil {
		log.Fatal(err)
	}
}
