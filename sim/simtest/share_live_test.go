package simtest

import (
	"context"
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// shipping sends ten orders, and then lets franz-go work on them in a share group. It gives the order 7 an acknowledgement other
// than accept.
func shipping(t *testing.T, set map[string]string, seventh kgo.AckStatus, check func(*LiveCluster, *Effects)) outcome {
	cfg := Config{Topics: []Topic{{Name: "orders"}, {Name: "dlq.orders"}}, Groups: []Group{{Name: "shipping", Set: set}}, Brokers: 1}
	return liveOutcome(t, cfg, func(c *LiveCluster) {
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
	for _, x := range []struct {
		name    string
		set     map[string]string
		seventh kgo.AckStatus
		check   func(*LiveCluster, *Effects)
		want    string
	}{
		{"it gets the earlier records", nil, kgo.AckAccept, once, ""},
		{"latest", map[string]string{"share.auto.offset.reset": "latest"}, kgo.AckAccept, once, "n1 began at offset 10 for share group shipping, because no start offset was stored"},
		{"limit", map[string]string{"share.delivery.count.limit": "2"}, kgo.AckRelease, once, `(?s)order 7.*app released it.*delivery 2 was the last one`},
		{"a letter without a value", map[string]string{"errors.deadletterqueue.topic.name": "dlq.orders"}, kgo.AckReject, orLetter, ""},
		{"no letter", nil, kgo.AckReject, orLetter, "app rejected it"},
	} {
		t.Run(x.name, func(t *testing.T) {
			o := shipping(t, x.set, x.seventh, x.check)
			if len(o.fails) == 0 != (x.want == "") || len(o.fails) > 0 && !regexp.MustCompile(x.want).MatchString(o.fails[0].text) {
				t.Errorf("%v, want %q", o.fails, x.want)
			}
		})
	}
}
