package gotest

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/service/overview"
	"trial/sim/simtest"
	"trial/tests/internal/sketches"
	"trial/tests/internal/usertest"
)

func TestSituationsFindAMistake(t *testing.T) {
	const envCase = "SITUATIONS_CASE"
	if os.Getenv(envCase) != "" {
		simtest.Live(t, simtest.Config{Topics: sketches.Orders, Situations: simtest.LikelySituations}, sketches.Skipper(true))
		return
	}
	run := func(variables ...string) usertest.Result { return usertest.Temp(t).AgainWithArtifacts(t, variables...) }
	r := run(envCase + "=careless")
	replay := r.Expect(t, usertest.Lost.Saying(`replay: (SIM_SEED=\S+) SIM_SHRUNK='(situation [^']+)'`))
	usertest.CheckPage(t, r, "fail", overview.Failed)
	r = run(envCase+"=careless", replay[1], "SIM_SHRUNK="+replay[2])
	if r.Expect(t, usertest.Lost); strings.Contains(r.Output, "without_faults") {
		t.Errorf("the replay: %s", r.Output)
	}
}

// Later kills pass, because the partition has a committed offset by then.
func TestLiveKillsBeforeTheFirstCommit(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 1}}, Situations: "payments: kill before the first commit", WantCode: "lost", ShrinkRuns: 1}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		charges := c.Effects("charges")
		c.Service("payments", 1, func(ctx context.Context, m *simtest.Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"),
				kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				cl.PollFetches(ctx).EachRecord(func(order *kgo.Record) { charges.Add(string(order.Value)) })
			}
			return nil
		})
		c.RunFor(10 * time.Second)
		shop := c.Producer("shop")
		shop.SendEvery(500*time.Millisecond, 60, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		charges.AtLeastOnce(c.Acked("orders"))
	})
}
