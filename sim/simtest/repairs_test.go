package simtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// awaitFirstBroker is the mistake of a service that needs one certain broker.
func awaitFirstBroker(c *LiveCluster, m *Machine) {
	for ; ; time.Sleep(time.Second) {
		conn, err := m.DialContext(context.Background(), "tcp", c.Addrs()[0])
		if err == nil {
			_ = conn.Close()
			return
		}
	}
}

// copyOrders writes an invoice for each order. A habit changes that.
func copyOrders(ctx context.Context, c *LiveCluster, m *Machine, habit string) error {
	addrs := c.Addrs()
	if habit == "one address" {
		addrs = addrs[:1]
	}
	cl, err := kgo.NewClient(kgo.SeedBrokers(addrs...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit())
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		batch := cl.PollFetches(ctx).Records()
		if habit == "needs n1" {
			awaitFirstBroker(c, m)
		}
		if habit == "gives up" && c.Now() > 13*time.Second && c.Now() < 15*time.Second {
			return fmt.Errorf("%s has had enough", m.Name())
		}
		if habit == "recovers late" && c.Now() > 13*time.Second && c.Now() < time.Minute {
			time.Sleep(6 * time.Minute)
		}
		for _, order := range batch {
			err = errors.Join(err, cl.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: order.Value}).FirstErr())
		}
		if err != nil {
			return err
		}
		_ = cl.CommitRecords(ctx, batch...) // the next commit covers them
	}
	return nil
}

func withHabit(habit string) func(*LiveCluster) {
	return func(c *LiveCluster) {
		c.Service("app", 2, func(ctx context.Context, m *Machine) error {
			err := copyOrders(ctx, c, m, habit)
			switch habit {
			case "stops slowly":
				time.Sleep(2 * time.Minute)
			case "never stops":
				<-make(chan int)
			case "says goodbye":
				awaitFirstBroker(c, m)
			}
			return err
		})
		shop := c.Producer("shop")
		shop.SendEvery(500*time.Millisecond, 60, "orders", func(i int) (key, value string) { return fmt.Sprint(i), fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		c.Topic("invoices", Value).AtLeastOnce(c.Acked("orders"))
	}
}

func TestLiveTellsWhatItRepairs(t *testing.T) {
	const envHabit = "SERVICE_HABIT"
	if habit := os.Getenv(envHabit); habit != "" {
		topics := []Topic{{Name: "orders", Partitions: 3}, {Name: "invoices", Partitions: 3}}
		if habit == "one replica" {
			topics[1].Replicas = 1
		}
		Live(t, Config{Topics: topics, Situations: "lasting"}, withHabit(habit))
		return
	}
	const dead, stop = "12s kill n1 for 90m", "12s stop app-1 for 1s"
	for _, c := range []struct{ habit, faults, want, not string }{
		{"correct", dead, `\nPASS`, "warning: 0x"},
		{"correct", "12s kill app-1 after fetch for 90m", `waited: the longest consumer stall .* lasted \d\ds.*\nPASS`, "warning: 0x"},
		{"needs n1", dead, `has no effect while one broker is away.*n1 is still away.*\nFAIL`, "bootstrap"},
		{"recovers late", dead, `warning: .*stood still for 5m.* and then went on.*\nPASS`, "no effect"},
		{"one address", "11s stop app-1, app-2 for 15s; situation " + dead, `warning: .*single bootstrap address.*\nPASS`, "no effect"},
		{"correct", "12s refuse one-produce from app-1 with TOPIC_AUTHORIZATION_FAILED for 9s", `app has ended by itself 1 time: .*TOPIC_AUTHORIZATION_FAILED.*\nPASS`, "warning: 0x"},
		{"gives up", "12s stop n1 for 1s", `warning: .*normally survive: an error \(app-\d has had enough.*under: stop n1.*Replay: .*\nPASS`, "(?s)under: .*under: "},
		{"one replica", dead, `warning: .*topic invoices has one replica.*\nPASS`, "no effect"},
		{"stops slowly", stop, `1 clean stop outlasted.*\nPASS`, "hangs"},
		{"never stops", stop, `the stop of app-1 at 12.000s hangs: .*chan receive at repairs_test.go.*Replay: .*\nPASS`, "a peer"},
		{"says goodbye", "12s silence for 60s; situation 23s kill n1 for 45s; situation 25s stop app-1 for 1s", `hangs while a peer is away.*awaitFirstBroker.*\nPASS`, "by itself"},
	} {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run="+exactly(t.Name()))
		cmd.Env = append(os.Environ(), envHabit+"="+c.habit, envSeed+"=1", envShrunk+"=situation "+c.faults)
		out, _ := cmd.CombinedOutput() // the output has the verdict
		if !regexp.MustCompile("(?s)"+c.want).Match(out) || regexp.MustCompile(c.not).Match(out) {
			t.Errorf("%s, with %s:\n%s", c.habit, c.faults, out)
		}
	}
}
