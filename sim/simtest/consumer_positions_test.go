package simtest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/clock"
	"trial/sim/linux/exits"
)

// A group without commits is stuck, unless its offsets may be elsewhere.
func TestOnlyAGroupThatNeedsCommitsIsBehind(t *testing.T) {
	for name, stuck := range map[string]bool{"seeks when assigned": false, "skips stored offsets": false, "seeks to retry": true, "pauses": true} {
		_, _, o := try(t, Config{Topics: []Topic{{Name: "orders"}}}, func(c *Cluster) error {
			rows := c.Effects("rows")
			c.Service("app", 1, func(p *Process) error {
				retried := false
				in := p.GroupConsumer("g", "orders", Earliest, ManualCommit, func(cfg *GroupConfig) {
					if name == "seeks when assigned" {
						cfg.OnAssigned = func([]TopicPartition) {} // the first owner finds no offset
					}
				})
				for {
					for _, r := range in.Poll(time.Second) {
						if name == "seeks to retry" && r.Offset == 3 && !retried {
							retried = true
							c.Must(in.Seek(r.TopicPartition(), r.Offset))
							break
						}
						c.Must(c.Transaction(context.Background(), 0, func(tx *Tx) error {
							if tx.Add(rows, r.Value); name == "skips stored offsets" {
								tx.Set("orders", strconv.FormatInt(r.Offset+1, 10))
							}
							return nil
						}))
						if name == "pauses" {
							c.Must(errors.Join(in.Pause(r.TopicPartition()), in.Resume(r.TopicPartition())))
						}
					}
				}
			})
			c.Await(sendOrders(c, 10).Settled())
			c.RunFor(20 * time.Second)
			rows.Once(c.Acked("orders"))
			return nil
		})
		warned := slices.ContainsFunc(o.Warnings, func(w exits.Warning) bool { return w.Kind == exits.StuckCommit })
		if o.Key() != "" || warned != stuck {
			t.Errorf("%s: failures %v, warnings %+v", name, o.Fails, o.Warnings)
		}
	}
}

// As with Java's consumer, the records of the polls during a rebalance are repeated, unless OnRevoked commits them.
func TestACooperativeMemberCannotCommitDuringARebalance(t *testing.T) {
	for _, commits := range []string{"after each poll", "automatically", "also when revoked"} {
		passes(t, Config{Topics: orders}, func(c *Cluster) {
			processed, refused := 0, 0
			member := func(p *Process) error {
				var in *GroupConsumer
				in = p.GroupConsumer("g", "orders", Earliest, func(cfg *GroupConfig) {
					cfg.Assignor, cfg.AutoCommit = client.CooperativeSticky, commits == "automatically"
					if commits == "also when revoked" {
						cfg.OnRevoked = func(_ []TopicPartition, then func()) {
							c.Must(in.Commit().Err())
							then()
						}
					}
				})
				for {
					processed += len(in.Poll(time.Second))
					if p.Sleep(50 * time.Millisecond); commits != "automatically" && errors.Is(in.Commit().Err(), kerr.RebalanceInProgress) {
						refused++
					}
				}
			}
			c.Service("first", 1, member)
			c.RunFor(5 * time.Second)
			shop := sendOrders(c, 400)
			c.RunFor(time.Second)
			c.Service("second", 1, member)
			c.Await(shop.Settled())
			c.RunFor(10 * time.Second)
			c.Check(processed >= 400 && (processed == 400) == (commits == "also when revoked") && (refused == 0) == (commits == "automatically"),
				"commits %s: %d records were processed, and %d commits refused", commits, processed, refused)
		})
	}
}

// A service's callbacks may block, also when a shutdown closes its consumer, and their time counts towards max.poll.interval.ms.
func TestAServiceRunsItsRebalanceCallbacks(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		var calls []string
		c.Service("app", 1, func(p *Process) error {
			work := func(call string, d time.Duration) {
				p.Sleep(d)
				calls = append(calls, call)
			}
			in := p.GroupConsumer("g", "orders", func(cfg *GroupConfig) {
				cfg.MaxPollInterval = 10 * clock.Second
				cfg.OnAssigned = func([]TopicPartition) { work("assigned", time.Duration(max(15-len(calls)*15, 1))*time.Second) }
				cfg.OnRevoked = func(_ []TopicPartition, then func()) { work("revoked", time.Second); then() }
				cfg.OnLost = func(_ []TopicPartition, then func()) { work("lost", time.Second); then() }
			})
			for {
				in.Poll(time.Second)
			}
		})
		c.RunFor(40 * time.Second)
		c.Fault("stop app-1 for 600s")
		c.RunFor(5 * time.Second)
		c.Check(slices.Equal(calls, []string{"assigned", "lost", "assigned", "revoked"}), "the calls are %v", calls)
	})
}

func TestHeadersReachConsumersAndChecks(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		headers := func(id int) []RecordHeader { return []RecordHeader{{"id", "old"}, {"", ""}, {"id", fmt.Sprint(id)}} }
		shop, audit := c.TransactionalProducer("shop", "shop"), c.Consumer("audit", "orders")
		shop.Begin()
		shop.SendRecord(ProducerRecord{Topic: "orders", Partition: new(1), Key: "k", Value: "v", Headers: headers(0)})
		last := shop.SendRecord(ProducerRecord{Topic: "orders", Partition: new(1), Key: "k", Tombstone: true, Headers: headers(1)})
		shop.Flush()
		c.Check(last.Acked(), "Flush has returned before the result")
		c.Await(shop.Commit().Settled(), audit.Delivered(2))
		for _, records := range [][]Record{audit.Records(), c.Acked("orders")} {
			for i, r := range records {
				c.Check(r.Partition == 1 && slices.Equal(r.Headers(), headers(i)) && r.Header("id") == fmt.Sprint(i), "%v has the headers %q", r, r.Headers())
			}
		}
		c.Topic("orders", Header("id")).Once(c.Acked("orders").By(Header("id")))
	})
}

func TestAScanIsSerializable(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		var seen []string
		c.Service("app", 2, func(p *Process) error {
			return c.Transaction(context.Background(), 0, func(tx *Tx) error {
				tx.Set("a/own", "1")
				tx.Set("b", "2")
				seen = nil
				for key := range tx.Scan("a/") {
					seen = append(seen, key)
				}
				keys := len(seen)
				p.Sleep(time.Second)
				tx.Delete("a/own")
				tx.Set(fmt.Sprint("a/", keys), "")
				return nil
			})
		})
		c.RunFor(5 * time.Second)
		c.Check(slices.Equal(seen, []string{"a/1", "a/own"}), "the later transaction saw %v", seen)
	})
}

func TestMisusedStandaloneConsumers(t *testing.T) {
	for want, use := range map[string]func(*Process){
		"call Assign first":              func(p *Process) { p.Consumer().Poll(time.Second) },
		"there is no partition orders-2": func(p *Process) { p.Consumer().Assign(TopicPartition{Topic: "orders", Partition: 2}) },
		"without a group has no":         func(p *Process) { p.Consumer(StaticMember("a")) },
	} {
		failsLike(t, Config{Topics: orders}, want, func(c *Cluster) {
			c.Service("app", 1, func(p *Process) error { use(p); return nil })
			c.RunFor(time.Second)
		})
	}
}
