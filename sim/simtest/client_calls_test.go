package simtest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
)

func TestADeferredCloseCommitsUnprocessedRecords(t *testing.T) {
	for closes, failure := range map[bool]string{true: "AtLeastOnce", false: ""} {
		t.Run(fmt.Sprint(closes), func(t *testing.T) {
			Run(t, Config{Topics: orders, Seeds: 1, WantFailure: failure}, func(c *Cluster) {
				work, failed := c.Effects("work"), false
				c.Service("app", 1, func(p *Process) error {
					in := p.GroupConsumer("g", "orders", Earliest)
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
	Run(t, Config{Topics: orders, Seeds: 3, Faults: Everywhere}, func(c *Cluster) {
		work := c.Effects("work")
		protocol, auto := client.Protocol(c.Rand().IntN(2)), c.Rand().IntN(2) == 0
		assignor := []client.Assignor{client.Range, client.CooperativeSticky}[c.Rand().IntN(2)]
		consume := func(p *Process) {
			var in *GroupConsumer
			in = p.GroupConsumer("g", "orders", Earliest, func(cfg *GroupConfig) {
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
		c.Service("app", 2, func(p *Process) error {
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
	Run(t, Config{Topics: []Topic{orders[0], {Name: "bills"}}, Seeds: 3, Faults: Everywhere}, func(c *Cluster) {
		process := func(p *Process) {
			in := p.GroupConsumer("g", "orders", Earliest, ManualCommit)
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
		c.Service("app", 2, func(p *Process) error {
			for {
				process(p)
			}
		})
		c.Await(sendOrders(c, 300).Settled())
		c.Calm()
		c.Topic("bills", Value).Once(c.Acked("orders"))
	})
}

func TestCloseOfAProducerFinishesItsSends(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		closed := 0
		use := func(out *Producer) {
			before := out.Send("orders", "", "before")
			out.Close()
			out.Close()
			after := out.Send("orders", "", "after")
			c.Check(before.Acked() && after.Refused(), "before Close: %v; after it: %v", before.Err(), after.Err())
			closed++
		}
		use(c.Producer("shop"))
		c.Service("app", 1, func(p *Process) error {
			use(p.Producer())
			use(p.Producer())
			return nil
		})
		c.Await(That("three closed producers", func() bool { return closed == 3 }))
	})
}

func TestACommitOfTheTestFunctionWaitsForItsSeek(t *testing.T) {
	passes(t, Config{Topics: orders}, func(c *Cluster) {
		shop := sendOrders(c, 10)
		in := c.GroupConsumer("a", "g", "orders", Earliest, ManualPoll, ManualCommit)
		c.Await(shop.Settled(), in.GroupStable())
		records := in.Poll(time.Minute)
		in.SeekToCommitted()
		commit := in.Commit()
		c.Await(commit.Settled())
		c.Check(len(records) > 0 && commit.OK(), "%d records, %v", len(records), commit.Err())
		in.Close()
		c.Await(c.GroupConsumer("b", "g", "orders", Earliest).HasAllOf(shop))
	})
}

func TestAServiceMayAwaitItsGroupBeforeItPolls(t *testing.T) {
	passes(t, Config{Topics: orders, Idle: true}, func(c *Cluster) {
		stable := false
		c.Service("app", 1, func(p *Process) error {
			c.Await(p.GroupConsumer("g", "orders").GroupStable())
			stable = true
			return nil
		})
		c.Await(That("a stable group", func() bool { return stable }))
	})
}

func TestPollNamesAMissingACL(t *testing.T) {
	for acl, want := range map[string]error{
		"allow app-1 read group g":      kerr.TopicAuthorizationFailed,
		"allow app-1 read topic orders": kerr.GroupAuthorizationFailed,
	} {
		passes(t, Config{Topics: orders, Idle: true, Users: []User{{Name: "app-1", Password: "secret"}}, ACLs: []string{acl}}, func(c *Cluster) {
			denials := 0
			c.Service("app", 1, func(p *Process) error {
				for in := p.GroupConsumer("g", "orders"); denials < 3; denials++ {
					in.Poll(time.Minute)
					c.Check(errors.Is(in.Err(), want), "with only %q, Poll has the error %v", acl, in.Err())
				}
				return nil
			})
			c.AwaitWithin(30*time.Second, That("three denied polls", func() bool { return denials == 3 }))
		})
	}
}

func TestSendOffsetsReportsTheFailedSend(t *testing.T) {
	_, _, o := try(t, Config{Topics: []Topic{{Name: "orders"}, {Name: "bills"}}, Brokers: 1}, func(c *Cluster) error {
		err := errors.New("the service has not sent its offsets")
		c.Service("app", 1, func(p *Process) error {
			in, out := p.GroupConsumer("g", "orders", Earliest, ManualCommit), p.TransactionalProducer("t")
			for len(in.Poll(time.Second)) == 0 {
			}
			c.Fault("deny write to app-1 for 5s")
			p.Sleep(time.Second)
			out.Begin()
			out.Send("bills", "", "v")
			out.Flush()
			err = out.SendOffsets(in).Err()
			return nil
		})
		send(c)
		c.RunFor(time.Minute)
		c.Check(errors.Is(err, client.ErrMustAbort) && errors.Is(err, kerr.TopicAuthorizationFailed), "SendOffsets: %v", err)
		return nil
	})
	says(t, o, "")
}
