package simtest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/service/promise"
	"trial/sim/simtest/internal/testrun"
)

// shipping sends ten orders, and then lets franz-go work on them in a share group. It gives the order 7 an acknowledgement other
// than accept.
func shipping(t *testing.T, set map[string]string, seventh kgo.AckStatus, check func(*LiveCluster, *Effects)) (testrun.Outcome, *promise.Failure) {
	cfg := Config{Topics: []Topic{{Name: "orders"}, {Name: "dlq.orders"}}, Groups: []Group{{Name: "shipping", Set: set}}, Brokers: 1, Limit: time.Minute}
	return liveViolation(t, cfg, func(c *LiveCluster) {
		shop, labels := c.Producer("shop"), c.Effects("labels")
		shop.SendEvery(time.Millisecond, 10, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Await(shop.Acked(10))
		ctx, stop := context.WithCancel(c.Context())
		done := make(chan struct{})
		go func() {
			defer close(done)
			cl := newClient(c, kgo.ShareGroup("shipping"), kgo.ConsumeTopics("orders"))
			defer cl.Close()
			for ctx.Err() == nil {
				cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
					if string(r.Value) == "order 7" && seventh != kgo.AckAccept {
						r.Ack(seventh)
						return
					}
					labels.Add(string(r.Value))
				})
			}
		}()
		defer func() { stop(); <-done }()
		check(c, labels)
	})
}

func TestEffectsOfAShareGroup(t *testing.T) {
	once := func(c *LiveCluster, e *Effects) { e.Once(c.Acked("orders")) }
	orLetter := func(c *LiveCluster, e *Effects) { once(c, e.OrDeadLetter("dlq.orders", Value)) }
	const reset = "share.auto.offset.reset"
	for _, x := range []struct {
		name    string
		set     map[string]string
		seventh kgo.AckStatus
		check   func(*LiveCluster, *Effects)
		want    violation
	}{
		{"it gets the earlier records", map[string]string{reset: "earliest"}, kgo.AckAccept, once, violation{}},
		{"by default it skips them", nil, kgo.AckAccept, once,
			violation{cause: "share-start-offset", events: "share-state n1 group=shipping offset=10", text: `share.auto.offset.reset=earliest`}},
		{"limit", map[string]string{reset: "earliest", "share.delivery.count.limit": "2"}, kgo.AckRelease, once,
			violation{record: "orders-0@7", cause: "share-delivery-limit", events: "share-end app outcome=released\nshare-end outcome=archived", text: `cause: .*delivery 2 `}},
		{"a letter without a value", map[string]string{reset: "earliest", "errors.deadletterqueue.topic.name": "dlq.orders"}, kgo.AckReject, orLetter, violation{}},
		{"no letter", map[string]string{reset: "earliest"}, kgo.AckReject, orLetter, violation{cause: "share-rejected", events: "share-ack app outcome=reject"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			o, f := shipping(t, x.set, x.seventh, x.check)
			x.want.check(t, o, f)
		})
	}
}
