package simtest

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/clock"
)

// worker handles a batch of orders, and reports whether to commit it. Otherwise the consumer seeks back.
type worker func(p *Process, in *GroupConsumer, charges *Effects, batch []Record, attempt int) (done bool, err error)

// looping runs a service on three orders, and then waits.
func looping(work worker, fetchWait clock.Duration, wait func(*Cluster, *Effects)) func(*Cluster) error {
	return func(c *Cluster) error {
		charges, attempt := c.Effects("charges"), 0
		c.Await(sendOrders(c, 3).Settled())
		c.Service("app", 1, func(p *Process) error {
			in := p.GroupConsumer("g", "orders", Earliest, ManualCommit, func(g *GroupConfig) {
				g.MaxPollInterval, g.Consumer.FetchMaxWait = 5*clock.Minute, fetchWait
			})
			defer in.Close()
			for {
				batch := in.Poll(time.Second)
				if len(batch) == 0 {
					continue
				}
				attempt++
				switch done, err := work(p, in, charges, batch, attempt); {
				case err != nil:
					return err
				case done:
					in.Commit()
				default:
					in.SeekToCommitted()
				}
			}
		})
		wait(c, charges)
		return nil
	}
}

// retries charges every order in each attempt, and commits in the last one.
func retries(attempts int, pause time.Duration) worker {
	return func(p *Process, in *GroupConsumer, charges *Effects, batch []Record, attempt int) (bool, error) {
		for _, r := range batch {
			charges.Add(r.Value)
		}
		return seeks(attempts, pause)(p, in, charges, batch, attempt)
	}
}

// seeks has no side effect.
func seeks(attempts int, pause time.Duration) worker {
	return func(p *Process, _ *GroupConsumer, _ *Effects, _ []Record, attempt int) (bool, error) {
		p.Sleep(pause)
		return attempt >= attempts, nil
	}
}

func TestTheRuleForLoops(t *testing.T) {
	const never = 1 << 30
	checks := func(c *Cluster, charges *Effects) { charges.AtLeastOnce(c.Acked("orders")) }
	waits := func(d time.Duration) func(*Cluster, *Effects) { return func(c *Cluster, _ *Effects) { c.RunFor(d) } }
	sends := func(value string, pause time.Duration) worker {
		var out *TransactionalProducer
		return func(p *Process, _ *GroupConsumer, _ *Effects, _ []Record, _ int) (bool, error) {
			if out == nil {
				out = p.TransactionalProducer("x")
			}
			out.Begin()
			sent := out.Send("small", "", value)
			p.t.c.Await(That("a response", sent.Done))
			p.Sleep(pause)
			out.Abort()
			return false, nil
		}
	}
	for name, row := range map[string]struct {
		work worker
		wait func(*Cluster, *Effects)
		want string // of the failure
		by   time.Duration
	}{
		"a spin":           {seeks(never, 0), waits(time.Hour), `^NoEndlessRedelivery: orders-\d@0 .*"order \d".* redelivered 1001 times.*\n.*seeks back`, time.Minute},
		"repeated effects": {retries(never, 100*time.Millisecond), waits(time.Hour), `redelivered 201 times`, time.Minute},
		"a slow loop":      {retries(never, 30*time.Second), waits(time.Hour), `seeks back`, 20 * time.Minute},
		"evictions":        {retries(1, 6*time.Minute), func(c *Cluster, _ *Effects) { c.NoEndlessRebalancing() }, `^NoEndlessRebalancing: .*\n.*max.poll.interval.ms`, 30 * time.Minute},
		"after the check":  {retries(1, 6*time.Minute), func(c *Cluster, e *Effects) { c.RunFor(7 * time.Minute); checks(c, e) }, `max.poll.interval.ms`, 30 * time.Minute},
		"refused sends":    {sends(strings.Repeat("x", 2000), 0), waits(time.Hour), `redelivered 201 times.*\n.*small with MESSAGE_TOO_LARGE`, 5 * time.Minute},
		"aborts":           {sends("x", 100*time.Millisecond), waits(time.Hour), `aborts its transaction`, 5 * time.Minute},
		"crashes": {func(*Process, *GroupConsumer, *Effects, []Record, int) (bool, error) {
			return false, errors.New("no such account")
		},
			waits(time.Hour), `exits before it commits the record: no such account`, 15 * time.Minute},

		"twenty quick attempts":       {work: retries(20, 0), wait: waits(time.Minute)},
		"a back-off of minutes":       {work: retries(10, 2*time.Minute), wait: waits(21 * time.Minute)},
		"a delay within the deadline": {work: seeks(40, 30*time.Second), wait: func(c *Cluster, _ *Effects) { c.allowed = time.Hour; c.RunFor(21 * time.Minute) }},
		"a delayed record":            {work: seeks(1200, 100*time.Millisecond), wait: waits(3 * time.Minute)},
		"retries during a fault":      {work: retries(1200, 0), wait: func(c *Cluster, _ *Effects) { c.Fault("cut n3 | n2 for 1s"); c.RunFor(time.Minute) }},
		"replays with new results": {wait: waits(40 * time.Second), work: func(p *Process, _ *GroupConsumer, charges *Effects, _ []Record, attempt int) (bool, error) {
			charges.Add(fmt.Sprint(attempt / 100))
			return attempt > 1200, nil
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			topics := []Topic{{Name: "orders", Partitions: 1}, {Name: "small", Partitions: 1, Set: map[string]string{"max.message.bytes": "1000"}}}
			fetchWait := 10 * clock.Millisecond // a seek waits for the pending fetch
			if row.by > 5*time.Minute || name == "a back-off of minutes" || name == "a delay within the deadline" {
				fetchWait = 5 * clock.Second
			}
			cfg := Config{Topics: topics, Brokers: 1, Faults: NoFaults}
			if name == "retries during a fault" {
				cfg.Brokers = 3
			}
			_, _, o := try(t, cfg, looping(row.work, fetchWait, row.wait))
			if row.want == "" && len(o.Fails) == 0 {
				return
			}
			if row.want == "" || len(o.Fails) != 1 || !regexp.MustCompile(row.want).MatchString(o.Fails[0].Text) || time.Duration(o.Fails[0].At) > row.by {
				t.Errorf("want %q within %v, got %v", row.want, row.by, o.Fails)
			}
		})
	}
}

