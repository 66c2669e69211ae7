// Payments charges each order at a bank. Its argument selects a mistake.
package main

import (
	"context"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// queue would outlive a kill of a Service.
var queue = make(chan string, 1000)

func charge(order string) {
	if os.Args[1] == "panic" {
		panic("no account")
	}
	time.Sleep(100 * time.Millisecond)
	response, err := http.Get(os.Getenv("BANK") + "?order=" + order)
	if err != nil {
		log.Fatal(err)
	}
	response.Body.Close()
}

func main() {
	client, _ := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...), kgo.ConsumerGroup("payments"),
		kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	go func() {
		for order := range queue {
			charge(order)
		}
	}()
	for ctx := context.Background(); ; {
		orders := client.PollFetches(ctx).Records()
		for _, order := range orders {
			if os.Args[1] == "queue" {
				queue <- string(order.Value)
			} else {
				charge(string(order.Value))
			}
		}
		_ = client.CommitRecords(ctx, orders...)
	}
}
