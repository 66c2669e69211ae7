package gotest

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// deadlocked hands each order to a worker, which takes only the first.
func deadlocked(c *simtest.LiveCluster) {
	billed := c.Effects("billed")
	c.Service("app", 1, func(ctx context.Context, m *simtest.Machine) error {
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
		if err != nil {
			return err
		}
		defer cl.Close()
		jobs := make(chan *kgo.Record)
		go func() {
			billed.Add(string((<-jobs).Value))
			<-ctx.Done()
		}()
		for ctx.Err() == nil {
			for _, r := range cl.PollFetches(ctx).Records() {
				select {
				case jobs <- r:
				case <-ctx.Done():
				}
			}
		}
		return nil
	})
	shop := c.Producer("shop")
	shop.SendEvery(time.Second, 3, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
	billed.AtLeastOnce(c.Acked("orders"))
}

func TestLiveShowsEachGoroutineOfAStalledService(t *testing.T) {
	const envStall = "SERVICE_STALLS"
	if os.Getenv(envStall) != "" {
		simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 1}}, Seeds: 1, Faults: simtest.NoFaults, ShrinkRuns: -1}, deadlocked)
		return
	}
	out, _ := rerun(t, t.Name(), envStall+"=1")
	if !regexp.MustCompile(`goroutines of app-1:\n +select at .*stall_test.go.*\n +chan receive at .*stall_test.go`).MatchString(out) {
		t.Error(out)
	}
}
