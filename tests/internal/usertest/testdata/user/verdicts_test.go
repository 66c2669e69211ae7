package user

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.com/shop/user/relay"
	"pgregory.net/rapid"

	"trial/sim/simtest"
	"trial/sim/simtest/gen"
	"trial/try"
)

// The variables are a row of usertest.Verdicts.
var mode, promised, field, value = os.Getenv("MODE"), os.Getenv("PROMISE"), os.Getenv("FIELD"), os.Getenv("VALUE")

var topics = []simtest.Topic{{Name: "orders", Partitions: 2}, {Name: "bills"}}

func config() simtest.Config {
	cfg := simtest.Config{Topics: topics, Faults: simtest.Crashes, FaultsFor: 15 * time.Second, Seeds: 1, ShrinkRuns: 3}
	if mode == "early" {
		cfg.Seeds = 30
	}
	return cfg
}

func loadAndCheck(c *simtest.Cluster) {
	shop := c.Producer("shop")
	shop.SendEvery(400*time.Millisecond, 30, "orders", func(i int) (string, string) {
		return fmt.Sprint(i), strings.ReplaceAll(value, "{{id}}", fmt.Sprint("rec-", i))
	})
	c.Await(shop.Settled())
	c.Calm()
	bills := c.Topic("bills", simtest.Field(field))
	check := map[string]func(simtest.Records){"at-least-once": bills.AtLeastOnce, "at-most-once": bills.AtMostOnce, "in-order-by-key": bills.InOrderByKey}
	check[promised](c.Acked("orders").By(simtest.Field(field)))
}

func sketch(c *simtest.Cluster) {
	c.Service("app", 1, func(p *simtest.Process) error {
		in, out := p.GroupConsumer("relay", "orders", simtest.Earliest, simtest.ManualCommit), p.Producer()
		for {
			batch := in.Poll(time.Second)
			if mode == "early" {
				in.Commit()
			}
			for _, r := range batch {
				if mode == "mute" {
					continue
				}
				sent := out.Send("bills", r.Key, r.Value)
				c.Await(out.Settled())
				if !sent.Acked() {
					return sent.Err()
				}
			}
			in.Commit()
		}
	})
	loadAndCheck(c)
}

func live(c *simtest.LiveCluster) {
	c.Service("app", 1, func(ctx context.Context, _ *simtest.Machine) error { return relay.Run(ctx, c.Addrs(), mode) })
	loadAndCheck(c.Cluster)
}

func TestRun(t *testing.T)  { simtest.Run(t, config(), sketch) }
func TestLive(t *testing.T) { simtest.Live(t, config(), live) }
func FuzzLive(f *testing.F) { simtest.Fuzz(f, config(), live) }
func TestRapid(t *testing.T) {
	_ = flag.Set("rapid.checks", fmt.Sprint(config().Seeds+1))
	rapid.Check(t, func(t *rapid.T) { gen.Run(t, config(), live) })
}

func TestExitInRapid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		gen.Run(t, simtest.Config{Topics: topics, Idle: true}, func(c *simtest.Cluster) {
			c.Service("app", 1, func(*simtest.Process) error { return os.ErrClosed })
			c.RunFor(time.Second)
		})
	})
}

func TestTry(t *testing.T) {
	file := filepath.Join(t.TempDir(), "trial.yaml")
	text := fmt.Sprintf(`
topics: {orders: {partitions: 2}, bills: {partitions: 1}}
services: {app: {command: [%q, %q], replicas: 1}}
load: [{topic: orders, key: "{{id}}", value: %q}]
promises: [{%s: {from: orders, topic: bills, by: "field %[5]s", as: "field %[5]s"}}]
`, os.Getenv("RELAY"), mode, value, promised, field)
	err := os.WriteFile(file, []byte(text), 0o666)
	if err != nil {
		t.Fatal(err)
	}
	result := try.Test(t, try.Trial{File: file, Flags: []string{"--faults=brief: 1s kill app-1 before send for 1s", "--shrink-runs=0", "-v"}})
	if result.Verdict != try.Pass {
		t.Fail()
	}
}
