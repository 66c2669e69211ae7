// These tests are those of a user. The test of the folder above copies them to a module of their own, and runs go test there.
package shop

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"trial/sim/simtest"
)

// small is for tests that need no replication.
func small() simtest.Config {
	return simtest.Config{Brokers: 1, Seeds: 1, ShrinkRuns: 1, Topics: []simtest.Topic{{Name: "orders"}, {Name: "invoices", Partitions: 2}}}
}

func idle() simtest.Config {
	cfg := small()
	cfg.Idle = true
	return cfg
}

// failing is for a test that must fail with a text.
func failing(text string) simtest.Config {
	cfg := idle()
	cfg.WantFailure = text
	return cfg
}

// both runs a function in Run and in Live, because LiveCluster has the methods of Cluster.
func both(t *testing.T, cfg simtest.Config, f func(*simtest.Cluster)) {
	t.Run("Run", func(t *testing.T) { simtest.Run(t, cfg, f) })
	t.Run("Live", func(t *testing.T) { simtest.Live(t, cfg, func(c *simtest.LiveCluster) { f(c.Cluster) }) })
}

func equal[T any](c interface{ Errorf(string, ...any) }, what string, got, want T) {
	if !reflect.DeepEqual(got, want) {
		c.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// placeOrders sends the values 0 to n-1 with one key, and waits until they are acknowledged.
func placeOrders(c *simtest.Cluster, n int) *simtest.Producer {
	shop := c.Producer("shop")
	shop.SendEvery(100*time.Millisecond, n, "orders", func(i int) (key, value string) { return "ann", fmt.Sprint(i) })
	c.Await(shop.Acked(n))
	return shop
}

// send waits for the outcome of one record.
func send(c *simtest.Cluster, p *simtest.Producer, topic, value string) *simtest.Sent {
	sent := p.Send(topic, "", value)
	c.Await(p.Settled())
	return sent
}

func finish(c *simtest.Cluster, op *simtest.Operation) {
	c.Await(op.Settled())
	c.Check(op.Done() && op.OK() && !op.Unknown(), "the operation has ended with %v", op.Err())
}

// values joins the values of records.
func values(records []simtest.Record) (all string) {
	for _, r := range records {
		all += r.Value
	}
	return all
}

// applied waits until the brokers know of a change that the controller has committed.
func applied(c *simtest.Cluster, err error) {
	c.Must(err)
	c.RunFor(2 * time.Second)
}
