package simtest

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"trial/client"
	"trial/sim/simtest/internal/testrun"
	"trial/sim/testkit/sweep"
)

type partitionsByMember = map[string][]client.TopicPartition

// assignEvenly leaves each member its fair share of what it has, and gives the rest to those with the fewest.
func assignEvenly(members []client.Subscriber, partitions []client.TopicPartition) partitionsByMember {
	given, share := partitionsByMember{}, len(partitions)/len(members)
	for _, m := range members {
		given[m.ID] = m.Owned[:min(share, len(m.Owned))]
		partitions = slices.DeleteFunc(partitions, func(p client.TopicPartition) bool { return slices.Contains(given[m.ID], p) })
	}
	for _, p := range partitions {
		m := slices.MinFunc(members, func(a, b client.Subscriber) int { return len(given[a.ID]) - len(given[b.ID]) })
		given[m.ID] = append(given[m.ID], p)
	}
	return given
}

func failsLike(t *testing.T, cfg Config, pattern string, fn func(*Cluster)) {
	t.Helper()
	_, _, o := try(t, cfg, func(c *Cluster) error { fn(c); return nil })
	if len(o.Fails) != 1 || !regexp.MustCompile(pattern).MatchString(o.Fails[0].Text) || time.Duration(o.Fails[0].At) > 30*time.Second {
		t.Errorf("the failures are %v, want soon %s", o.Fails, pattern)
	}
}

func TestAWrongAssignorIsBlamed(t *testing.T) {
	type parts = []client.TopicPartition
	for want, assign := range map[string]func(a, b string, p parts) partitionsByMember{
		`G3 .*its assignor for group g left out orders-1,`:   func(a, _ string, p parts) partitionsByMember { return partitionsByMember{a: p[:2]} },
		`G2 .*assignor .* gave orders-1 to both a-.* and b-`: func(a, b string, p parts) partitionsByMember { return partitionsByMember{a: p, b: p[2:]} },
		`G1 .*assignor .* gave bills-0 to a-\S+ twice`:       func(a, _ string, p parts) partitionsByMember { return partitionsByMember{a: append(p, p[0])} },
		`G1 .*gave bills-0 to b-.* has not subscribed`:       func(_, b string, p parts) partitionsByMember { return partitionsByMember{b: p} },
		`G1 .*"a", which is not the ID of a member`:          func(_, _ string, p parts) partitionsByMember { return partitionsByMember{"a": p} },
		`its assignor panicked at assignor_test.go:\d+: `:    func(a, _ string, p parts) partitionsByMember { return partitionsByMember{a: {p[9]}} },
		`G1 .*gave orders-2 to .* does not exist`: func(a, _ string, p parts) partitionsByMember {
			p[2].Partition++
			return partitionsByMember{a: p}
		},
	} {
		own := Assignor(func(m []client.Subscriber, p parts) partitionsByMember {
			if len(m) == 1 {
				return assignEvenly(m, p)
			}
			return assign(m[0].ID, m[1].ID, p)
		})
		failsLike(t, Config{Topics: []Topic{orders[0], {Name: "bills"}}}, want, func(c *Cluster) {
			c.GroupConsumer("a", "g", "orders", own, func(cfg *GroupConfig) { cfg.Topics = append(cfg.Topics, "bills") })
			c.GroupConsumer("b", "g", "orders", own)
			c.RunFor(time.Minute)
		})
	}
}

func TestTheStoryBlamesTheAssignorOfAService(t *testing.T) {
	twice := Assignor(func(m []client.Subscriber, p []client.TopicPartition) partitionsByMember {
		return assignEvenly(m, append(p, p...))
	})
	r, a, _ := try(t, Config{Topics: orders}, func(c *Cluster) error {
		c.Service("billing", 2, func(p *Process) error {
			in := p.GroupConsumer("g", "orders", twice)
			for {
				in.Poll(time.Second)
			}
		})
		c.RunFor(time.Minute)
		return nil
	})
	if o := r.Traced(t, a, testrun.Artifacts{Story: true}); !regexp.MustCompile(`fix: .*assignor`).MatchString(o.Story) {
		t.Errorf("%v\n%s", o.Fails, o.Story)
	}
}

