package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/internal/gotest"
	"trial/sim/simtest/internal/driver"
)

// docs/reference/go.md links to this test.
func TestAPoisonRecordBecomesADeadLetter(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "jobs", Partitions: 2}, {Name: "dlq.jobs"}}, Seeds: 2, Groups: []Group{{Name: "workers", Set: map[string]string{
		"share.auto.offset.reset": "earliest", "share.delivery.count.limit": "3",
		"errors.deadletterqueue.topic.name": "dlq.jobs", "errors.deadletterqueue.copy.record.enable": "true",
	}}}}
	Run(t, cfg, func(c *Cluster) {
		shop, letters, tries := c.Producer("shop"), c.Consumer("letters", "dlq.jobs"), []int{}
		shop.SendEvery(50*time.Millisecond, 20, "jobs", func(i int) (key, value string) { return "", fmt.Sprint("job ", i) })
		worker := c.ShareConsumer("worker", "workers", "jobs", Handler(10*time.Millisecond, func(r ShareRecord) Acknowledgement {
			if r.Value != "job 7" {
				return Accept
			}
			tries = append(tries, r.Deliveries)
			return Release
		}))
		c.Await(shop.Acked(20), worker.HasAllOf(shop), worker.Drained(), letters.Delivered(1))
		c.Check(slices.Equal(tries, []int{1, 2, 3}) && letters.Records()[0].Value == "job 7", "deliveries %v, letters %v", tries, letters.Records())
	})
}

func fromEarliest(group string) []Group {
	return []Group{{Name: group, Set: map[string]string{"share.auto.offset.reset": "earliest"}}}
}

func TestAFailureNamesTheRecordsThatAShareGroupSkipped(t *testing.T) {
	for _, groups := range [][]Group{nil, fromEarliest("g")} {
		r, a, o := try(t, Config{Topics: orders, Groups: groups, Brokers: 1}, func(c *Cluster) error {
			shop := c.Producer("shop")
			shop.Send("orders", "", "order")
			c.Await(shop.Settled())
			w := c.ShareConsumer("w", "g", "orders")
			c.RunFor(20 * time.Second)
			return fmt.Errorf("it got %d", len(w.Records()))
		})
		report := gotest.Text(r.Describe(a, &o, &o, driver.Shrinking{}))
		if skips := groups == nil; strings.Contains(report, "it got 0") != skips || strings.Contains(report, "share.auto.offset.reset=earliest") != skips {
			t.Errorf("with the groups %v:\n%s", groups, report)
		}
	}
}

func TestAPassNamesTheRecordsThatAShareGroupSkipped(t *testing.T) {
	for _, groups := range [][]Group{nil, fromEarliest("g")} {
		r, a, o := try(t, Config{Topics: orders, Groups: groups, Brokers: 1}, func(c *Cluster) error {
			shop := c.Producer("shop")
			shop.Send("orders", "", "order")
			c.Await(shop.Settled())
			c.ShareConsumer("w", "g", "orders")
			c.RunFor(20 * time.Second)
			return nil
		})
		if r.Passed(t, a, &o); o.Key() != "" || (r.Unshared != nil) != (groups == nil) {
			t.Errorf("with the groups %v: %v, %q", groups, o.Fails, r.Unshared)
		}
	}
}

// simrun try starts its workload on this condition.
func TestAShareGroupThatHasStartedGetsEveryLaterRecord(t *testing.T) {
	Run(t, Config{Topics: []Topic{{Name: "jobs", Partitions: 6}}, Seeds: 2}, func(c *Cluster) {
		shop, early := c.Producer("shop"), c.ShareConsumer("early", "first", "jobs")
		c.Await(early.Drained())
		late := c.ShareConsumer("late", "second", "jobs")
		c.Await(That("both groups have subscribed", func() bool { return len(c.saw.Tap.Shares.Subscriptions()) == 2 }))
		c.Await(That("both groups have started", c.saw.SharesStarted))
		shop.SendEvery(time.Millisecond, 30, "jobs", func(i int) (key, value string) { return fmt.Sprint(i), "job" })
		c.Await(shop.Acked(30), late.HasAllOf(shop))
	})
}

func TestMistakesWithShareConsumersAreExplained(t *testing.T) {
	for want, f := range map[string]func(*Cluster){
		"Poll needs simtest.Explicit": func(c *Cluster) { c.ShareConsumer("w", "g", "orders").Poll(time.Second) },
		"all records must be acknowledged before the next poll": func(c *Cluster) {
			w := c.ShareConsumer("w", "g", "orders", Explicit)
			w.Poll(time.Minute)
			w.Poll(time.Minute)
		},
		"only share.acknowledgement.mode=explicit": func(c *Cluster) {
			w := c.ShareConsumer("w", "g", "orders", Implicit)
			w.Acknowledge(w.Poll(time.Minute)[0], Accept)
		},
	} {
		_, _, o := try(t, Config{Topics: orders, Groups: fromEarliest("g"), Brokers: 1}, func(c *Cluster) error {
			c.Producer("shop").Send("orders", "", "order")
			f(c)
			return nil
		})
		if len(o.Fails) == 0 || !strings.Contains(o.Fails[0].Text, want) {
			t.Errorf("%v, want %q", o.Fails, want)
		}
	}
	cfg := Config{Topics: orders, Groups: []Group{{Name: "g", Set: map[string]string{"share.delivery.count.limit": "99"}}}}
	if _, err := cfg.ofRun().PlanOf(1); err == nil || !strings.Contains(err.Error(), "group g: share.delivery.count.limit must be in the range") {
		t.Error(err)
	}
}
