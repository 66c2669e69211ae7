// Package alerts sends a message to the owner of each sensor that reports a fire.
package alerts

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/IBM/sarama"
	"golang.org/x/net/proxy"
)

// Config is what the service needs.
type Config struct {
	Brokers []string
	Proxy   proxy.Dialer // to the brokers
	Send    func(ctx context.Context, alert string) error
}

// Run sends alerts until ctx ends.
func Run(ctx context.Context, cfg Config) error {
	c := sarama.NewConfig()
	c.Net.Proxy.Enable, c.Net.Proxy.Dialer = true, cfg.Proxy
	c.Metadata.RefreshFrequency = time.Minute
	c.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(cfg.Brokers, "alerts", c)
	if err != nil {
		return err
	}
	defer group.Close()
	for ctx.Err() == nil {
		err := group.Consume(ctx, []string{"fires"}, handler{cfg})
		if err != nil && !errors.Is(err, sarama.ErrClosedConsumerGroup) {
			log.Print(err) // as while the coordinator moves
			time.Sleep(time.Second)
		}
	}
	return nil
}

type handler struct{ Config }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim sends the alerts of one partition, until the partition moves to another replica.
func (h handler) ConsumeClaim(sess sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case alert, ok := <-claim.Messages():
			if !ok {
				return nil
			}
			if err := h.Send(sess.Context(), string(alert.Value)); err != nil {
				return err
			}
			sess.MarkMessage(alert, "")
		case <-sess.Context().Done():
			return nil
		}
	}
}
