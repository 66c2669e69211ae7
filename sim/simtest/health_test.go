package simtest

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// restless charges each order, and calls after for each batch.
func restless(c *LiveCluster, after func(context.Context, *kgo.Client) error) {
	charges := c.Effects("charges")
	c.Service("app", 1, func(ctx context.Context, m *Machine) error {
		cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"))
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil && err == nil {
			cl.PollFetches(ctx).EachRecord(func(order *kgo.Record) { charges.Add(string(order.Value)) })
			err = after(ctx, cl)
		}
		return err
	})
	trickleOrders(c, 2*time.Second, 45)
}

func trickleOrders(c *LiveCluster, every time.Duration, n int) {
	shop := c.Producer("shop")
	shop.SendEvery(every, n, "orders", func(i int) (key, value string) { return fmt.Sprint(i), fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
}

func TestTheFaultFreePartOfALiveRunMustBeHealthy(t *testing.T) {
	crashes := func(context.Context, *kgo.Client) error { return errors.New("out of file descriptors") }
	rejoins := func(_ context.Context, cl *kgo.Client) error {
		cl.ForceRebalance()
		return nil
	}
	commitsStale := func(ctx context.Context, cl *kgo.Client) error {
		_, _ = cl.Request(ctx, &kmsg.OffsetCommitRequest{Group: "g", MemberID: "stale", Generation: 1,
			Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "orders", Partitions: make([]kmsg.OffsetCommitRequestTopicPartition, 1)}}})
		return nil
	}
	for name, row := range map[string]struct {
		cfg   Config
		after func(context.Context, *kgo.Client) error
		fault string
		want  promise.Symptom
	}{
		"crashes":                {Config{Situations: "quick"}, crashes, "", promise.Crashing},
		"allowed crashes":        {Config{Situations: "quick", AllowCrashLoops: true}, crashes, "", ""},
		"a fake may be at fault": {Config{}, crashes, "", ""},
		"rebalances":             {Config{}, rejoins, "", promise.Rebalancing},
		"after a fault":          {Config{}, rejoins, "cut app-1 | n1 for 1s", ""},
		"rejected commits":       {Config{}, commitsStale, "", promise.NotWorking},
	} {
		t.Run(name, func(t *testing.T) {
			row.cfg.Topics, row.cfg.Brokers = orders, 1
			o := liveOutcome(t, row.cfg, func(c *LiveCluster) {
				if row.fault != "" {
					time.AfterFunc(5*time.Second, func() { c.Fault(row.fault) })
				}
				restless(c, row.after)
			})
			if got := o.Mistakes[o.Key()]; (o.Key() == "") != (row.want == "") || row.want != "" && got[0].Kind != row.want {
				t.Errorf("want %q, got %v", row.want, o.Fails)
			}
		})
	}
}

func TestALiveServiceMustWorkAgainAlthoughItsCheckNeedsNoEffects(t *testing.T) {
	for _, hangs := range []bool{false, true} {
		o := liveOutcome(t, Config{Topics: orders, Brokers: 1}, func(c *LiveCluster) {
			charges := c.Effects("charges")
			c.Service("app", 1, func(ctx context.Context, m *Machine) error {
				if hangs && c.Now() > 10*time.Second {
					<-ctx.Done()
					return nil
				}
				cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"))
				c.Must(err)
				defer cl.Close()
				for ctx.Err() == nil {
					cl.PollFetches(ctx).EachRecord(func(order *kgo.Record) { charges.Add(string(order.Value)) })
				}
				return nil
			})
			time.AfterFunc(12*time.Second, func() { c.Fault("stop app-1 for 1s") })
			trickleOrders(c, time.Second, 20)
			charges.InOrderByKey(c.Acked("orders"))
		})
		if (o.Key() != "") != hangs {
			t.Errorf("hangs=%t: %v", hangs, o.Fails)
		}
	}
}

