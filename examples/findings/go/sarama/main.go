// Sarama copies orders to invoices with sarama. An error of the producer ends the process,
// which is then restarted.
package main

import (
	"context"
	"log"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type billing struct {
	sync.Mutex // the producer has one transaction at a time
	invoices   sarama.SyncProducer
}

func (*billing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*billing) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (b *billing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		b.bill(session, order)
	}
	return nil
}

func (b *billing) bill(session sarama.ConsumerGroupSession, order *sarama.ConsumerMessage) {
	if !b.invoices.IsTransactional() {
		b.send(order)
		session.MarkMessage(order, "")
		return
	}
	b.Lock()
	defer b.Unlock()
	check(b.invoices.BeginTxn())
	b.send(order)
	check(b.invoices.AddMessageToTxnWithGroupMetadata(order, sarama.NewConsumerGroupMetadataFromSession(session, "billing", nil), nil))
	check(b.invoices.CommitTxn())
}

func (b *billing) send(order *sarama.ConsumerMessage) {
	_, _, err := b.invoices.SendMessage(&sarama.ProducerMessage{Topic: "invoices", Key: sarama.ByteEncoder(order.Key), Value: sarama.ByteEncoder(order.Value)})
	check(err)
}

func main() {
	brokers, config := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), sarama.NewConfig()
	config.Version, config.Consumer.Offsets.Initial = sarama.MaxVersion, sarama.OffsetOldest
	config.Producer.RequiredAcks, config.Producer.Return.Successes = sarama.WaitForAll, true
	if slices.Contains(os.Args, "transactions") {
		config.Producer.Transaction.ID, config.Producer.Idempotent, config.Net.MaxOpenRequests = "billing-"+os.Getenv("HOSTNAME"), true, 1
		config.Consumer.IsolationLevel, config.Consumer.Offsets.AutoCommit.Enable = sarama.ReadCommitted, false
	}
	invoices, err := sarama.NewSyncProducer(brokers, config)
	check(err)
	group, err := sarama.NewConsumerGroup(brokers, "billing", config)
	check(err)
	for handler := (&billing{invoices: invoices}); ; {
		err := group.Consume(context.Background(), []string{"orders"}, handler)
		if err != nil {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
}
