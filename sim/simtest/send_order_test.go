package simtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/client"
	"trial/sim/service/coverage"
	"trial/sim/simtest/internal/testrun"
)

func withoutIdempotence(cfg *client.ProducerConfig) { cfg.EnableIdempotence = false }

// overtake breaks a connection with two requests in flight, which the producer then retries in reverse order.
func overtake(options ...func(*client.ProducerConfig)) func(*Cluster) error {
	return func(c *Cluster) error {
		shop := c.Producer("shop", options...)
		c.Await(That("the first record", shop.Send("orders", "k", "same").Acked))
		c.Fault("cut shop | n1 for 1s")
		shop.Send("orders", "k", "same")
		c.RunFor(80 * time.Millisecond)
		shop.SendTombstone("orders", "k")
		c.RunFor(80 * time.Millisecond)
		c.Fault("reset shop | n1")
		c.InSendOrder("orders")
		return nil
	}
}

func TestARetryThatIsOvertakenBreaksTheSendOrder(t *testing.T) {
	cfg := Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}}
	_, _, o := try(t, cfg, overtake())
	if o.Key() != "" || !slices.ContainsFunc(o.Claims, func(x testrun.Claim) bool { return x.Records == coverage.Records{Checked: 3} }) {
		t.Errorf("an idempotent producer: %v, %+v", o.Fails, o.Claims)
	}
	_, _, o = try(t, cfg, overtake(withoutIdempotence))
	if len(o.Fails) != 1 {
		t.Fatalf("a producer without idempotence: %v", o.Fails)
	}
	for _, fact := range []string{"orders-0@2", "orders-0@1", "retried"} {
		if !strings.Contains(o.Fails[0].Text, fact) {
			t.Errorf("the report lacks %s: %v", fact, o.Fails[0])
		}
	}
}

func TestTheSendOrderIgnoresAbortedRecords(t *testing.T) {
	_, _, o := try(t, Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}}, func(c *Cluster) error {
		out := c.TransactionalProducer("out", "out")
		for _, end := range []func() *Operation{out.Commit, out.Abort} {
			out.Begin()
			c.Await(That("a written record", out.Send("orders", "k", "v").Acked))
			c.Await(end().Settled())
		}
		c.InSendOrder("orders")
		return nil
	})
	if o.Key() != "" || o.WhyUnchecked() == "" {
		t.Errorf("one committed record has no order to check: %v, %+v", o.Fails, o.Claims)
	}
}
