package gotest

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
	"trial/tests/internal/usertest"
)

// Commit f086df7b stored the plan in testdata/released/f086df7b and printed the replay lines for the tests in this file.
// Never regenerate them, and never change the configs or the simulated code.

// The stored plan and the replay line must still lose a record with acks=1, and none with acks=all.
func TestALossThatAReleaseHasStored(t *testing.T) {
	if acks := os.Getenv(envCase); acks != "" {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Faults: simtest.Everywhere, Lossless: true}
		simtest.Run(t, cfg, func(c *simtest.Cluster) {
			shop := c.Producer("shop", simtest.Acks(acks))
			shop.SendEvery(100*time.Millisecond, 200, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
			c.Await(shop.Settled())
		})
		return
	}
	const (
		seed   = "SIM_SEED=0xef3d02967d7aa2d4"
		shrunk = "SIM_SHRUNK=needs no-setting; 6.3s cut n1 | leader of orders-2 for 7.576s; " +
			"7s late begin-quorum-epoch-answer from rest after kill of receiver for 0.1s"
		lost = `\d+ acknowledged records? \w+ lost`
	)
	stored := user{t, t.TempDir()}
	usertest.Must(t, os.CopyFS(stored.dir, os.DirFS("testdata/released/f086df7b")))
	stored.run("1", `=== RUN +\w+/0xef3d02967d7aa2d4\.plan\n[^\n]*`+lost+`.*--- FAIL: \w+/0xef3d02967d7aa2d4\.plan`, "SIM_RUNS=1")
	stored.run("all", `--- PASS: \w+/0xef3d02967d7aa2d4\.plan`, "SIM_RUNS=1")
	user{t, t.TempDir()}.run("1", lost+usertest.EndsRed, seed, shrunk)
	user{t, t.TempDir()}.run("all", usertest.EndsGreen, seed, shrunk)
}

// The replay line contains a fault of a scenario, and the processing delay of the service (pace).
func TestASlowServiceThatAReleaseHasStored(t *testing.T) {
	if code := os.Getenv(envCase); code != "" {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Brokers: 1, Situations: "app: kill after commit", Seeds: 1}
		simtest.Live(t, cfg, func(c *simtest.LiveCluster) { mailInBatches(c, code == "wrong") })
		return
	}
	const (
		seed   = "SIM_SEED=0x66758bee10eb9b1d"
		shrunk = "SIM_SHRUNK=situation 11.641s kill app-1 after commit within 103s for 1s; pace 1m27s"
	)
	user{t, t.TempDir()}.run("wrong", `mails.AtLeastOnce: .*kill app-1 after commit`+usertest.EndsRed, seed, shrunk)
	user{t, t.TempDir()}.run("right", usertest.EndsGreen, seed, shrunk)
}

// mailInBatches runs a service that buffers orders and sends their mails every 90 seconds.
func mailInBatches(c *simtest.LiveCluster, commitsFirst bool) {
	shop, mails := c.Producer("shop"), c.Effects("mails")
	c.Service("app", 1, func(ctx context.Context, m *simtest.Machine) error {
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("app"),
			kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
		if err != nil {
			return err
		}
		defer cl.Close()
		for {
			var batch []*kgo.Record
			interval, cancel := context.WithTimeout(ctx, 90*time.Second)
			for interval.Err() == nil {
				orders := cl.PollFetches(interval).Records()
				batch = append(batch, orders...)
				if commitsFirst {
					_ = cl.CommitRecords(ctx, orders...) // a failed commit only repeats mails
				}
			}
			cancel()
			if ctx.Err() != nil {
				return nil
			}
			for _, order := range batch {
				mails.Add(string(order.Value))
			}
			_ = cl.CommitRecords(ctx, batch...)
		}
	})
	shop.SendEvery(time.Second, 30, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
	mails.AtLeastOnce(c.Acked("orders"))
}
