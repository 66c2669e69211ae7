package simtest_test

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// With the argument copierFlag the test binary is a program that copies orders to invoices.
const copierFlag = "-copier"

func init() {
	if len(os.Args) < 3 || os.Args[1] != copierFlag {
		return
	}
	cl, _ := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Args[2], ",")...), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	for ctx := context.Background(); ; {
		orders := cl.PollFetches(ctx).Records()
		if os.Getenv("MISTAKE") != "" {
			_ = cl.CommitRecords(ctx, orders...)
		}
		for _, r := range orders {
			time.Sleep(100 * time.Millisecond)
			cl.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: fmt.Appendf(nil, `{"order":%q}`, r.Key)})
			fmt.Printf("billed %s\n", r.Key)
		}
		_ = cl.CommitRecords(ctx, orders...)
	}
}

func TestAProgramIsAService(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("programs need Linux on amd64 or arm64")
	}
	exe, _ := os.Executable()
	run := func(t *testing.T, cfg simtest.Config, variable string) {
		cfg.Topics, cfg.Seeds, cfg.Limit = []simtest.Topic{{Name: "orders"}, {Name: "invoices"}}, 1, 2*time.Minute
		simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
			billed := c.Program("billing", 1, variable, exe, copierFlag, "{{brokers}}").Lines(`billed (\S+)`)
			invoices, shop := c.Topic("invoices", simtest.Field("order")), c.Producer("shop")
			shop.SendEvery(50*time.Millisecond, 40, "orders", func(i int) (key, value string) { return fmt.Sprint("k", i), "order" })
			c.Await(shop.Settled(), simtest.That("a line", func() bool { return billed.Count("k3") > 0 }))
			c.Fault("kill billing-1 for 1s")
			c.Calm()
			invoices.AtLeastOnce(c.Acked("orders").By(simtest.Key))
			billed.AtLeastOnce(c.Acked("orders").By(simtest.Key))
		})
	}
	t.Run("correct", func(t *testing.T) { run(t, simtest.Config{}, "MISTAKE=") })
	t.Run("early commit", func(t *testing.T) {
		run(t, simtest.Config{WantCode: "lost", WantFailure: "billing-1 committed offset", KeepGoing: true}, "MISTAKE=commit") // otherwise the failure is stored in the tree
	})
}
