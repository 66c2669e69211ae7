package gotest

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/simtest"
)

// impatientRelay gives up a send after seven minutes. Its habit says what it does then.
func impatientRelay(ctx context.Context, c *simtest.LiveCluster, m *simtest.Machine, habit string) error {
	cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("g"),
		kgo.DisableAutoCommit(), kgo.DisableIdempotentWrite(), kgo.RecordDeliveryTimeout(7*time.Minute))
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for _, order := range cl.PollRecords(ctx, 1).Records() {
			err = cl.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: order.Value}).FirstErr()
			if err != nil && habit == "exits" {
				return err
			}
			_ = cl.CommitRecords(ctx, order) // the next commit covers it
		}
	}
	return nil
}

func underLongFault(habit, given string) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		c.Service("app", 1, func(ctx context.Context, m *simtest.Machine) error {
			if habit == "drops" || habit == "exits" {
				return impatientRelay(ctx, c, m, habit)
			}
			return copyOrders(ctx, c, m, habit)
		})
		if given != "" {
			c.Fault(given)
		}
		shop := c.Producer("shop")
		shop.SendEvery(time.Second, 30, "orders", func(i int) (key, value string) { return fmt.Sprint(i), fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		sent := c.Now()
		c.Calm()
		fmt.Printf("sent after %d minutes, calm after %d\n", sent/time.Minute, c.Now()/time.Minute)
		c.Topic("invoices", simtest.Value).AtLeastOnce(c.Acked("orders"))
	}
}

// tests/detection/gotests has two longer cases.
func TestLongFaultsAreJudgedAsForPrograms(t *testing.T) {
	const envHabit, envGiven = "SERVICE_HABIT", "GIVEN_FAULT"
	if habit := os.Getenv(envHabit); habit != "" {
		simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}, {Name: "invoices"}}}, underLongFault(habit, os.Getenv(envGiven)))
		return
	}
	const held = "situation 12s hold produce from app-1 for 308s until give-up within 30m"
	const lost, standstill = `^lost: \n.*invoices.AtLeastOnce: .*\nFAIL`, `^stopped: ` + stalledInOutage + `\n.*\nFAIL`
	for _, c := range []struct {
		habit, given, shrunk string
		want                 string // matches the kind and the subject of each finding, followed by the output
	}{
		{"drops", "", held, lost},
		{"exits", "", held, `sent after 7 minutes, calm after 7\n.*\nPASS`},
		{"needs n1", "kill n1 for 90m", "calm", standstill},
		{"needs n1", "kill n1 for 6m", "calm", standstill},
		{"correct", "kill n1 for 90m", "calm", `calm after 1\n.*\nPASS`},
		{"correct", "stall app-1 for 1s", "calm", `INCOMPLETE: [^\n]*can have no effect: .*only a program.*\nPASS`},
		{"correct", "kill app-1 after call for 1s", "calm", `INCOMPLETE: [^\n]*after call for 1s[^\n]* never occurred.*\nPASS`},
		{"correct", "kill app-1 after fetch for 1s", "calm", `^=== RUN.*: 1 run passed.*\nPASS`},
		{"needs n1", "", "12s kill n1 for 20m", standstill},
		{"needs n1", "kill n1 for 2m", "calm", `calm after 0\n.*\nPASS`},
		{"needs n1", "kill n1, n2 for 90m", "calm", `calm after [0-2]\n`},
	} {
		out, page := rerun(t, t.Name(), envHabit+"="+c.habit, envGiven+"="+c.given, "SIM_SEED=1", "SIM_SHRUNK="+c.shrunk)
		for _, s := range slices.Backward(page.Stories) {
			out = s.Kind + ": " + s.Subject + "\n" + out
		}
		if !regexp.MustCompile("(?s)" + c.want).MatchString(out) {
			t.Errorf("%+v:\n%s", c, out)
		}
	}
}
