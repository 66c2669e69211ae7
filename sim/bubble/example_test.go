package bubble_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/bubble"
	"trial/sim/bubble/acked"
	"trial/sim/cluster"
)

// A producer writes while the leader of its partition is killed, and no acknowledged record is lost.
func TestMyProducerLosesNothing(t *testing.T) {
	plan, err := bubble.Draw(1, cluster.Options{Scenario: "elections"}) // three brokers, a topic t
	if err != nil {
		t.Fatal(err)
	}
	plan.Faults = nil // without this line, the random faults of the plan happen, too
	bubble.Run(t, bubble.Config{Plan: plan}, func(t *testing.T, c *bubble.Cluster) {
		rec := acked.NewRecorder()
		reach := []kgo.Opt{kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.DialContext)}
		cl, err := kgo.NewClient(append(reach, kgo.DefaultProduceTopic("t"), kgo.WithHooks(rec))...)
		if err != nil {
			t.Fatal(err)
		}
		defer cl.Close() // clients must be closed when the function returns

		go func() {
			for c.Context().Err() == nil && c.Now() < time.Minute {
				cl.Produce(c.Context(), kgo.StringRecord("hello"), nil)
				time.Sleep(20 * time.Millisecond)
			}
		}()
		time.Sleep(10 * time.Second) // virtual time: this takes milliseconds
		node, err := c.Kill("leader of t-0")
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		if err := c.Start(node); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		if err := c.Heal(); err != nil { // ends all faults and cancels those of the plan
			t.Fatal(err)
		}
		if err := cl.Flush(c.Context()); err != nil {
			t.Fatal(err)
		}
		if err := rec.Check(c.Context(), reach...); err != nil { // reads all partitions and finds missing records
			t.Error(err)
		}
	})
}