func TestACorrectAssignorPassesUnderFaults(t *testing.T) {
	cfg := Config{Topics: []Topic{{Name: "orders", Partitions: 6}}, Faults: Budget, Seeds: sweep.Runs(t, 1)}
	Run(t, cfg, func(c *Cluster) {
		cooperative := c.Rand().IntN(2) == 0
		var last *GroupConsumer
		for _, name := range []string{"a", "b", "c"} {
			last = c.GroupConsumer(name, "g", "orders", Earliest, shortSession, Assignor(assignEvenly), func(cfg *GroupConfig) {
				cfg.Cooperative = cooperative
				if c.Rand().IntN(3) == 0 {
					cfg.InstanceID = name
				}
			})
		}
		shop := sendOrders(c, 50)
		for range 6 {
			c.RunFor(time.Duration(c.Rand().IntN(8000)) * time.Millisecond)
			c.Fault(fmt.Sprintf("%s %c for %ds", []string{"kill", "pause", "stop"}[c.Rand().IntN(3)], 'a'+c.Rand().IntN(3), 1+c.Rand().IntN(10)))
		}
		c.Calm()
		c.Await(shop.Settled(), last.GroupStable(), last.HasAllOf(shop))
	})
}

// A cooperative member revokes only what moves. A commit in OnRevoked ends before the next owner starts.
func TestRevocationsWithAnOwnAssignor(t *testing.T) {
	for cooperative, want := range map[bool]int{false: 2, true: 1} {
		passes(t, Config{Topics: orders}, func(c *Cluster) {
			own := func(cfg *GroupConfig) { cfg.Assign, cfg.Cooperative = assignEvenly, cooperative }
			var first *GroupConsumer
			revoked := 0
			first = c.GroupConsumer("z", "g", "orders", Earliest, ManualCommit, own, func(cfg *GroupConfig) {
				cfg.OnRevoked = func(parts []client.TopicPartition, then func()) {
					revoked += len(parts)
					first.Commit()
					then()
				}
			})
			sendOrders(c, 10)
			c.Await(first.Delivered(10))
			second := c.GroupConsumer("a", "g", "orders", Earliest, own)
			c.RunFor(30 * time.Second)
			c.Check(slices.Equal(second.Assignment(), []string{"orders-1"}), "the new member has %v", second.Assignment())
			c.Check(revoked == want && len(second.Records()) == 0, "%d partitions were revoked, and %d records read again", revoked, len(second.Records()))
		})
	}
}

func partitionBy(f func(value []byte) int32) func(*client.ProducerConfig) {
	return func(cfg *client.ProducerConfig) {
		cfg.Partitioner = client.PartitionerFunc(func(_ string, _, value []byte, _ int32) int32 { return f(value) })
	}
}

func TestAWrongPartitionerIsBlamed(t *testing.T) {
	for want, f := range map[string]func([]byte) int32{
		`shop: its Partitioner returned 2 for the key "k", but topic orders has the partitions 0 to 1`: func([]byte) int32 { return 2 },
		`shop: its Partitioner returned -1`:                                            func([]byte) int32 { return -1 },
		`shop: its Partitioner panicked at assignor_test.go:\d+: .*index out of range`: func(v []byte) int32 { return int32(v[1]) },
	} {
		failsLike(t, Config{Topics: orders}, want, func(c *Cluster) {
			shop := c.Producer("shop", partitionBy(f))
			shop.Send("orders", "k", "v")
			c.Await(shop.Settled())
		})
	}
}

func TestOwnPartitionerAndAssignorInLive(t *testing.T) {
	Live(t, Config{Topics: orders, Seeds: 1}, func(c *LiveCluster) {
		byValue := partitionBy(func(v []byte) int32 { return int32(v[0] - '0') })
		shop, bank := c.Producer("shop", byValue), c.TransactionalProducer("bank", "t", byValue)
		g := c.GroupConsumer("a", "g", "orders", Earliest, Assignor(assignEvenly), func(cfg *GroupConfig) {
			cfg.Consumer.OnRecord = func(r *client.Record) {
				c.Check(string(r.Value) == fmt.Sprint(r.Partition), "%q is in partition %d", r.Value, r.Partition)
			}
		})
		bank.Begin()
		for _, value := range []string{"0", "1"} {
			shop.Send("orders", "k", value)
			bank.Send("orders", "k", value)
		}
		c.Await(bank.Commit().Settled(), g.Delivered(4))
	})
}
