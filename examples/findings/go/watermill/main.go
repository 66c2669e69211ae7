// Watermill copies orders to invoices with Watermill's router. An order is delivered again if publishing its invoice fails.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/plugin"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	brokers, logger := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ","), watermill.NewStdLogger(false, false)
	reading, writing := kafka.DefaultSaramaSubscriberConfig(), kafka.DefaultSaramaSyncPublisherConfig()
	reading.Consumer.Offsets.Initial = sarama.OffsetOldest
	if os.Getenv("ACKS") == "all" {
		writing.Producer.RequiredAcks = sarama.WaitForAll
	}
	orders, err := kafka.NewSubscriber(kafka.SubscriberConfig{Brokers: brokers, ConsumerGroup: "billing", OverwriteSaramaConfig: reading}, logger)
	check(err)
	invoices, err := kafka.NewPublisher(kafka.PublisherConfig{Brokers: brokers, OverwriteSaramaConfig: writing}, logger)
	check(err)
	router, err := message.NewRouter(message.RouterConfig{}, logger)
	check(err)
	router.AddPlugin(plugin.SignalsHandler)
	router.AddHandler("billing", "orders", orders, "invoices", invoices, message.PassthroughHandler)
	check(router.Run(context.Background()))
}
