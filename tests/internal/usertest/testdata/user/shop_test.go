package user

import (
	"context"
	"fmt"
	"log"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// Orders are sent with acks=1, and the test wants every order that was acknowledged
// to be read. acks=1 does not promise that: a leader that dies takes with it what
// it alone had.
func TestOrders(t *testing.T) {
	cfg := simtest.Config{
		Topics: []simtest.Topic{{Name: "orders", Partitions: 3}},
		Faults: simtest.Unbounded, FaultsFor: 15 * time.Second,
	}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		shop, audit := c.Producer("shop", simtest.Acks("1")), c.Consumer("audit", "orders")
		shop.SendEvery(20*time.Millisecond, 500, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.RunFor(5 * time.Second)
		c.Fault("power leader of orders-0 for 2s")
		c.Await(shop.Settled())
		c.Calm()
		c.AwaitWithin(time.Minute, audit.HasAllOf(shop))
	})
}

// The cluster has a bug of Kafka before 0.11 planted in it: a new follower truncates its log
// to its own high watermark (KIP-101). The checkers find it; the test itself wants nothing.
func TestPlantedBug(t *testing.T) {
	cfg := simtest.Config{
		Topics: []simtest.Topic{{Name: "orders", Partitions: 3, Set: map[string]string{"min.insync.replicas": "2"}}},
		Faults: simtest.Unbounded, ShrinkRuns: 60, Mutant: "REP-01",
	}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		shop := c.Producer("shop")
		shop.SendEvery(20*time.Millisecond, 1000, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.RunFor(30 * time.Second)
		c.Calm()
	})
}

// The order in which Go walks over a map differs from run to run.
func TestMapOrder(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1}, func(c *simtest.Cluster) {
		shop := c.Producer("shop")
		carts := map[string]string{}
		for i := range 50 {
			carts[fmt.Sprint("customer ", i)] = "a book"
		}
		for who, what := range carts {
			shop.Send("orders", who, what)
		}
		c.Await(shop.Settled())
	})
}

// Nothing is wrong here.
func TestFine(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 2}, func(c *simtest.Cluster) error {
		shop := c.Producer("shop")
		shop.Send("orders", "", "a book")
		c.Await(shop.Acked(1))
		return nil
	})
}

// payments is a service that reads orders with its own client. It can commit them before it handles them, which is
// wrong: a crash in between loses them.
func payments(early bool, handle func(order string)) func(context.Context, *simtest.Machine) error {
	return func(ctx context.Context, m *simtest.Machine) error {
		cl, err := kgo.NewClient(kgo.SeedBrokers("n1:9092"), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("payments"), kgo.ConsumeTopics("orders"),
			kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil {
			fs := cl.PollFetches(ctx)
			if early {
				_ = cl.CommitUncommittedOffsets(ctx)
			}
			fs.EachRecord(func(r *kgo.Record) { handle(string(r.Value)) })
			if !early {
				_ = cl.CommitUncommittedOffsets(ctx)
			}
		}
		return nil
	}
}

// pay starts two machines with the service and sends orders to them.
func pay(t *testing.T, early bool, handle func(order string)) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Faults: simtest.Budget, FaultsFor: 20 * time.Second, Seeds: 1}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		paid := c.Effects("paid")
		c.Service("payments", 2, payments(early, func(order string) { handle(order); paid.Add(order) }))
		shop := c.Producer("shop")
		shop.SendEvery(50*time.Millisecond, c.Count(400), "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		paid.AtLeastOnce(c.Acked("orders"))
	})
}

func TestPaymentsFine(t *testing.T) { pay(t, false, func(string) {}) }

func TestEarlyCommits(t *testing.T) { pay(t, true, func(string) { time.Sleep(20 * time.Millisecond) }) }

func TestPaymentsPanic(t *testing.T) {
	pay(t, false, func(order string) {
		if order == "order 20" {
			done := make(chan int)
			go func() { done <- int(order[len(order)]) }()
			<-done
		}
	})
}

func TestPaymentsExit(t *testing.T) {
	pay(t, false, func(order string) {
		if order == "order 20" {
			log.Fatal("cannot pay ", order)
		}
	})
}

func TestPaymentsT(t *testing.T) {
	pay(t, false, func(order string) {
		if order == "order 20" {
			t.Errorf("cannot pay\n%s", order)
		}
	})
}
