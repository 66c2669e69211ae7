package simtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/faults"
)

var shopTopics = []Topic{{Name: "orders"}, {Name: "invoices"}, {Name: "dead"}}

func placeOrders(c *LiveCluster, n int) {
	shop := c.Producer("shop")
	shop.SendEvery(50*time.Millisecond, n, "orders", func(i int) (key, value string) { return fmt.Sprint("k", i), "order" })
	c.Await(shop.Settled())
}

func TestPromisesOfTopicsAndRequests(t *testing.T) {
	write := func(c *LiveCluster, topic string, keys ...string) {
		cl := newClient(c)
		defer cl.Close()
		for _, key := range keys {
			c.Must(cl.ProduceSync(c.Context(), &kgo.Record{Topic: topic, Headers: []kgo.RecordHeader{{Key: "of", Value: []byte(key)}}}).FirstErr())
		}
	}
	for want, check := range map[string]func(c *LiveCluster, invoices *Effects, orders Records){
		"": func(c *LiveCluster, invoices *Effects, orders Records) {
			write(c, "dead", "k2")
			invoices.OrDeadLetter("dead", Header("of")).Once(orders)
			invoices.Within(time.Minute, orders)
		},
		"is in invoices more than once": func(c *LiveCluster, invoices *Effects, orders Records) {
			write(c, "invoices", "k2", "k1")
			invoices.Once(orders)
		},
		"is not in invoices 5s after the faults": func(c *LiveCluster, invoices *Effects, orders Records) {
			c.RunFor(6 * time.Second)
			write(c, "invoices", "k2")
			invoices.Within(5*time.Second, orders)
		},
		"request 1 (key \"k2\"": func(c *LiveCluster, invoices *Effects, _ Records) {
			q := c.Requests()
			q.Add("k0", 200)
			q.Add("k9", 503)
			q.Add("k2", 202)
			invoices.AtLeastOnce(q.Accepted())
		},
		"NoCrashLoop: crasher-1 has crashed 6 times": func(c *LiveCluster, _ *Effects, _ Records) {
			c.Service("crasher", 1, func(context.Context, *Machine) error { return errors.New("no database") })
			c.NoEndlessRebalancing()
			c.NoCrashLoop()
		},
	} {
		o := liveOutcome(t, Config{Topics: shopTopics, Brokers: 1}, func(c *LiveCluster) {
			invoices := c.Topic("invoices", Header("of"))
			placeOrders(c, 3)
			write(c, "invoices", "k0", "k1")
			c.Calm()
			check(c, invoices, c.Acked("orders").By(Key))
		})
		if (want == "") != (o.Key() == "") || want != "" && !strings.Contains(o.Fails[0].Text, want) {
			t.Errorf("%v, want %q", o.Fails, want)
		}
	}
}

func TestARequestFollowsThoseThatHadSucceeded(t *testing.T) {
	for want, send := range map[string]func(q *Requests){
		"": func(q *Requests) {
			q.Begin("ann", "a")(200)
			c, b := q.Begin("ann", "c"), q.Begin("ann", "b")
			c(200)
			b(200)
		},
		"request 1 came before request 0": func(q *Requests) {
			q.Begin("ann", "c")(200)
			q.Begin("ann", "b")(200)
		},
	} {
		o := liveOutcome(t, Config{Topics: shopTopics, Brokers: 1}, func(c *LiveCluster) {
			q, effects := c.Requests(), c.Effects("events")
			send(q)
			for _, id := range []string{"a", "b", "c"} {
				effects.Add(id)
			}
			c.Calm()
			effects.InOrderByKey(q.Accepted())
		})
		if (want == "") != (o.Key() == "") || want != "" && !strings.Contains(o.Fails[0].Text, want) || want == "" && o.WhyUnchecked() != "" {
			t.Errorf("%v, %s; want %q", o.Fails, o.WhyUnchecked(), want)
		}
	}
}

func TestAKindHasOnlyItsFaults(t *testing.T) {
	for kind, allowed := range map[Faults][]faults.Action{Deployments: {faults.Stop}, Crashes: {faults.Kill, faults.Power, faults.Pause}, Network: {faults.Cut, faults.Clog, faults.Slow, faults.Reset}, Brokers: nil} {
		for seed := range uint64(5) {
			p, err := Config{Topics: orders, Faults: kind}.ofLive().PlanOf(seed)
			if err != nil || len(p.Faults) == 0 {
				t.Fatalf("%s: %v, %d faults", kind, err, len(p.Faults))
			}
			for _, f := range p.Faults {
				if strings.Contains(f.String(), faults.Service) == (kind == Brokers) || kind != Brokers && !slices.Contains(allowed, f.Action) {
					t.Errorf("%s: %v", kind, f)
				}
			}
		}
	}
}
