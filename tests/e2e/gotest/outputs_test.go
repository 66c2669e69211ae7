package gotest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// picker writes some picks for each order. With early, it commits after the first one.
func picker(early bool, picks func(order string) int) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		written := c.Topic("picks", simtest.Key)
		c.Service("picker", 1, func(ctx context.Context, m *simtest.Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("g"),
				kgo.DisableAutoCommit(), kgo.SessionTimeout(6*time.Second))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				for _, order := range cl.PollRecords(ctx, 1).Records() {
					for i := range picks(string(order.Value)) {
						err := cl.ProduceSync(ctx, &kgo.Record{Topic: "picks", Key: order.Value, Value: fmt.Append(nil, "item ", i)}).FirstErr()
						if err != nil {
							return err
						}
						if early && i == 0 {
							_ = cl.CommitRecords(ctx, order)
						}
					}
					_ = cl.CommitRecords(ctx, order) // it comes again
				}
			}
			return nil
		})
		shop := c.Producer("shop")
		shop.SendEvery(500*time.Millisecond, 60, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order-", i) })
		c.Await(shop.Settled())
		c.Calm()
		written.AtLeastOnce(c.Acked("orders"))
	}
}

var pickerTopics = []simtest.Topic{{Name: "orders", Partitions: 2}, {Name: "picks", Partitions: 1}}

func TestLiveFindsAMissingOutput(t *testing.T) {
	cfg := simtest.Config{Topics: pickerTopics, Situations: "picker: kill after commit", WantFailure: "only 1 of its 3 outputs", ShrinkRuns: -1}
	simtest.Live(t, cfg, picker(true, rarelyFewer))
}

func rarelyFewer(order string) int {
	if order == "order-40" {
		return 2
	}
	return 3
}

func TestLiveAllowsALaterRecordFewerOutputs(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: pickerTopics, Situations: "picker: kill before commit"}, picker(false, rarelyFewer))
}