func TestALoopEndsARunOfLiveWhereverItWaits(t *testing.T) {
	o := liveOutcome(t, Config{Topics: orders, Brokers: 1, Faults: NoFaults}, func(c *LiveCluster) {
		c.Service("app", 1, func(ctx context.Context, m *Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
					cl.SetOffsets(map[string]map[int32]kgo.EpochOffset{r.Topic: {r.Partition: {Epoch: -1, Offset: r.Offset}}})
				})
			}
			return nil
		})
		trickleOrders(c, time.Second, 1)
		select {
		case <-c.Context().Done():
		case <-time.After(2 * time.Minute):
		}
	})
	if got := o.Mistakes[o.Key()]; len(got) != 1 || got[0].Kind != "looping" {
		t.Errorf("got %v", o.Fails)
	}
}

// sweeps commits an order at once, and charges it later.
func sweeps(after time.Duration) func(*Cluster) error {
	return func(c *Cluster) error {
		charges := c.Effects("charges")
		c.Service("app", 1, func(p *Process) error {
			in := p.GroupConsumer("g", "orders", Earliest, ManualCommit, func(g *GroupConfig) { g.MaxPollInterval = 30 * clock.Second })
			batch := in.Poll(time.Minute)
			in.Commit()
			in.Close()
			p.Sleep(after)
			charges.Add(batch[0].Value)
			return nil
		})
		c.Await(sendOrders(c, 1).Settled())
		charges.AtLeastOnce(c.Acked("orders"))
		return nil
	}
}

func TestACheckWaitsOnceMoreBeforeItReportsALoss(t *testing.T) {
	for _, row := range []struct {
		sweep, limit time.Duration
		want         string
	}{
		{sweep: 14 * time.Minute},
		{sweep: time.Hour, want: `Trial waited 1\dm\d+s of virtual time`},
		{sweep: 25 * time.Minute, limit: 30 * time.Minute},
		{sweep: 3 * time.Minute, limit: 2 * time.Minute, want: "was lost"},
	} {
		t.Run(fmt.Sprint(row.sweep), func(t *testing.T) {
			t.Parallel()
			_, _, o := try(t, Config{Topics: orders, Faults: NoFaults, Limit: row.limit}, sweeps(row.sweep))
			switch late := time.Duration(o.Result.Virtual) - row.sweep; {
			case row.want == "" && (len(o.Fails) > 0 || late > time.Minute):
				t.Errorf("the run ended %v after the sweep: %v", late, o.Fails)
			case row.want != "" && (len(o.Fails) == 0 || !regexp.MustCompile(row.want).MatchString(o.Printed(0).Text)):
				t.Errorf("want %q, got %v", row.want, o.Fails)
			}
		})
	}
}

func TestAShrunkLossIsNotJustALateResult(t *testing.T) {
	r, a, o := try(t, Config{Topics: orders, Faults: NoFaults}, func(c *Cluster) error {
		c.Fault("pause n2 for 1s")
		after := 10 * time.Minute
		if c.Fault("pause n1 for 1s") {
			after = time.Hour
		}
		return sweeps(after)(c)
	})
	small, _ := shrinkRun(t, r, a, o)
	if again := r.Repeat(small, ""); o.Key() == "" || again.Key() != o.Key() || small.Hasty || len(small.Skip) != 1 {
		t.Errorf("without the faults %v, %q has become %q", small.Skip, o.Key(), again.Key())
	}
}
