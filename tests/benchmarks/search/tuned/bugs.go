// Package tuned (internal) has the bugs of the search benchmark on which the search may be tuned.
package tuned

import (
	"fmt"
	"time"

	"trial/client"
	"trial/sim/simtest"
	"trial/tests/benchmarks/search/bug"
	"trial/tests/internal/sketches"
)

// Bugs lists the bugs that need one fault, and then those that need several.
var Bugs = []bug.Bug{
	sketch("commit-before-work", "5s kill service 1 after commit for 1s"),
	sketch("offsets-outside", "5s kill service 1 after commit for 1s"),
	sketch("no-rewind", "8s hold produce from service 1 for 70s"),
	{Name: "unfenced-zombie", Source: "KIP-447", Test: service(unfencedZombie),
		Witness: "5s pause service 1 after fetch for 53s"},
	{Name: "check-then-post", Source: "docs/guide/seeds.md", Test: service(checkThenPost),
		Witness: "5s pause service 1 before call 2 for 53s"},
	{Name: "stale-read", Source: "examples/services/register", Test: service(staleRead),
		Witness: "5s cut leader of orders-0 | rest for 55s"},
	{Name: "min-isr-1", Source: "README.md", Ordered: true, Test: setting("min.insync.replicas", "1", "2"),
		Witness: "5s stop follower of orders-0 for 9s; 7s stop follower of orders-0 for 9s; 10s power leader of orders-0 for 1s"},
	{Name: "no-elr", Source: "KIP-966", Ordered: true, Test: setting("eligible.leader.replicas.version", "0", "1"),
		Witness: "5s stop follower of orders-0 for 9s; 7s stop follower of orders-0 for 9s; 10s power leader of orders-0 for 1s"},
	{Name: "crash-in-recovery", Source: "the inbox pattern", Ordered: true, Test: service(crashInRecovery),
		Witness: "8s kill service 1 after commit for 1s; 8.5s kill service 1 after call 2 for 1s"},
	{Name: "commit-on-revoke", Source: "ConsumerRebalanceListener", Ordered: true, Test: service(commitOnRevoke),
		Witness: "16s stop service 2 for 20s; 17s kill service 1 after commit for 1s"},
	{Name: "retries-in-memory", Source: "docs/guide/go-tests.md", Ordered: true, Test: service(retriesInMemory),
		Witness: "5s cut service 1 | rest for 1s; 9s kill service 1 for 1s"},
	{Name: "stale-cache", Source: "examples/cluster/offsets_test.go", Ordered: true, Test: service(staleCache),
		Witness: "5s stop service 2 for 5s; 20s stop service 2 for 5s"},
}

type test = func(fixed bool) (simtest.Config, func(*simtest.Cluster))

// sketch returns one of sketches.Mistakes.
func sketch(name, witness string) bug.Bug {
	for _, m := range sketches.Mistakes {
		if m.Name == name {
			return bug.Bug{Name: name, Source: "tests/internal/sketches", Witness: witness, Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
				return sketches.Config, func(c *simtest.Cluster) { m.Test(sketches.Variant{Wrong: !fixed, Protocol: client.ClassicProtocol}, c) }
			}}
		}
	}
	panic("no sketch is named " + name)
}

// service tests a service on a cluster with safe settings.
func service(run func(c *simtest.Cluster, fixed bool)) test {
	return func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		cfg := sketches.Config
		cfg.Set = map[string]string{"min.insync.replicas": "2"}
		return cfg, func(c *simtest.Cluster) { run(c, fixed) }
	}
}

// setting is the README's test, with an unsafe or a safe value for one setting.
func setting(name, unsafe, safe string) test {
	return func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		set := map[string]string{"min.insync.replicas": "2"}
		if set[name] = unsafe; fixed {
			set[name] = safe
		}
		cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Set: set, Faults: simtest.Everywhere, Lossless: true}
		return cfg, func(c *simtest.Cluster) {
			shop, billed := c.Producer("shop", simtest.Acks("all")), c.Effects("billed")
			c.Service("billing", 2, func(p *simtest.Process) error {
				in := p.GroupConsumer("billing", "orders", simtest.Earliest)
				for {
					for _, order := range in.Poll(time.Second) {
						billed.Add(order.Value)
					}
				}
			})
			billed.AtLeastOnce(send(c, shop, time.Second/10, 200))
		}
	}
}

// send sends n numbered orders, ends the faults, and returns the acknowledged orders.
func send(c *simtest.Cluster, shop *simtest.Producer, every time.Duration, n int) simtest.Records {
	shop.SendEvery(every, n, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
	c.Await(shop.Settled())
	c.Calm()
	return c.Acked("orders")
}
