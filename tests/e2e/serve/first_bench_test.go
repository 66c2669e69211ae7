package serve_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// These benchmarks measure how long a user's test waits: from the start of three brokers to the
// first result. Each iteration has a new cluster and new clients. The slowest run matters most, so
// max-ms is reported in addition to the mean.

// benchFirst measures the time of use after the start of a cluster with three brokers.
func benchFirst(b *testing.B, use func(ctx context.Context, c *serve.Cluster) error) {
	var took []time.Duration
	for b.Loop() {
		began := time.Now()
		c, err := serve.Start(b.Context(), serve.Config{Brokers: 3})
		if err != nil {
			b.Fatal(err)
		}
		if err := use(b.Context(), c); err != nil {
			b.Fatal(err)
		}
		took = append(took, time.Since(began))
		b.StopTimer()
		c.KillAll()
		b.StartTimer()
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Microseconds())/1000, "median-ms")
	b.ReportMetric(float64(took[len(took)-1].Microseconds())/1000, "max-ms")
}

func newTopic(ctx context.Context, c *serve.Cluster) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...))
	if err != nil {
		return err
	}
	defer cl.Close()
	r, err := kadm.NewClient(cl).CreateTopic(ctx, 6, 3, nil, "t")
	if err == nil {
		err = r.Err
	}
	return err
}

func produceOne(ctx context.Context, c *serve.Cluster, opts ...kgo.Opt) error {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("t"))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	return cl.ProduceSync(ctx, &kgo.Record{Value: []byte("first")}).FirstErr()
}

func BenchmarkFirstRecord(b *testing.B) {
	benchFirst(b, func(ctx context.Context, c *serve.Cluster) error {
		if err := newTopic(ctx, c); err != nil {
			return err
		}
		return produceOne(ctx, c)
	})
}

func BenchmarkFirstRecordOfAutoCreatedTopic(b *testing.B) {
	benchFirst(b, func(ctx context.Context, c *serve.Cluster) error {
		return produceOne(ctx, c, kgo.AllowAutoTopicCreation())
	})
}

func BenchmarkFirstRecordOfGroup(b *testing.B) {
	benchFirst(b, func(ctx context.Context, c *serve.Cluster) error {
		if err := newTopic(ctx, c); err != nil {
			return err
		}
		if err := produceOne(ctx, c); err != nil {
			return err
		}
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
		if err != nil {
			return err
		}
		defer cl.Close()
		for {
			switch fetches := cl.PollFetches(ctx); {
			case fetches.Err() != nil:
				return fetches.Err()
			case fetches.NumRecords() > 0:
				return nil
			}
		}
	})
}

func BenchmarkFirstTransaction(b *testing.B) {
	benchFirst(b, func(ctx context.Context, c *serve.Cluster) error {
		if err := newTopic(ctx, c); err != nil {
			return err
		}
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("t"), kgo.TransactionalID("x"))
		if err != nil {
			return err
		}
		defer cl.Close()
		if err := cl.BeginTransaction(); err != nil {
			return err
		}
		if err := cl.ProduceSync(ctx, &kgo.Record{Value: []byte("first")}).FirstErr(); err != nil {
			return err
		}
		return cl.EndTransaction(ctx, kgo.TryCommit)
	})
}
