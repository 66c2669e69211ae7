package user

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

func has(word string) bool { return slices.Contains(strings.Fields(os.Getenv("MAILER")), word) }

// TestEarlierTest leaves the next test less time than its report needs.
func TestEarlierTest(t *testing.T) {
	end, _ := t.Deadline()
	time.Sleep(min(time.Until(end)-1900*time.Millisecond, time.Minute))
}

func TestMailer(t *testing.T) {
	if _, isUsers := t.Deadline(); has("slow-set-up") && !isUsers { // in the process of a run
		time.Sleep(time.Minute)
	}
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Brokers: 1, Situations: os.Getenv("SITUATIONS"), Seeds: 1, ShrinkRuns: 1,
		Strict: has("strict"), KeepGoing: has("baseline")}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		shop, mails := c.Producer("shop"), c.Effects("mails")
		starts := 0
		c.Service("app", 1, func(ctx context.Context, m *simtest.Machine) error {
			starts++
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("app"), kgo.ConsumeTopics("orders"),
				kgo.DisableAutoCommit(), kgo.SessionTimeout(6*time.Second), kgo.HeartbeatInterval(time.Second))
			if err != nil {
				return err
			}
			defer cl.Close()
			if has("outbox") {
				emptyOutbox(ctx, c, mails)
			}
			for isRestart, hasGivenUp := c.Now() > 5*time.Second, false; ctx.Err() == nil; {
				batch := cl.PollFetches(ctx).Records()
				isSeldom := has("seldom") && slices.ContainsFunc(batch, func(r *kgo.Record) bool { return string(r.Value) == "37" })
				if has("outbox") {
					if !isSeldom {
						store(ctx, c, batch)
					}
					_ = cl.CommitRecords(ctx, batch...)
					store(ctx, c, batch)
					emptyOutbox(ctx, c, mails)
					continue
				}
				if has("early") || isSeldom {
					_ = cl.CommitRecords(ctx, batch...)
				}
				for _, order := range batch {
					if order.Value == nil && !has("gives-up") {
						panic("no value")
					} else if hasGivenUp = hasGivenUp || order.Value == nil; hasGivenUp {
						continue
					}
					mails.Add(string(order.Value))
					if has("repeats") && isRestart {
						mails.Add(string(order.Value))
					}
				}
				if !has("early") && !has("never-commits") {
					_ = cl.CommitRecords(ctx, batch...)
				}
			}
			return nil
		})
		shop.SendEvery(time.Second/2, 40, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		c.Await(shop.Settled())
		c.Calm()
		require := func(ok bool) { c.Check(ok, "it has restarted") }
		require(starts == 1 || !has("asserts"))
		require(starts == 1 || !has("asserts-more"))
		if starts > 1 && has("fatal") {
			c.Fatalf("it has restarted")
		} else if starts > 1 && has("testing.T") {
			t.Error("it has restarted, says the test")
		}
		if has("early") {
			mails.Once(c.Acked("orders"))
		} else {
			mails.AtLeastOnce(c.Acked("orders"))
		}
	})
}

func transact(ctx context.Context, c *simtest.LiveCluster, f func(tx *simtest.Tx, outbox string)) {
	for err := simtest.ErrUnknownOutcome; err != nil; {
		err = c.Transaction(context.WithoutCancel(ctx), time.Millisecond, func(tx *simtest.Tx) error {
			outbox, _ := tx.Get("outbox")
			f(tx, outbox)
			return nil
		})
	}
}

func store(ctx context.Context, c *simtest.LiveCluster, batch []*kgo.Record) {
	transact(ctx, c, func(tx *simtest.Tx, outbox string) {
		for _, order := range batch {
			outbox += " " + string(order.Value)
			tx.Set(string(order.Value), "stored")
		}
		tx.Set("outbox", outbox)
	})
}

func emptyOutbox(ctx context.Context, c *simtest.LiveCluster, mails *simtest.Effects) {
	transact(ctx, c, func(tx *simtest.Tx, outbox string) {
		for _, id := range strings.Fields(outbox) {
			tx.Add(mails, id)
		}
		tx.Delete("outbox")
	})
}

func TestProgram(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1, Idle: true}, func(c *simtest.LiveCluster) {
		lines := c.Program("greeter", 1, "/bin/sh", "-c", "echo hello world; exec sleep 1000").Lines(`hello (\S+)`)
		c.Await(simtest.That("a greeting", func() bool { return lines.Count("world") > 0 }))
	})
}

func TestSeeds(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Faults: simtest.Brokers, Seeds: 1, ShrinkRuns: 1, Idle: true}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		c.RunFor(30 * time.Second)
		c.Check(len(c.Stage().Plan().Faults) == 0 && !has("always"), "it is wrong")
	})
}
