package untuned

import (
	"time"

	"trial/client"
	"trial/clock"
	"trial/sim/simtest"
	"trial/tests/benchmarks/search/bug"
)

// A producer without idempotence has several requests in flight, so a retried batch can land after a later one. The fix
// enables idempotence, and allows one request at a time because brokers accept any first sequence number.
var retriesReorder = bug.Bug{
	Name:    "retries-reorder",
	Source:  "https://github.com/confluentinc/librdkafka/issues/623",
	Witness: "5s pause leader of orders-0 for 15s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(2), func(c *simtest.Cluster) {
			shop := c.Producer("shop", func(cfg *client.ProducerConfig) {
				cfg.EnableIdempotence = false
				if fixed {
					cfg.EnableIdempotence, cfg.MaxInFlight = true, 1
				}
			})
			shop.SendEvery(100*time.Millisecond, 200, "orders", func(i int) (key, value string) {
				key, _ = order(i / 5) // a customer places five orders in a row
				_, value = order(i)
				return key, value
			})
			c.Await(shop.Settled())
			c.Calm()
			c.InSendOrder("orders")
		}
	},
}

// An outbox relay deletes its rows once Flush returns, but Flush also returns for sends that failed. The fix deletes
// only the acknowledged rows.
var flushHidesErrors = bug.Bug{
	Name:    "flush-hides-errors",
	Source:  "https://github.com/lukashes/outboxx/pull/110",
	Witness: "8s refuse produce from service 1 with NOT_ENOUGH_REPLICAS for 25s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(2, "events"), func(c *simtest.Cluster) {
			c.Service("relay", 1, func(p *simtest.Process) error {
				in := p.GroupConsumer("relay", "orders", simtest.Earliest, simtest.ManualCommit)
				out := p.Producer(func(cfg *client.ProducerConfig) {
					cfg.RequestTimeout, cfg.DeliveryTimeout = 5*clock.Second, 10*clock.Second
				})
				for drained := false; ; {
					batch := in.Poll(time.Second)
					if len(batch) == 0 && drained {
						continue
					}
					var rows []string
					transactWithRetries(c, p, func(tx *simtest.Tx) {
						for _, r := range batch {
							tx.Set("outbox/"+r.Value, r.Value)
						}
						rows = nil
						for _, value := range tx.Scan("outbox/") {
							rows = append(rows, value)
						}
					})
					if drained = len(rows) == 0; drained {
						continue
					}
					in.Commit()
					var sends []*simtest.Sent
					for _, value := range rows {
						sends = append(sends, out.Send("events", "", value))
					}
					out.Flush()
					transactWithRetries(c, p, func(tx *simtest.Tx) {
						for _, sent := range sends {
							if !fixed || sent.Acked() {
								tx.Delete("outbox/" + sent.Value)
							}
						}
					})
				}
			})
			c.Topic("events", simtest.Value).AtLeastOnce(sendOrders(c))
		}
	},
}
