package user

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"trial/sim/simtest"
	"trial/sim/simtest/gen"
)

var idle = simtest.Config{Topics: topics, Brokers: 1, Seeds: 1, Idle: true, ShrinkRuns: 1}

// release is set by -ldflags.
var release = "none"

func TestMain(m *testing.M) {
	if dir := os.Getenv("FIXTURES"); dir != "" {
		fixture, _ := os.MkdirTemp(dir, "")
		defer os.Remove(fixture)
	}
	m.Run()
}

func TestSource(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) { c.Logf("first source, release %s", release) })
}

func TestFresh(t *testing.T) {
	cfg := idle
	cfg.RandomSeeds = true
	simtest.Live(t, cfg, func(*simtest.LiveCluster) {})
}

func TestCleanupsPass(t *testing.T) {
	defer goleak.VerifyNone(t)
	simtest.Live(t, idle, func(c *simtest.LiveCluster) {
		var all sync.WaitGroup
		all.Go(func() { <-c.Context().Done() })
		t.Cleanup(all.Wait)
		t.Cleanup(httptest.NewServer(http.NotFoundHandler()).Close)
	})
}

func TestCleanupOfTheRun(t *testing.T) {
	simtest.Live(t, idle, func(*simtest.LiveCluster) { t.Cleanup(func() { t.Fatal("a call is missing") }) })
}

func TestCleanupOfTheTest(t *testing.T) {
	calls := 0
	t.Cleanup(func() {
		if calls > 0 {
			t.Error("an unexpected call")
		}
	})
	simtest.Live(t, idle, func(*simtest.LiveCluster) { calls++ })
}

func TestRace(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) {
		var all sync.WaitGroup
		n := 0
		all.Go(func() { n++ })
		all.Go(func() { n++ })
		all.Wait()
	})
}

// Only the second call of the second check fails, and only with both draws.
func TestDraws(t *testing.T) {
	pair := rapid.Custom(func(t *rapid.T) [2]bool { return [2]bool{rapid.Bool().Draw(t, ""), rapid.Bool().Draw(t, "")} })
	for _, canFail := range []bool{false, true} {
		rapid.Check(t, func(t *rapid.T) {
			outer := pair.Draw(t, "outer")
			gen.Run(t, idle, func(*simtest.LiveCluster) { rapid.Bool().Draw(t, "earlier") })
			gen.Run(t, idle, func(*simtest.LiveCluster) {
				inner := pair.Draw(t, "inner")
				if canFail && outer != [2]bool{} && inner[0] {
					t.Fatalf("outer %v, inner %v", outer, inner)
				}
			})
		})
	}
}

// consumer has a dialler, and is killed after a commit.
func consumer(c *simtest.LiveCluster, early bool, work func(rows *simtest.Effects, id string)) {
	rows := c.Effects("rows")
	c.Service("app", 1, func(ctx context.Context, m *simtest.Machine) error {
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
		c.Must(err)
		for ctx.Err() == nil {
			batch := cl.PollFetches(ctx).Records()
			if early {
				_ = cl.CommitRecords(ctx, batch...)
			}
			for _, r := range batch {
				time.Sleep(time.Second)
				work(rows, string(r.Value))
			}
			_ = cl.CommitRecords(ctx, batch...)
		}
		return nil
	})
	c.Producer("shop").SendEvery(time.Millisecond, 20, "orders", func(i int) (string, string) { return "", fmt.Sprint(i) })
	c.RunFor(10 * time.Second)
	c.Fault("kill app-1 for 1s")
	c.Calm()
	rows.AtLeastOnce(c.Acked("orders"))
}

func TestKilledLoses(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) { consumer(c, true, (*simtest.Effects).Add) })
}

func TestKilledHasStoredKeys(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) {
		var keys sync.Map
		consumer(c, false, func(rows *simtest.Effects, id string) {
			_, known := keys.LoadOrStore(id, true)
			if !known {
				rows.Add(id)
			}
		})
	})
}

// The server at STORE responds with 1 to a key that is new.
func TestRealDatabase(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) {
		consumer(c, false, func(rows *simtest.Effects, id string) {
			conn, err := net.Dial("tcp", os.Getenv("STORE"))
			c.Must(err)
			defer conn.Close()
			fmt.Fprintln(conn, id)
			response, _ := io.ReadAll(conn)
			if string(response) == "1" {
				rows.Add(id)
			}
		})
	})
}

func TestTInRapid(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		gen.Run(r, idle, func(*simtest.Cluster) {
			if mode == "skips" {
				t.SkipNow()
			}
			t.Error("not again")
		})
	})
}

// TestClock has a batcher, or a loss beside a harmless use of the clock.
func TestClock(t *testing.T) { simtest.Run(t, idle, withClock) }

func withClock(c *simtest.Cluster) {
	rows := c.Effects("rows")
	c.Service("app", 1, func(p *simtest.Process) error {
		in, begun := p.GroupConsumer("g", "orders", simtest.Earliest, simtest.ManualCommit), time.Now()
		var batch []simtest.Record
		for {
			batch = append(batch, in.Poll(time.Second)...)
			if isDue := time.Since(begun) > 20*time.Second; mode == "batcher" && isDue {
				for _, r := range batch {
					rows.Add(r.Value)
				}
				batch = nil
			}
		}
	})
	shop := c.Producer("shop")
	shop.Send("orders", "", "1")
	c.Await(shop.Settled())
	rows.AtLeastOnce(c.Acked("orders"))
}

func TestSharedMutex(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) {
		var mu sync.Mutex
		consumer(c, false, func(rows *simtest.Effects, id string) {
			mu.Lock()
			defer mu.Unlock()
			time.Sleep(10 * time.Second)
			rows.Add(id)
		})
	})
}
