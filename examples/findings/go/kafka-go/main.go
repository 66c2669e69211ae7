// Kafka-go copies orders to invoices with kafka-go. An error, except a failed commit, ends the process, which is then restarted.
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
	ctx, brokers := context.Background(), strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	orders := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders", WatchPartitionChanges: true, Logger: slowLogger()})
	invoices := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "invoices", RequiredAcks: kafka.RequireAll, BatchTimeout: time.Millisecond}
	for {
		order, err := orders.FetchMessage(ctx)
		if err == nil {
			err = invoices.WriteMessages(ctx, kafka.Message{Key: order.Key, Value: order.Value})
		}
		if err != nil {
			log.Fatal(err)
		}
		err = orders.CommitMessages(ctx, order)
		if err != nil {
			log.Print(err)
		}
	}
}

// slowLogger returns a logger that blocks at every second subscription for the time in BLOCK, as a full pipe does. Without BLOCK it is nil.
func slowLogger() kafka.Logger {
	if os.Getenv("BLOCK") == "" {
		return nil
	}
	pause, err := time.ParseDuration(os.Getenv("BLOCK"))
	if err != nil {
		log.Fatal("BLOCK must be a time such as 10s: ", err)
	}
	subscriptions := 0
	return kafka.LoggerFunc(func(format string, values ...any) {
		if !strings.HasPrefix(format, "subscribed to") {
			return
		}
		log.Printf(format, values...)
		subscriptions++
		if subscriptions%2 == 0 {
			time.Sleep(pause)
		}
	})
}
