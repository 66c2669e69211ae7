package untuned

import (
	"slices"
	"time"

	"trial/client"
	"trial/sim/simtest"
	"trial/tests/benchmarks/search/bug"
)

// A processor remembers its position in each partition, and resumes there after a rebalance. It keeps the positions of
// partitions that moved to another member, so it rewinds one that comes back and repeats that member's work. The fix
// forgets the positions of revoked partitions.
var positionKeptAfterRevoke = bug.Bug{
	Name:    "position-kept-after-revoke",
	Source:  "https://github.com/getsentry/sentry/pull/10897",
	Ordered: true,
	Witness: "6s stop service 2 for 5s; 20s stop service 2 for 5s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(4, "bills"), func(c *simtest.Cluster) {
			c.Service("billing", 2, func(p *simtest.Process) error {
				positions := map[simtest.TopicPartition]int64{}
				var in *simtest.GroupConsumer
				in = p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit, func(cfg *simtest.GroupConfig) {
					cfg.OnAssigned = func(parts []simtest.TopicPartition) {
						for _, part := range parts {
							if offset, known := positions[part]; known {
								c.Must(in.Seek(part, offset))
							}
						}
					}
					cfg.OnRevoked = func(_ []simtest.TopicPartition, then func()) {
						if fixed {
							clear(positions) // the default assignor revokes all partitions
						}
						then()
					}
					cfg.OnLost = func(_ []simtest.TopicPartition, then func()) {
						clear(positions)
						then()
					}
				})
				out := p.TransactionalProducer(p.Name())
				for {
					batch := in.Poll(time.Second)
					if len(batch) == 0 {
						continue
					}
					out.Begin()
					for _, r := range batch {
						out.Send("bills", r.Key, r.Value)
						positions[r.TopicPartition()] = r.Offset + 1
					}
					if err := commitTransaction(out, in); err != nil {
						return err
					}
				}
			})
			c.Topic("bills", simtest.Value).Once(sendOrders(c))
		}
	},
}

// On each assignment, a sink drops the buffered records of the partitions that were last revoked. A cooperative
// rebalance need not revoke anything, so that list can be old and name a partition that the sink owns again. Its
// records are then dropped and committed. The fix clears the list after use.
var staleRevokedSet = bug.Bug{
	Name:    "stale-revoked-set",
	Source:  "https://github.com/apache/pekko-connectors-kafka/pull/617",
	Ordered: true,
	Witness: "4s stop service 3 for 4s; 17s stop service 3 for 20s; 23s stop service 2 for 10s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(6), func(c *simtest.Cluster) {
			archived := c.Effects("archived")
			c.Service("archive", 3, func(p *simtest.Process) error {
				var buffer []simtest.Record
				var revoked []simtest.TopicPartition
				in := p.GroupConsumer("archive", "orders", simtest.Earliest, simtest.ManualCommit, func(cfg *simtest.GroupConfig) {
					cfg.Assignor = client.CooperativeSticky
					cfg.OnRevoked = func(parts []simtest.TopicPartition, then func()) {
						revoked = slices.Clone(parts)
						then()
					}
					cfg.OnLost = func(_ []simtest.TopicPartition, then func()) {
						buffer = nil
						then()
					}
					cfg.OnAssigned = func(parts []simtest.TopicPartition) {
						buffer = slices.DeleteFunc(buffer, func(r simtest.Record) bool {
							return slices.Contains(revoked, r.TopicPartition()) && !slices.Contains(parts, r.TopicPartition())
						})
						if fixed {
							revoked = nil
						}
					}
				})
				for flushed := c.Now(); ; {
					batch := in.Poll(time.Second)
					buffer = append(buffer, batch...)
					if len(buffer) == 0 || c.Now()-flushed < 5*time.Second {
						continue
					}
					for _, r := range buffer {
						archived.Add(r.Value)
					}
					buffer, flushed = nil, c.Now()
					in.Commit()
				}
			})
			archived.AtLeastOnce(sendOrders(c))
		}
	},
}
