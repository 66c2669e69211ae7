// Package orders has the Go tests that BenchmarkGrowth measures. SIZE selects their size.
package orders

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
	"trial/tests/benchmarks/growth"
)

func config(s growth.Size) simtest.Config {
	cfg := simtest.Config{Set: map[string]string{"min.insync.replicas": "2"}, Faults: simtest.Everywhere, Lossless: true}
	for _, name := range s.TopicNames() {
		cfg.Topics = append(cfg.Topics, simtest.Topic{Name: name, Partitions: s.Partitions})
	}
	return cfg
}

// bill sends the records, and checks that each one is billed.
func bill(s growth.Size, c *simtest.Cluster, billed *simtest.Effects) {
	shop, each := c.Producer("shop", simtest.Acks("all")), s.Records/s.Topics
	for t, topic := range s.TopicNames() {
		shop.SendEvery(growth.SendFor/time.Duration(each), each, topic, func(i int) (key, value string) { return "", s.Value(t*each + i) })
	}
	c.Await(shop.Settled())
	c.Calm()
	c.RunFor(s.Idle)
	billed.AtLeastOnce(c.Acked())
}

func TestRun(t *testing.T) {
	s := growth.ParseSize(t, os.Getenv("SIZE"))
	simtest.Run(t, config(s), func(c *simtest.Cluster) {
		billed := c.Effects("billed")
		c.Service("billing", s.Consumers, func(p *simtest.Process) error {
			in := p.GroupConsumer("billing", "orders", simtest.Earliest, func(g *simtest.GroupConfig) { g.Topics = s.TopicNames() })
			for {
				for _, order := range in.Poll(time.Second) {
					billed.Add(order.Value)
				}
			}
		})
		bill(s, c, billed)
	})
}

func TestLive(t *testing.T) {
	s := growth.ParseSize(t, os.Getenv("SIZE"))
	simtest.Live(t, config(s), func(c *simtest.LiveCluster) {
		billed := c.Effects("billed")
		c.Service("billing", s.Consumers, func(ctx context.Context, m *simtest.Machine) error {
			in, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics(s.TopicNames()...))
			if err != nil {
				return err
			}
			defer in.Close()
			for ctx.Err() == nil {
				in.PollFetches(ctx).EachRecord(func(order *kgo.Record) { billed.Add(string(order.Value)) })
			}
			return nil
		})
		bill(s, c.Cluster, billed)
	})
}
