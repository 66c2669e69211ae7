package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/data/xslices"
	"trial/sim/linux/exits"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/simtest"
	"trial/sim/testkit/pagetest"
)

// awaitFirstBroker is the mistake of a service that needs one certain broker.
func awaitFirstBroker(c *simtest.LiveCluster, m *simtest.Machine) {
	for ; ; time.Sleep(time.Second) {
		conn, err := m.DialContext(context.Background(), "tcp", c.Addrs()[0])
		if err == nil {
			_ = conn.Close()
			return
		}
	}
}

// copyOrders writes an invoice for each order. A habit changes that.
func copyOrders(ctx context.Context, c *simtest.LiveCluster, m *simtest.Machine, habit string) error {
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

func withHabit(habit string) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		c.Service("app", 2, func(ctx context.Context, m *simtest.Machine) error {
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
		c.Topic("invoices", simtest.Value).AtLeastOnce(c.Acked("orders"))
	}
}

// stalledInOutage is the subject of the failure for a record that waits until a broker returns. Baselines store it.
const stalledInOutage = "stands still while one broker is away"

// rerun runs a test in a child process. It returns the output and the HTML report, without the finding about the runtime.
func rerun(t *testing.T, test string, env ...string) (string, overview.Doc) {
	t.Helper()
	cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+test+"$", "-test.artifacts", "-test.outputdir="+t.TempDir())
	cmd.Env = slices.Concat(os.Environ(), env, []string{"GOMAXPROCS=1"}) // a single run gains nothing from idle threads
	out, err := cmd.CombinedOutput()
	file := regexp.MustCompile(` report: (.*)`).FindSubmatch(out)
	if file == nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	page := pagetest.Read[overview.Doc](t, string(file[1]))
	if (err != nil) != (page.Head.Verdict == "fail") {
		t.Fatalf("%v, but the verdict is %s:\n%s", err, page.Head.Verdict, out)
	}
	page.Stories = xslices.Filter(page.Stories, func(s overview.Story) bool { return s.Subject != "deterministic runtime" })
	return string(out), page
}

func TestLiveTellsWhatItRepairs(t *testing.T) {
	const envHabit = "SERVICE_HABIT"
	if habit := os.Getenv(envHabit); habit != "" {
		topics := []simtest.Topic{{Name: "orders", Partitions: 3}, {Name: "invoices", Partitions: 3}}
		if habit == "one replica" {
			topics[1].Replicas = 1
		}
		simtest.Live(t, simtest.Config{Topics: topics, Situations: "lasting"}, withHabit(habit))
		return
	}
	const dead, stop = "12s kill n1 for 90m", "12s stop app-1 for 1s"
	const standstill, hanging = string(exits.Standstill), string(exits.HangingStop)
	for _, c := range []struct {
		habit, faults string
		kind, subject string // of the only finding; "" if there must be none
		notes         []string
		output        string
	}{
		{habit: "correct", faults: dead},
		{habit: "correct", faults: "12s kill app-1 after fetch for 90m", notes: []string{`^longest-stall: .* \d\ds`}},
		{habit: "needs n1", faults: dead, kind: string(promise.Stopped), subject: stalledInOutage, output: `invoices.AtLeastOnce: [^\n]*\n[^\n]* n1 `},
		{habit: "recovers late", faults: dead, kind: standstill, subject: "while one broker is away", output: `warning: [^\n]* (5m5\d|6m\d)s`},
		{habit: "one address", faults: "11s stop app-1, app-2 for 15s; situation " + dead, kind: standstill, subject: "the bootstrap address of app"},
		{habit: "correct", faults: "12s refuse one-produce from app-1 with TOPIC_AUTHORIZATION_FAILED for 9s",
			notes: []string{`^` + exits.ExitsNote + `: app .*\b1 time.*TOPIC_AUTHORIZATION_FAILED`}},
		{habit: "gives up", faults: "12s stop n1 for 1s", kind: string(exits.NeedlessExit), output: `\(app-\d has had enough.*: broker n1 is told to shut down.*replay: .*warning: [^\n]*has had enough`},
		{habit: "one replica", faults: dead, kind: standstill, subject: "one replica of a topic", output: `warning: [^\n]*invoices`},
		{habit: "stops slowly", faults: stop, notes: []string{`^overdue-shutdowns: 1 `}},
		{habit: "never stops", faults: stop, kind: hanging, subject: "^$", output: `app-1 [^\n]*12.000s.*chan receive at repairs_test.go.*replay: `},
		{habit: "says goodbye", faults: "12s silence for 60s; situation 23s kill n1 for 45s; situation 25s stop app-1 for 1s",
			kind: hanging, subject: exits.ForPeer, output: `awaitFirstBroker`},
	} {
		t.Run(c.habit, func(t *testing.T) {
			out, page := rerun(t, "TestLiveTellsWhatItRepairs", envHabit+"="+c.habit, "SIM_SEED=1", "SIM_SHRUNK=situation "+c.faults)
			if (page.Head.Verdict == "fail") != (c.kind == string(promise.Stopped)) || !regexp.MustCompile("(?s)"+c.output).MatchString(out) {
				t.Error(out)
			}
			found := page.Stories
			got := xslices.Map(found, func(s overview.Story) string { return s.Kind + ": " + s.Subject })
			if len(found) != min(len(c.kind), 1) || c.kind != "" && (found[0].Kind != c.kind || !regexp.MustCompile(c.subject).MatchString(found[0].Subject)) {
				t.Errorf("findings: %q\n%s", got, out)
			}
			notes := xslices.Map(page.Notes, func(n overview.Labelled) string { return n.Code + ": " + n.Text })
			for _, want := range c.notes {
				if !slices.ContainsFunc(notes, regexp.MustCompile(want).MatchString) {
					t.Errorf("no note matches %q: %q", want, notes)
				}
			}
			if c.kind == hanging && slices.ContainsFunc(page.Notes, func(n overview.Labelled) bool { return n.Code == exits.ExitsNote }) {
				t.Errorf("a shutdown counts as an exit: %q", notes)
			}
		})
	}
}
