package user

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"example.com/shop/user/stateful"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

type queue struct {
	put  func(string)
	take func() []string
}

func (q queue) Put(id string)  { q.put(id) }
func (q queue) Take() []string { return q.take() }

func newQueue(t *testing.T, c *simtest.LiveCluster) stateful.Queue {
	var rows []string
	fake := queue{func(id string) { rows = append(rows, id) }, func() (all []string) { all, rows = rows, nil; return all }}
	switch os.Getenv("QUEUE") {
	case "buffer":
		return new(stateful.Buffer)
	case "table":
		return new(stateful.Table)
	case "file":
		name := filepath.Join(t.TempDir(), "queue")
		read := func() string { text, _ := os.ReadFile(name); return string(text) }
		return queue{func(id string) { c.Must(os.WriteFile(name, []byte(read()+" "+id), 0o600)) }, func() []string { return strings.Fields(read()) }}
	case "server":
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fake.Put(r.URL.RawQuery)
			fmt.Fprint(w, strings.Join(rows, " "))
		}))
		call := func(id string) []string {
			response, err := http.Get(server.URL + "?" + id)
			c.Must(err)
			text, _ := io.ReadAll(response.Body)
			return strings.Fields(string(text))
		}
		return queue{func(id string) { call(id) }, func() []string { return call("") }}
	}
	return fake
}

// topicQueue is a retry topic, in which the ids have another form.
func topicQueue(ctx context.Context, c *simtest.LiveCluster) queue {
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("bills"), kgo.ConsumeTopics("bills"))
	c.Must(err)
	return queue{func(id string) { c.Must(cl.ProduceSync(ctx, kgo.StringRecord("x"+id)).FirstErr()) }, func() (all []string) {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { all = append(all, string(r.Value[1:])) })
		return all
	}}
}

func TestState(t *testing.T) {
	cfg := simtest.Config{Topics: topics, Brokers: 1, Seeds: 1, ShrinkRuns: 1, Strict: true}
	if mode == "blocks" {
		cfg.Patience = 2 * time.Second
	}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		shop, charges, q, starts := c.Producer("shop"), c.Effects("charges"), newQueue(t, c), 0
		if mode == "injected" {
			stateful.Injected = q
		} else if mode == "output" {
			charges = c.Topic("bills", func(r simtest.Record) string { return r.Value[1:] })
		}
		c.Service("app", 1+strings.Count(mode, "registers")+strings.Count(mode, "logs"), func(ctx context.Context, _ *simtest.Machine) error {
			starts++
			q, charge := q, charges.Add
			switch {
			case mode == "panics" && starts > 1:
				panic("multiple registrations")
			case mode == "hangs" && starts > 1:
				<-ctx.Done()
			case mode == "retries":
				q = topicQueue(ctx, c)
			case mode == "output":
				charge = topicQueue(ctx, c).put
			}
			return stateful.Run(ctx, c.Addrs(), mode, q, charge)
		})
		shop.SendEvery(time.Second/2, 30, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		time.Sleep(8 * time.Second)
		c.Fault("kill app-1 for 1s")
		c.Await(shop.Settled())
		c.Calm()
		charges.AtLeastOnce(c.Acked("orders"))
	})
}

// billed is a result of the test, which no restart may reset.
var billed int

func TestStateOfBills(t *testing.T) {
	simtest.Live(t, simtest.Config{Topics: topics, Brokers: 1, Seeds: 1, ShrinkRuns: 1, Strict: true}, func(c *simtest.LiveCluster) {
		shop, charges, table, last := c.Producer("shop"), c.Effects("charges"), map[string]bool{}, 0
		isNew := func(id string) bool { defer func() { table[id] = true }(); return !table[id] }
		c.Service("app", 1, func(ctx context.Context, _ *simtest.Machine) error {
			return stateful.Bill(ctx, c.Addrs(), mode, isNew, func(id string, n int) {
				if mode == "fatal" && id == "3" {
					t.Fatalf("cannot charge %s", id)
				}
				billed, last = billed+1, n
				charges.Add(id)
			})
		})
		shop.SendEvery(time.Second, 10, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
		time.Sleep(5500 * time.Millisecond)
		c.Fault("kill app-1 for 1s")
		c.Await(shop.Settled())
		c.Calm()
		charges.Once(c.Acked("orders"))
		c.Check(billed == 10 && (mode != "total" || last == 10), "%d bills, the last with the number %d", billed, last)
	})
}

func TestStateInStops(t *testing.T) {
	cfg := idle
	cfg.ShrinkRuns = 1
	if mode == "group" {
		cfg.Patience = 2 * time.Second
	}
	simtest.Live(t, cfg, func(c *simtest.LiveCluster) {
		c.Service("app", 2, func(ctx context.Context, _ *simtest.Machine) error { return stateful.Idle(ctx, mode) })
		time.Sleep(5 * time.Second)
		c.Fault("stop app-1 for 40s")
		if mode != "group" {
			c.Fault("stop app-2 for 40s")
		}
		time.Sleep(time.Minute)
		c.Check(true, "the stops are over")
	})
}

// The whole service is in this file, so only the order of its steps tells a database from a buffer.
func TestStateOfTheTest(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) {
		waiting := map[string]bool{}
		c.Service("worker", 1, func(context.Context, *simtest.Machine) error {
			for range time.Tick(15 * time.Second) {
				for id := range waiting {
					if mode == "takes" {
						delete(waiting, id)
					}
					c.Effects("rows").Add(id)
					delete(waiting, id)
				}
			}
			return nil
		})
		c.Service("app", 1, func(ctx context.Context, _ *simtest.Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.ConsumerGroup("app"), kgo.ConsumeTopics("orders"))
			for err == nil && ctx.Err() == nil {
				cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { waiting[string(r.Value)] = true })
			}
			return err
		})
		c.Producer("shop").Send("orders", "", "order")
		time.Sleep(12 * time.Second)
		c.Fault("kill app-1 for 1s")
		c.Calm()
		c.Effects("rows").AtLeastOnce(c.Acked("orders"))
	})
}

func TestSignals(t *testing.T) {
	simtest.Live(t, idle, func(c *simtest.LiveCluster) {
		ended := c.Effects("ended")
		c.Service("app", 3, func(_ context.Context, m *simtest.Machine) error {
			time.Sleep(2 * time.Second)
			signal.Reset()
			ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
			defer stop()
			<-ctx.Done()
			ended.Add(m.Name())
			return nil
		})
		for _, machine := range []string{"app-1", "app-2"} { // the first stop comes before Notify
			time.Sleep(1500 * time.Millisecond)
			c.Stop(machine)
		}
		time.Sleep(time.Second)
		got := fmt.Sprint(ended.Count("app-1"), ended.Count("app-2"), ended.Count("app-3"))
		c.Check(got == "1 1 0", "the replicas have ended %s times", got)
	})
}
