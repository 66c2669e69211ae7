package simtest_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"trial/client"
	"trial/sim/simtest"
)

func TestADeferredCloseCommitsUnprocessedRecords(t *testing.T) {
	for closes, failure := range map[bool]string{true: "AtLeastOnce", false: ""} {
		t.Run(fmt.Sprint(closes), func(t *testing.T) {
			simtest.Run(t, simtest.Config{Topics: orders, Seeds: 1, WantFailure: failure}, func(c *simtest.Cluster) {
				work, failed := c.Effects("work"), false
				c.Service("app", 1, func(p *simtest.Process) error {
					in := p.GroupConsumer("g", "orders", simtest.Earliest)
					if closes {
						defer in.Close()
					}
					for {
						for _, r := range in.Poll(time.Second) {
							if r.Offset == 3 && !failed {
								failed = true
								return errors.New("the database is down")
							}
							work.Add(r.Value)
						}
					}
				})
				c.Await(sendOrders(c, 20).Settled())
				work.AtLeastOnce(c.Acked("orders"))
			})
		})
	}
}

// The service is correct, whichever of its commits follows a seek, and wherever a fault hits its Close.
func TestAServiceThatSeeksAndClosesLosesNothing(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: orders, Seeds: 1, Faults: simtest.Everywhere}, func(c *simtest.Cluster) {
		work := c.Effects("work")
		protocol, auto := client.Protocol(c.Rand().IntN(2)), c.Rand().IntN(2) == 0
		assignor := []client.Assignor{client.Range, client.CooperativeSticky}[c.Rand().IntN(2)]
		consume := func(p *simtest.Process) {
			var in *simtest.GroupConsumer
			in = p.GroupConsumer("g", "orders", simtest.Earliest, func(cfg *simtest.GroupConfig) {
				cfg.Protocol, cfg.AutoCommit, cfg.Assignor = protocol, auto, assignor
				cfg.OnRevoked = func(_ []client.TopicPartition, then func()) {
					in.Commit()
					then()
				}
			})
			defer in.Close()
			defer in.Commit()
			for batches := 0; batches < 5; p.Sleep(300 * time.Millisecond) {
				batch := in.Poll(50 * time.Millisecond)
				batches += min(len(batch), 1)
				if len(batch) > 0 && c.Rand().IntN(3) == 0 {
					in.SeekToCommitted()
					continue
				}
				for _, r := range batch {
					work.Add(r.Value)
				}
				in.Commit()
			}
		}
		c.Service("app", 2, func(p *simtest.Process) error {
			for {
				consume(p)
			}
		})
		c.Await(sendOrders(c, 600).Settled())
		c.Calm()
		work.AtLeastOnce(c.Acked("orders"))
	})
}

func TestAProcessorThatRepeatsCommitsAndClosesWritesOnce(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{orders[0], {Name: "bills"}}, Seeds: 1, Faults: simtest.Everywhere}, func(c *simtest.Cluster) {
		process := func(p *simtest.Process) {
			in := p.GroupConsumer("g", "orders", simtest.Earliest, simtest.ManualCommit)
			defer in.Close()
			out := p.TransactionalProducer(p.Name(), func(cfg *client.ProducerConfig) { cfg.MaxBlock /= 30 })
			defer out.Close()
			for {
				batch := in.Poll(time.Second)
				if len(batch) == 0 {
					continue
				}
				out.Begin()
				for _, r := range batch {
					out.Send("bills", r.Key, r.Value)
				}
				out.SendOffsets(in)
				commit := out.Commit()
				for commit.Unknown() {
					commit = out.Commit()
				}
				if !commit.OK() {
					return
				}
			}
		}
		c.Service("app", 2, func(p *simtest.Process) error {
			for {
				process(p)
			}
		})
		c.Await(sendOrders(c, 300).Settled())
		c.Calm()
		c.Topic("bills", simtest.Value).Once(c.Acked("orders"))
	})
}

// seeking has the methods that both kinds of consumers share.
type seeking interface {
	Poll(time.Duration) []simtest.Record
	AssignedPartitions() []simtest.TopicPartition
	Position(simtest.TopicPartition) (int64, error)
	Seek(simtest.TopicPartition, int64) error
	SeekToBeginning(...simtest.TopicPartition) error
	SeekToEnd(...simtest.TopicPartition) error
	Pause(...simtest.TopicPartition) error
	Resume(...simtest.TopicPartition) error
}

// The brokers' rules must not blame them for where an application seeks, or for the offsets that it then commits.
func TestSeeksAndPausesViolateNoRule(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: orders, Seeds: 1, Faults: simtest.Everywhere}, func(c *simtest.Cluster) {
		random := c.Rand()
		protocol, reset := client.Protocol(random.IntN(2)), client.Reset(random.IntN(3))
		assignor := []client.Assignor{client.Range, client.CooperativeSticky}[random.IntN(2)]
		wander := func(k seeking, parts []simtest.TopicPartition) {
			for _, part := range parts {
				[]func(){
					func() { c.Must(k.Seek(part, random.Int64N(80))) }, func() { c.Must(k.SeekToBeginning(part)) }, func() { c.Must(k.SeekToEnd(part)) },
					func() { c.Must(k.Pause(part)) }, func() { c.Must(k.Resume(part)) }, func() { _, _ = k.Position(part) }, func() {},
				}[random.IntN(7)]()
			}
		}
		c.Service("app", 2, func(p *simtest.Process) error {
			resets := func(cfg *simtest.GroupConfig) { cfg.Consumer.AutoOffsetReset = reset }
			var in *simtest.GroupConsumer
			in = p.GroupConsumer("g", "orders", resets, func(cfg *simtest.GroupConfig) {
				cfg.Protocol, cfg.Assignor, cfg.AutoCommit = protocol, assignor, random.IntN(2) == 0
				cfg.OnAssigned = func(parts []simtest.TopicPartition) { wander(in, parts) }
			})
			alone := p.Consumer(resets)
			alone.Assign(alone.PartitionsFor("orders")...)
			for ; c.Now() < 40*time.Second; p.Sleep(300 * time.Millisecond) {
				for _, k := range []seeking{in, alone} {
					k.Poll(200 * time.Millisecond)
					wander(k, k.AssignedPartitions())
				}
				in.Commit()
			}
			return nil
		})
		c.RunFor(5 * time.Second)
		c.Await(sendOrders(c, 100).Settled())
		c.RunFor(40 * time.Second)
	})
}
