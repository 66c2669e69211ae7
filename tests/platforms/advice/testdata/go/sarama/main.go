// Copies orders to invoices with sarama.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
)

type billing struct{ invoices sarama.SyncProducer }

func (billing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (billing) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (b billing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		_, _, err := b.invoices.SendMessage(&sarama.ProducerMessage{Topic: "invoices", Key: sarama.ByteEncoder(order.Key), Value: sarama.ByteEncoder(order.Value)})
		must(err)
		session.MarkMessage(order, "")
	}
	return nil
}

func main() {
	brokers, config := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Idempotent = true
	config.Net.MaxOpenRequests = 1
	invoices, err := sarama.NewSyncProducer(brokers, config)
	must(err)
	orders, err := sarama.NewConsumerGroup(brokers, "billing", config)
	must(err)
	for {
		must(orders.Consume(context.Background(), []string{"orders"}, billing{invoices}))
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
