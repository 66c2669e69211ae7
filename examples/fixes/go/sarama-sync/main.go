// Sarama-sync copies the orders of each partition to invoices one by one.
// With the argument idempotent, its producer retries for a minute, and a failed send ends the process.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/IBM/sarama"
)

var idempotent = slices.Contains(os.Args, "idempotent")

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	config := sarama.NewConfig()
	config.Version = sarama.V3_6_0_0
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Producer.Retry.Max = 10
	if idempotent {
		config.Producer.Idempotent, config.Net.MaxOpenRequests = true, 1
		config.Producer.Retry.Max, config.Producer.Retry.Backoff = 60, time.Second
	}
	producer, err := sarama.NewSyncProducer(brokers, config)
	if err != nil {
		log.Fatal(err)
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(brokers, "billing", config)
	if err != nil {
		log.Fatal(err)
	}
	defer group.Close()
	for ctx.Err() == nil {
		err := group.Consume(ctx, []string{"orders"}, biller{producer})
		if err != nil {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
}

type biller struct{ producer sarama.SyncProducer }

func (biller) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (biller) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func invoice(order *sarama.ConsumerMessage) *sarama.ProducerMessage {
	return &sarama.ProducerMessage{Topic: "invoices", Key: sarama.ByteEncoder(order.Key), Value: sarama.ByteEncoder(order.Value)}
}

func (b biller) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case <-session.Context().Done():
			return nil
		case order, open := <-claim.Messages():
			if !open {
				return nil
			}
			began := time.Now()
			_, _, err := b.producer.SendMessage(invoice(order))
			if err != nil && idempotent {
				log.Fatalf("send failed after %v: %v", time.Since(began), err)
			}
			if err != nil {
				log.Print(err)
				return err // The next session begins at the last mark.
			}
			session.MarkMessage(order, "")
		}
	}
}
