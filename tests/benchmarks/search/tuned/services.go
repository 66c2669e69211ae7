package tuned

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"trial/sim/simtest"
)

// orders sends the workload of most services, which lasts 30 seconds.
func orders(c *simtest.Cluster) simtest.Records {
	return send(c, c.Producer("shop"), time.Second/5, 150)
}

func join(p *simtest.Process, options ...func(*simtest.GroupConfig)) *simtest.GroupConsumer {
	return p.GroupConsumer("billing", "orders", append(options, simtest.Earliest, simtest.ManualCommit)...)
}

// transact runs one database transaction. After an error, its outcome is unknown.
func transact(c *simtest.Cluster, f func(*simtest.Tx)) error {
	return c.Transaction(context.Background(), 10*time.Millisecond, func(tx *simtest.Tx) error { f(tx); return nil })
}

// store retries an idempotent transaction until it succeeds.
func store(c *simtest.Cluster, f func(*simtest.Tx)) {
	for transact(c, f) != nil {
	}
}

func number(tx *simtest.Tx, key string) int64 {
	text, _ := tx.Get(key)
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// unfencedZombie sends its offsets without the group generation, so an instance that stalls after a poll can still commit.
func unfencedZombie(c *simtest.Cluster, fixed bool) {
	c.Service("billing", 2, func(p *simtest.Process) error {
		in, out := join(p, simtest.NewProtocol), p.TransactionalProducer(fmt.Sprint("billing-", c.Rand().Uint64()))
		sendOffsets := out.SendOffsetsUnfenced
		if fixed {
			sendOffsets = out.SendOffsets
		}
		for {
			batch := in.Poll(time.Second)
			if len(batch) == 0 {
				continue
			}
			out.Begin()
			for _, order := range batch {
				out.Send("bills", order.Key, order.Value)
			}
			if err := sendOffsets(in).Err(); err != nil {
				return err
			}
			if err := out.Commit().Err(); err != nil {
				return err
			}
		}
	})
	acked := orders(c)
	c.Topic("bills", simtest.Value).Once(acked)
}

// checkThenPost looks for a duplicate in one transaction and posts in another. The next owner can post in between.
func checkThenPost(c *simtest.Cluster, fixed bool) {
	posted := c.Effects("posted")
	c.Service("billing", 2, func(p *simtest.Process) error {
		for in := join(p); ; in.Commit() {
			for _, order := range in.Poll(time.Second) {
				post := func(tx *simtest.Tx) {
					if _, done := tx.Get(order.Value); !done || !fixed {
						tx.Set(order.Value, "posted")
						tx.Add(posted, order.Value)
					}
				}
				for done := false; !done; done = done || transact(c, post) == nil {
					store(c, func(tx *simtest.Tx) { _, done = tx.Get(order.Value) })
				}
			}
		}
	})
	posted.Once(orders(c))
}

// staleRead reports the latest order of a partition, after reading up to the end offset. A deposed leader still answers with its
// old end offset. The fix reads up to a barrier record instead, which only the real leader can acknowledge.
func staleRead(c *simtest.Cluster, fixed bool) {
	shop, part := c.Producer("shop"), simtest.TopicPartition{Topic: "orders"}
	c.Service("status", 2, func(p *simtest.Process) error {
		in, out := p.Consumer(simtest.Earliest), p.Producer()
		in.Assign(part)
		end := func() (int64, error) {
			if !fixed {
				ends, err := in.EndOffsets(part)
				return ends[part], err
			}
			barrier := out.SendTo("orders", 0, "barrier", "")
			if out.Flush(); barrier.Offset() < 0 {
				return 0, errors.New("the barrier has no offset")
			}
			return barrier.Offset(), nil
		}
		for next := int64(0); !c.Holds(shop.Settled()); p.Sleep(time.Second) {
			acked := shop.AckedRecords()
			upTo, err := end()
			if err != nil {
				continue
			}
			for next < upTo {
				for _, order := range in.Poll(time.Second) {
					next = order.Offset + 1
				}
			}
			if slices.ContainsFunc(acked, func(s *simtest.Sent) bool { return s.Partition() == 0 && s.Offset() >= next }) {
				c.Fatalf("a read missed an order that was acknowledged before it began")
			}
		}
		return nil
	})
	send(c, shop, time.Second/2, 120)
}

// crashInRecovery saves orders in an inbox table, commits, and then pays and deletes them. After a crash it pays what is left in
// the inbox, but there it deletes each order first.
func crashInRecovery(c *simtest.Cluster, fixed bool) {
	paid := c.Effects("paid")
	c.Service("billing", 2, func(p *simtest.Process) error {
		inbox := p.Name() + "/"
		remove := func(order string) { store(c, func(tx *simtest.Tx) { tx.Delete(inbox + order) }) }
		var left []string
		store(c, func(tx *simtest.Tx) { left = slices.Sorted(maps.Values(maps.Collect(tx.Scan(inbox)))) })
		for _, order := range left {
			if fixed {
				paid.Add(order)
				remove(order)
			} else {
				remove(order)
				paid.Add(order)
			}
		}
		for in := join(p); ; {
			batch := in.Poll(time.Second)
			for _, order := range batch {
				store(c, func(tx *simtest.Tx) { tx.Set(inbox+order.Value, order.Value) })
			}
			in.Commit()
			for _, order := range batch {
				paid.Add(order.Value)
				remove(order.Value)
			}
		}
	})
	paid.AtLeastOnce(orders(c))
}

// commitOnRevoke buffers orders, and every five seconds writes them and commits. Its rebalance callback commits before it writes.
func commitOnRevoke(c *simtest.Cluster, fixed bool) {
	written := c.Effects("written")
	c.Service("billing", 2, func(p *simtest.Process) error {
		var buffer []simtest.Record
		flush := func() {
			for _, order := range buffer {
				written.Add(order.Value)
			}
			buffer = nil
		}
		var in *simtest.GroupConsumer
		in = join(p, func(cfg *simtest.GroupConfig) {
			cfg.OnRevoked = func(_ []simtest.TopicPartition, then func()) {
				if fixed {
					flush()
				}
				in.Commit()
				flush()
				then()
			}
		})
		for {
			for due := c.Now() + 5*time.Second; c.Now() < due; {
				batch := in.Poll(time.Second) // may flush the buffer
				buffer = append(buffer, batch...)
			}
			flush()
			in.Commit()
		}
	})
	written.AtLeastOnce(orders(c))
}

// retriesInMemory retries failed database writes five seconds later, but commits their offsets meanwhile. A restart forgets them.
func retriesInMemory(c *simtest.Cluster, fixed bool) {
	written := c.Effects("written")
	c.Service("billing", 2, func(p *simtest.Process) error {
		var failed []simtest.Record
		var due time.Duration
		for in := join(p); ; {
			batch := in.Poll(time.Second)
			if c.Now() >= due {
				batch, failed = append(failed, batch...), nil
			}
			for _, order := range batch {
				if transact(c, func(tx *simtest.Tx) { tx.Add(written, order.Value) }) != nil {
					failed, due = append(failed, order), c.Now()+5*time.Second
				}
			}
			if !fixed || len(failed) == 0 {
				in.Commit()
			}
		}
	})
	written.AtLeastOnce(orders(c))
}

// staleCache numbers the invoices of each partition. The database holds the partition's owner, offset and latest number. The
// service caches the number, and doesn't reload it when a partition that it gave up comes back.
func staleCache(c *simtest.Cluster, fixed bool) {
	invoiced := c.Effects("invoiced")
	c.Service("billing", 2, func(p *simtest.Process) error {
		latest := map[string]int64{}
		var in *simtest.GroupConsumer
		in = join(p, func(cfg *simtest.GroupConfig) {
			cfg.OnLost = func(_ []simtest.TopicPartition, then func()) { clear(latest); then() }
			cfg.OnAssigned = func(parts []simtest.TopicPartition) {
				store(c, func(tx *simtest.Tx) {
					for _, part := range parts {
						name := part.String()
						tx.Set("owner/"+name, p.Name())
						c.Must(in.Seek(part, number(tx, "offset/"+name)))
						if _, cached := latest[name]; fixed || !cached {
							latest[name] = number(tx, "latest/"+name)
						}
					}
				})
			}
		})
		for {
			for _, order := range in.Poll(time.Second) {
				name, owner := order.TopicPartition().String(), ""
				latest[name]++
				store(c, func(tx *simtest.Tx) {
					if owner, _ = tx.Get("owner/" + name); owner == p.Name() && order.Offset >= number(tx, "offset/"+name) {
						c.Check(latest[name] > number(tx, "latest/"+name), "an invoice number was used twice")
						tx.Set("latest/"+name, fmt.Sprint(latest[name]))
						tx.Set("offset/"+name, fmt.Sprint(order.Offset+1))
						tx.Add(invoiced, order.Value)
					}
				})
				if owner != p.Name() {
					return fmt.Errorf("%s has taken over %s", owner, name)
				}
			}
		}
	})
	invoiced.Once(orders(c))
}
