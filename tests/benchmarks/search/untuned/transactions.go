package untuned

import (
	"cmp"
	"time"

	"trial/sim/simtest"
	"trial/tests/benchmarks/search/bug"
)

// A consumer of a transactional topic keeps isolation.level=read_uncommitted. It processes an aborted record and then
// its replacement, which has another offset. The fix reads only committed records.
var readUncommitted = bug.Bug{
	Name:    "read-uncommitted",
	Source:  "https://github.com/IBMStreams/streamsx.kafka/issues/192",
	Witness: "10s kill service 1 before commit for 1s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(2, "bills"), func(c *simtest.Cluster) {
			charges := c.Effects("charges")
			c.Service("billing", 1, func(p *simtest.Process) error {
				in, out := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit), p.TransactionalProducer(p.Name())
				for {
					batch := in.Poll(time.Second)
					if len(batch) == 0 {
						continue
					}
					out.Begin()
					for _, r := range batch {
						out.Send("bills", r.Key, r.Value)
					}
					if err := commitTransaction(out, in); err != nil {
						return err
					}
				}
			})
			c.Service("payments", 1, func(p *simtest.Process) error {
				in := p.GroupConsumer("payments", "bills", simtest.Earliest, func(cfg *simtest.GroupConfig) {
					cfg.Consumer.ReadCommitted = fixed
				})
				for {
					for _, r := range in.Poll(time.Second) {
						transactWithRetries(c, p, func(tx *simtest.Tx) { insertOnce(tx, coordinates(r), charges, r.Value) })
					}
				}
			})
			charges.Once(sendOrders(c))
		}
	},
}

// A deduplicating processor writes to its local store before each transaction commits, so it must rebuild the store
// after a crash. A marker from a graceful shutdown lets it skip that, but it never removes the marker. After a later
// crash it trusts entries of an aborted transaction, and drops their orders. The fix removes the marker on startup.
var cleanMarkerKept = bug.Bug{
	Name:    "clean-marker-kept",
	Source:  "https://github.com/apache/kafka/pull/22548",
	Ordered: true,
	Witness: "6s stop service 1 for 1s; 15s kill service 1 before commit for 1s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(2, "unique"), func(c *simtest.Cluster) {
			store, clean := map[string]bool{}, false // on the instance's disk
			c.Service("filter", 1, func(p *simtest.Process) error {
				out := p.TransactionalProducer(p.Name())
				if !clean {
					clear(store)
					if err := restore(p, "unique", store); err != nil {
						return err
					}
				}
				if fixed {
					clean = false
				}
				uncommitted := false
				defer func() { clean = !uncommitted }()
				in := p.GroupConsumer("filter", "orders", simtest.Earliest, simtest.ManualCommit)
				for {
					batch := in.Poll(time.Second)
					if len(batch) == 0 {
						continue
					}
					out.Begin()
					uncommitted = true
					for _, r := range batch {
						if !store[r.Value] {
							store[r.Value] = true
							out.Send("unique", r.Key, r.Value)
						}
					}
					if err := commitTransaction(out, in); err != nil {
						return err
					}
					uncommitted = false
				}
			})
			c.Topic("unique", simtest.Value).Once(sendOrders(c))
		}
	},
}

// restore adds the committed values of a topic with one partition to a store. It reads up to the high watermark, so it
// waits for the outcome of a transaction that is still open.
func restore(p *simtest.Process, topic string, store map[string]bool) error {
	part := simtest.TopicPartition{Topic: topic}
	ends, log := p.Consumer(), p.Consumer(simtest.Earliest, simtest.ReadCommitted)
	defer ends.Close()
	defer log.Close()
	log.Assign(part)
	end, endErr := ends.EndOffsets(part)
	for {
		position, err := log.Position(part)
		if err = cmp.Or(endErr, err); err != nil || position >= end[part] {
			return err
		}
		for _, r := range log.Poll(time.Second) {
			store[r.Value] = true
		}
	}
}
