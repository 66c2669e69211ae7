// Command sarama makes the trips of clients_test.go with sarama. It is a module of its own, so that users of Trial do not get
// sarama.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

type trip struct {
	Name, Topic, Address, Mechanism, User, Password, Authority, Certificate string

	conversation *scram.ClientConversation
	arrived      context.CancelFunc
}

func main() {
	var list []trip
	if err := json.NewDecoder(os.Stdin).Decode(&list); err != nil {
		log.Fatal(err)
	}
	results := map[string]string{}
	for _, x := range list {
		results[x.Name] = "ok"
		if err := x.run(); err != nil {
			results[x.Name] = err.Error()
		}
	}
	if err := json.NewEncoder(os.Stdout).Encode(results); err != nil {
		log.Fatal(err)
	}
}

func (x *trip) config() (*sarama.Config, error) {
	c := sarama.NewConfig()
	c.Producer.Return.Successes, c.Consumer.Offsets.Initial, c.Consumer.MaxWaitTime = true, sarama.OffsetOldest, 100*time.Millisecond
	c.Consumer.Group.Rebalance.Retry.Backoff = 100 * time.Millisecond
	sasl := &c.Net.SASL
	sasl.Enable, sasl.Mechanism, sasl.User, sasl.Password, sasl.TokenProvider = x.Mechanism != "", sarama.SASLMechanism(x.Mechanism), x.User, x.Password, x
	sasl.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &trip{Mechanism: x.Mechanism} }
	if x.Authority == "" {
		return c, nil
	}
	c.Net.TLS.Enable, c.Net.TLS.Config = true, &tls.Config{RootCAs: x509.NewCertPool()}
	trusted, err := os.ReadFile(x.Authority)
	c.Net.TLS.Config.RootCAs.AppendCertsFromPEM(trusted)
	if err == nil && x.Certificate != "" {
		var own tls.Certificate
		own, err = tls.LoadX509KeyPair(x.Certificate, x.Certificate)
		c.Net.TLS.Config.Certificates = []tls.Certificate{own}
	}
	return c, err
}

func (x *trip) run() error {
	conf, err := x.config()
	if err != nil {
		return err
	}
	producer, err := sarama.NewSyncProducer([]string{x.Address}, conf)
	if err != nil {
		return err
	}
	defer producer.Close()
	if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: x.Topic, Value: sarama.StringEncoder(x.Name)}); err != nil {
		return err
	}
	group, err := sarama.NewConsumerGroup([]string{x.Address}, x.Name, conf)
	if err != nil {
		return err
	}
	defer group.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	x.arrived = cancel
	if err := group.Consume(ctx, []string{x.Topic}, x); err != nil || errors.Is(ctx.Err(), context.Canceled) {
		return err
	}
	return errors.New("the record did not arrive")
}

func (x *trip) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (x *trip) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (x *trip) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		if string(m.Value) == x.Name {
			s.MarkMessage(m, "")
			s.Commit()
			x.arrived()
			break
		}
	}
	return nil
}

func (x *trip) Token() (*sarama.AccessToken, error) {
	return &sarama.AccessToken{Token: x.Password}, nil
}

// Begin, Step and Done implement sarama.SCRAMClient.
func (x *trip) Begin(user, password, as string) error {
	hash := scram.SHA256
	if x.Mechanism == sarama.SASLTypeSCRAMSHA512 {
		hash = scram.SHA512
	}
	client, err := hash.NewClient(user, password, as)
	if err == nil {
		x.conversation = client.NewConversation()
	}
	return err
}

func (x *trip) Step(challenge string) (string, error) { return x.conversation.Step(challenge) }
func (x *trip) Done() bool                            { return x.conversation.Done() }
