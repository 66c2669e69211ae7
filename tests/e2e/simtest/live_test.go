package simtest_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

func newClient(c *simtest.LiveCluster, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.DialContext)}, opts...)...)
	c.Must(err)
	return cl
}

// A test as a user writes it: an unmodified client beside simulated ones, with faults.
func TestAUsersClient(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: orders, Seeds: 2}, func(c *simtest.LiveCluster) {
		cl := newClient(c, kgo.ConsumeTopics("orders"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
		defer cl.Close()
		var got atomic.Int64
		go func() {
			for {
				fs := cl.PollFetches(c.Context())
				if fs.IsClientClosed() || c.Context().Err() != nil {
					return
				}
				for _, r := range fs.Records() {
					got.Add(1)
					if v := string(r.Value); v != "mine" && !strings.HasPrefix(v, "order ") {
						c.Errorf("%s-%d@%d has the value %q", r.Topic, r.Partition, r.Offset, v)
					}
				}
			}
		}()
		shop := c.Producer("shop")
		shop.SendEvery(20*time.Millisecond, 100, "orders", func(i int) (key, value string) { return fmt.Sprint(i % 5), fmt.Sprint("order ", i) })
		c.Await(shop.Acked(5))
		leader := c.Leader("orders", 0)
		c.Check(c.Kill("leader of orders-0"), "%s cannot be killed", leader)
		c.Await(simtest.LeaderIsNot(leader, "orders", 0))
		ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
		defer cancel()
		c.Must(cl.ProduceSync(ctx, &kgo.Record{Topic: "orders", Value: []byte("mine")}).FirstErr())
		c.Calm()
		c.Await(shop.Settled(), simtest.That("all records read", func() bool { return got.Load() == 101 }))
		reader := c.Consumer("reader", "orders")
		c.Await(reader.Delivered(101))
		c.Check(slices.ContainsFunc(reader.Records(), func(r simtest.Record) bool { return r.Value == "mine" }), "a simulated consumer must get the records of the user's client")
		c.Must(c.CreateTopic(simtest.Topic{Name: "bills"}))
	})
}
