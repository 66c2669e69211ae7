package gotest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
	"trial/tests/internal/sketches"
)

// slowSink stores its orders more rarely than any timeout of its client.
func slowSink(early bool) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		stored := c.Effects("stored")
		c.Service("sink", 1, func(ctx context.Context, m *simtest.Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				var batch []*kgo.Record
				turn, cancel := context.WithTimeout(ctx, 6*time.Minute)
				for turn.Err() == nil {
					batch = append(batch, cl.PollFetches(turn).Records()...)
				}
				cancel()
				if early && cl.CommitRecords(ctx, batch...) != nil {
					continue
				}
				for _, order := range batch {
					stored.Add(string(order.Value))
				}
				_ = cl.CommitRecords(ctx, batch...) // they come again
			}
			return nil
		})
		shop := c.Producer("shop")
		shop.SendEvery(time.Second, 30, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		stored.AtLeastOnce(c.Acked("orders"))
	}
}

func TestASlowSinkPasses(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: sketches.Orders, Situations: "sink: clean stop"}, slowSink(false))
}

func TestAKillMeetsTheCommitOfASlowSink(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: sketches.Orders, Situations: "sink: kill after commit", WantFailure: "after a commit", ShrinkRuns: -1}, slowSink(true))
}