func TestARejectedVersionIsAGapInLive(t *testing.T) {
	o := liveOutcome(t, Config{Topics: orders, Brokers: 1}, func(c *LiveCluster) {
		c.Service("billing", 1, func(ctx context.Context, m *Machine) error {
			conn, err := m.DialContext(ctx, "tcp", c.Addrs()[0])
			c.Must(err)
			_, err = conn.Write(kmsg.NewRequestFormatter().AppendRequest(nil, &kmsg.OffsetCommitRequest{Version: 1, Group: "g"}, 1))
			<-ctx.Done()
			return err
		})
		trickleOrders(c, time.Second, 2)
	})
	if o.Key() != "" || len(o.Gaps) != 1 || o.Gaps[0].Subject != "old requests of billing" {
		t.Errorf("%v, %+v", o.Fails, o.Gaps)
	}
}

// underFaults returns the symptom of a test in the run of a fault scenario, or "".
func underFaults(t *testing.T, faults string, fn func(*LiveCluster)) (got promise.Symptom) {
	r := newRunner(t.Name(), Config{Topics: shopTopics, Brokers: 1, Situations: "quick"}, fn)
	in := r.InputOf(1)
	if err := in.ApplyShrunk("situation " + faults); err != nil {
		t.Fatal(err)
	}
	r.Function.Play(t, r.Test, in.Attempt, testrun.Hooks{Done: func(o testrun.Outcome) {
		if o.Key() != "" {
			got = r.MistakesAt(&o, o.Key())[0].Kind
		}
	}})
	return got
}

func TestABurstLiftsOnlyTheDeadline(t *testing.T) {
	for _, row := range []struct {
		faults, skips string
		want          promise.Symptom
	}{{"4s burst for 1s", "", ""}, {"4s burst for 1s", "order 9", promise.Lost}, {"4s silence for 1s", "", promise.Lost}} {
		got := underFaults(t, row.faults, func(c *LiveCluster) {
			charges := c.Effects("charges")
			c.Service("app", 1, func(ctx context.Context, m *Machine) error {
				cl, _ := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders"))
				defer cl.Close()
				for ctx.Err() == nil {
					for _, order := range cl.PollFetches(ctx).Records() {
						if id := string(order.Value); id != row.skips {
							_ = charges.Taking(time.Second)(ctx, id)
						}
					}
				}
				return nil
			})
			trickleOrders(c, 200*time.Millisecond, 20)
			c.Calm()
			charges.Within(time.Second, c.Acked("orders"))
		})
		if got != row.want {
			t.Errorf("%+v: %q", row, got)
		}
	}
}

func TestTransactionsMayProcessAResentRecordInLive(t *testing.T) {
	for _, row := range []struct {
		id    string
		again int // outputs for a record that it has seen before
		want  promise.Symptom
	}{{"app", 1, ""}, {"app", 2, promise.Repeated}, {"", 1, promise.Repeated}} {
		got := underFaults(t, "4s repeated-record", func(c *LiveCluster) {
			c.Service("app", 1, func(ctx context.Context, m *Machine) error {
				opts := []kgo.Opt{kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumeTopics("orders")}
				if row.id != "" {
					opts = append(opts, kgo.TransactionalID(row.id))
				}
				cl, _ := kgo.NewClient(opts...)
				defer cl.Close()
				for outputs := map[string]int{}; ctx.Err() == nil; {
					for _, order := range cl.PollFetches(ctx).Records() {
						_ = cl.BeginTransaction() // it fails without an id
						for range max(outputs[string(order.Value)], 1) {
							cl.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: order.Value})
						}
						outputs[string(order.Value)] = row.again
						_ = cl.EndTransaction(ctx, kgo.TryCommit)
					}
				}
				return nil
			})
			trickleOrders(c, 500*time.Millisecond, 12)
			c.Calm()
			c.Topic("invoices", Value).Once(c.Acked("orders"))
		})
		if got != row.want {
			t.Errorf("%+v: %q", row, got)
		}
	}
}
