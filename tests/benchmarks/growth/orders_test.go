package growth

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// size is the size of the README's test. partitions counts those of one topic, and bytes those of one record.
type size struct {
	text                                          string
	partitions, topics, consumers, records, bytes int
	idle                                          time.Duration // after the last record
}

// sendFor is the time over which the records are spread.
const sendFor = 20 * time.Second

// parseSize reads changes to the README's sizes, as in "partitions=30,idle=3600". idle counts seconds.
func parseSize(t testing.TB, text string) size {
	if text == "" {
		t.Skip("BenchmarkGrowth runs this test, with a SIZE")
	}
	s, idle := size{text: text, partitions: 3, topics: 1, consumers: 2, records: 200}, 0
	fields := map[string]*int{"partitions": &s.partitions, "topics": &s.topics, "consumers": &s.consumers, "records": &s.records, "bytes": &s.bytes, "idle": &idle}
	for change := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(change, "=")
		n, err := strconv.Atoi(value)
		if err != nil || fields[name] == nil {
			t.Fatalf("%q is not a size such as partitions=30", change)
		}
		*fields[name] = n
	}
	s.idle = time.Duration(idle) * time.Second
	return s
}

func (s size) topicNames() []string {
	names := []string{"orders"}
	for i := 1; i < s.topics; i++ {
		names = append(names, fmt.Sprint("orders", i))
	}
	return names
}

func (s size) value(i int) string { return fmt.Sprintf("%0*d", s.bytes, i) }

func (s size) config() simtest.Config {
	cfg := simtest.Config{Set: map[string]string{"min.insync.replicas": "2"}, Faults: simtest.Everywhere, Lossless: true}
	for _, name := range s.topicNames() {
		cfg.Topics = append(cfg.Topics, simtest.Topic{Name: name, Partitions: s.partitions})
	}
	return cfg
}

// bill sends the records, and checks that each one is billed.
func (s size) bill(c *simtest.Cluster, billed *simtest.Effects) {
	shop, each := c.Producer("shop", simtest.Acks("all")), s.records/s.topics
	for t, topic := range s.topicNames() {
		shop.SendEvery(sendFor/time.Duration(each), each, topic, func(i int) (key, value string) { return "", s.value(t*each + i) })
	}
	c.Await(shop.Settled())
	c.Calm()
	c.RunFor(s.idle)
	billed.AtLeastOnce(c.Acked())
}

func TestRun(t *testing.T) {
	s := parseSize(t, os.Getenv("SIZE"))
	simtest.Run(t, s.config(), func(c *simtest.Cluster) {
		billed := c.Effects("billed")
		c.Service("billing", s.consumers, func(p *simtest.Process) error {
			in := p.GroupConsumer("billing", "orders", simtest.Earliest, func(g *simtest.GroupConfig) { g.Topics = s.topicNames() })
			for {
				for _, order := range in.Poll(time.Second) {
					billed.Add(order.Value)
				}
			}
		})
		s.bill(c, billed)
	})
}

func TestLive(t *testing.T) {
	s := parseSize(t, os.Getenv("SIZE"))
	simtest.Live(t, s.config(), func(c *simtest.LiveCluster) {
		billed := c.Effects("billed")
		c.Service("billing", s.consumers, func(ctx context.Context, m *simtest.Machine) error {
			in, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics(s.topicNames()...))
			if err != nil {
				return err
			}
			defer in.Close()
			for ctx.Err() == nil {
				in.PollFetches(ctx).EachRecord(func(order *kgo.Record) { billed.Add(string(order.Value)) })
			}
			return nil
		})
		s.bill(c.Cluster, billed)
	})
}
