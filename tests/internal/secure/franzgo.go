package secure

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	saslOAuth "github.com/twmb/franz-go/pkg/sasl/oauth"
	saslPlain "github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/sim/testkit/servetest"
)

// FranzGo makes the trips with franz-go.
func FranzGo(t *testing.T, list []Trip) map[string]string {
	texts := make([]string, len(list))
	var all sync.WaitGroup
	for i, x := range list {
		all.Go(func() {
			texts[i] = "ok"
			if err := x.withFranzGo(t.Context()); err != nil {
				texts[i] = err.Error()
			}
		})
	}
	all.Wait()
	byName := map[string]string{}
	for i, x := range list {
		byName[x.Name] = texts[i]
	}
	return byName
}

func (x *Trip) franzGoOptions() []kgo.Opt {
	opts := []kgo.Opt{kgo.SeedBrokers(x.Address), kgo.DefaultProduceTopic(x.Topic), kgo.RequestRetries(1), kgo.DisableClientMetrics()}
	if x.Authority != "" {
		conf := &tls.Config{RootCAs: x509.NewCertPool()}
		conf.RootCAs.AppendCertsFromPEM(servetest.Must(os.ReadFile(x.Authority)))
		if x.Certificate != "" {
			conf.Certificates = []tls.Certificate{servetest.Must(tls.LoadX509KeyPair(x.Certificate, x.Certificate))}
		}
		opts = append(opts, kgo.DialTLSConfig(conf))
	}
	switch auth := (scram.Auth{User: x.User, Pass: x.Password, IsToken: x.Delegated}); x.Mechanism {
	case plain:
		opts = append(opts, kgo.SASL(saslPlain.Auth{User: x.User, Pass: x.Password}.AsMechanism()))
	case scram256:
		opts = append(opts, kgo.SASL(auth.AsSha256Mechanism()))
	case scram512:
		opts = append(opts, kgo.SASL(auth.AsSha512Mechanism()))
	case bearer:
		opts = append(opts, kgo.SASL(saslOAuth.Auth{Token: x.Password}.AsMechanism()))
	}
	return opts
}

func (x *Trip) withFranzGo(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	producer := servetest.Must(kgo.NewClient(x.franzGoOptions()...))
	defer producer.Close()
	if err := producer.Ping(ctx); err != nil {
		return err
	}
	if err := producer.ProduceSync(ctx, kgo.StringRecord(x.Name)).FirstErr(); err != nil {
		return err
	}
	consumer := servetest.Must(kgo.NewClient(append(x.franzGoOptions(), kgo.ConsumerGroup(x.Name), kgo.ConsumeTopics(x.Topic))...))
	defer consumer.Close()
	for {
		got := consumer.PollFetches(ctx)
		if err := got.Err(); err != nil {
			return err
		}
		if slices.ContainsFunc(got.Records(), func(r *kgo.Record) bool { return string(r.Value) == x.Name }) {
			return consumer.CommitUncommittedOffsets(ctx)
		}
	}
}
