package serve_test

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// BenchmarkManyPartitions measures operations of a cluster of three with many partitions, each on
// all brokers: their creation, the first record to each of them, a clean shutdown, a start after
// it, and a start after a kill. PARTITIONS sets the number of partitions.
func BenchmarkManyPartitions(b *testing.B) {
	partitions, err := strconv.Atoi(os.Getenv("PARTITIONS"))
	if err != nil {
		partitions = 1000
	}
	for b.Loop() {
		began := time.Now()
		phase := func(name string) {
			b.ReportMetric(time.Since(began).Seconds(), name+"-s")
			began = time.Now()
		}
		cfg := serve.Config{Brokers: 3, Data: b.TempDir()}
		c := startBench(b, cfg)
		began = time.Now()
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		if err != nil {
			b.Fatal(err)
		}
		const perTopic = 500
		for t := 0; t < partitions; t += perTopic {
			r, err := kadm.NewClient(cl).CreateTopic(b.Context(), int32(min(perTopic, partitions-t)), 3, nil, fmt.Sprint("t", t))
			if err != nil || r.Err != nil {
				b.Fatal(err, r.Err)
			}
		}
		phase("create")
		for i := range partitions {
			r := &kgo.Record{Topic: fmt.Sprint("t", i/perTopic*perTopic), Partition: int32(i % perTopic), Value: []byte("first")}
			cl.Produce(b.Context(), r, func(_ *kgo.Record, err error) {
				if err != nil {
					b.Error(err)
				}
			})
		}
		if err := cl.Flush(b.Context()); err != nil {
			b.Fatal(err)
		}
		phase("first-records")
		cl.Close()
		if err := c.Stop(context.Background()); err != nil {
			b.Fatal(err)
		}
		phase("stop")
		c = startBench(b, cfg)
		phase("start-clean")
		c.KillAll()
		began = time.Now()
		c = startBench(b, cfg)
		phase("start-killed")
		c.KillAll()
	}
}

func startBench(b *testing.B, cfg serve.Config) *serve.Cluster {
	b.Helper()
	c, err := serve.Start(b.Context(), cfg)
	if err != nil {
		b.Fatal(err)
	}
	return c
}
