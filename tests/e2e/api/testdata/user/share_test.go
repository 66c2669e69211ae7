package shop

import (
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/sim/simtest"
)

// fromEarliest returns a config in which these share groups also get the records that precede them.
func fromEarliest(groups ...string) simtest.Config {
	cfg := small()
	for _, name := range groups {
		cfg.Groups = append(cfg.Groups, simtest.Group{Name: name, Set: map[string]string{"share.auto.offset.reset": "earliest"}})
	}
	return cfg
}

func TestAReleasedRecordComesAgain(t *testing.T) {
	both(t, fromEarliest("g"), func(c *simtest.Cluster) {
		applied(c, c.SetGroupConfig("g", "share.delivery.count.limit", "3"))
		shop := placeOrders(c, 1)
		w := c.ShareConsumer("w", "g", "orders", simtest.Handler(time.Second, func(simtest.ShareRecord) simtest.Acknowledgement { return simtest.Release }))
		c.Await(w.GroupStable())
		equal(c, "the assignment", w.Assignment(), []string{"orders-0"})
		c.Await(w.HasAllOf(shop))
		r := w.Records()[0]
		equal(c, "the record", []any{r.ID(), r.Header("h"), r.Producer(), r.IsRequest(), r.String()}, []any{"0", "", "", false, `orders-0@0 (key "ann", value "0")`})
		c.Await(w.Delivered(2))
		equal(c, "the second delivery", w.Records()[1].Deliveries, 2)
		c.Await(w.Drained())
		equal(c, "all deliveries", len(w.Records()), 3)
	})
}

func TestShareConsumersThatPoll(t *testing.T) {
	equal(t, "an acknowledgement", simtest.Reject.String(), "reject")
	simtest.Run(t, fromEarliest("g", "h"), func(c *simtest.Cluster) {
		placeOrders(c, 2)
		explicit := c.ShareConsumer("explicit", "g", "orders", simtest.Explicit, simtest.RecordLimit(1), func(cfg *simtest.ShareConfig) {
			c.Check(cfg.Validate() == nil && simtest.ShareConfig{}.Validate() != nil, "only an empty config is wrong")
		})
		seen := ""
		for _, how := range []simtest.Acknowledgement{simtest.Release, simtest.Accept, simtest.Reject} {
			batch := explicit.Poll(time.Minute)
			equal(c, "the size of a batch", len(batch), 1)
			seen += batch[0].Value
			explicit.Acknowledge(batch[0], how)
			finish(c, explicit.Commit())
		}
		equal(c, "the deliveries", seen, "001")

		implicit := c.ShareConsumer("implicit", "h", "orders", simtest.Implicit)
		c.Await(simtest.That("both records", func() bool {
			implicit.Poll(time.Second)
			return len(implicit.Records()) == 2
		}))
		finish(c, implicit.Commit())
		c.AwaitWithin(5*time.Second, implicit.Drained())

		c.Await(c.GroupConsumer("member", "classic", "orders").GroupStable())
		wrong := c.ShareConsumer("wrong", "classic", "orders")
		c.Await(simtest.That("a refused member", func() bool { return errors.Is(wrong.Err(), kerr.GroupIDNotFound) }))
	})
}
