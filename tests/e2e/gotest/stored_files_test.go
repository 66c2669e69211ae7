package gotest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/sim/simtest"
	"trial/sim/simtest/gen"
	"trial/tests/internal/usertest"
)

// Commit b0c23226 wrote the plan. Never write it again, and never change chargeOrders.
func TestAStoredPlanShowsItsFailure(t *testing.T) {
	if code := os.Getenv(envCase); code != "" {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}}, Faults: simtest.Everywhere}
		simtest.Run(t, cfg, func(c *simtest.Cluster) { chargeOrders(c, code == "wrong") })
		return
	}
	u := user{t, t.TempDir()}
	err := os.CopyFS(u.dir, os.DirFS("testdata/stored/plan"))
	if err != nil {
		t.Fatal(err)
	}
	u.run("wrong", `charges.AtLeastOnce: .*--- FAIL: \w+/0x\w+\.plan`, "SIM_RUNS=1")
	u.run("right", `--- PASS: \w+/0x\w+\.plan.*\nPASS\n`, "SIM_RUNS=1")
}

func chargeOrders(c *simtest.Cluster, commitsFirst bool) {
	charges := c.Effects("charges")
	c.Service("payments", 2, func(p *simtest.Process) error {
		in := p.GroupConsumer("payments", "orders", simtest.Earliest, simtest.ManualCommit)
		for {
			batch := in.Poll(time.Second)
			if commitsFirst {
				in.Commit()
			}
			for _, order := range batch {
				charges.Add(order.Value)
			}
			if !commitsFirst {
				in.Commit()
			}
		}
	})
	shop := c.Producer("shop")
	shop.SendEvery(100*time.Millisecond, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
	charges.AtLeastOnce(c.Acked("orders"))
}

// Commit f086df7b wrote the plan. It must still lose a record with acks=1, and none with acks=all.
func TestAStoredPlanShowsItsLoss(t *testing.T) {
	if acks := os.Getenv(envCase); acks != "" {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Faults: simtest.Everywhere, Lossless: true}
		simtest.Run(t, cfg, func(c *simtest.Cluster) {
			shop := c.Producer("shop", simtest.Acks(acks))
			shop.SendEvery(100*time.Millisecond, 200, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
			c.Await(shop.Settled())
		})
		return
	}
	const lost = `\d+ acknowledged records? \w+ lost`
	stored := user{t, t.TempDir()}
	usertest.Must(t, os.CopyFS(stored.dir, os.DirFS("testdata/stored/plan-with-loss")))
	stored.run("1", `=== RUN +\w+/0xef3d02967d7aa2d4\.plan\n[^\n]*`+lost+`.*--- FAIL: \w+/0xef3d02967d7aa2d4\.plan`, "SIM_RUNS=1")
	stored.run("all", `--- PASS: \w+/0xef3d02967d7aa2d4\.plan`, "SIM_RUNS=1")
}

// rapid has stored its draws for this test with commit 82ad257d. They must give the same faults. Never change the property.
func TestStoredDrawsOfRapidGiveTheSameFaults(t *testing.T) {
	if os.Getenv(envCase) != "" {
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Faults: simtest.Everywhere, Idle: true}
		usertest.BriefRapid(t)
		rapid.Check(t, func(t *rapid.T) { gen.Run(t, cfg, failAfterARestart) })
		return
	}
	u := user{t, t.TempDir()}
	err := os.CopyFS(u.dir, os.DirFS("testdata/stored/rapid"))
	if err != nil {
		t.Fatal(err)
	}
	const drawn = `0.4s +kill service 26 before call for 0.1s.*hold end-txn from service 32 after send.*hold heartbeat from n2.*17.2s +stop service 32`
	u.run("wrong", `failed after 0 tests: .*a replica has restarted.*draw faults: \s+`+drawn, "SIM_PROCESS=same")
}

func failAfterARestart(c *simtest.LiveCluster) {
	var starts atomic.Int32
	c.Service("app", 2, func(ctx context.Context, _ *simtest.Machine) error {
		starts.Add(1)
		<-ctx.Done()
		return nil
	})
	time.Sleep(20 * time.Second)
	c.Check(starts.Load() <= 2, "a replica has restarted")
}

// The byte 7 has always meant one graceful shutdown of an instance. The seed's own faults must not come on top of it at first.
func FuzzAStoredInputRunsWithItsFaults(f *testing.F) {
	if os.Getenv(envCase) != "" {
		simtest.Fuzz(f, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Faults: simtest.Everywhere, Seeds: 1}, func(c *simtest.Cluster) {
			c.Check(c.Seed() != 42 || len(c.Stage().Plan().Faults) > 0, "no fault of a broker")
			chargeOrders(c, false)
		})
		return
	}
	u := user{f, f.TempDir()}
	dir := filepath.Join(u.dir, "testdata", "fuzz", f.Name())
	usertest.Must(f, os.MkdirAll(dir, 0o777))
	usertest.Must(f, os.WriteFile(filepath.Join(dir, "old"), []byte("go test fuzz v1\nuint64(42)\n[]byte(\"\\a\")\n"), 0o666))
	r := usertest.Folder{Dir: u.dir}.Again(f, envCase+"=right")
	usertest.Result{Output: r.Progress}.Match(f, `/old failed: [^\n]*no fault of a broker.*SIM_SHRUNK='3s stop service 1 for 0.1s'`)
	f.Fuzz(func(*testing.T, bool) {}) // package testing requires the call
}
