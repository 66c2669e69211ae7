package untuned

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"trial/sim/simtest"
	"trial/tests/benchmarks/search/bug"
)

// A new group keeps auto.offset.reset=latest. If a partition is assigned again before its first commit, the consumer
// starts at the new end of the log and skips the records in between. The fix resets to the earliest offset.
var latestBeforeFirstCommit = bug.Bug{
	Name:    "latest-before-first-commit",
	Source:  "https://github.com/spring-projects/spring-kafka/issues/110",
	Witness: "9s kill service 1 for 2s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(4), func(c *simtest.Cluster) {
			mails := c.Effects("mails")
			c.Service("mailer", 2, func(p *simtest.Process) error {
				in := p.GroupConsumer("mailer", "orders", simtest.ManualCommit, func(cfg *simtest.GroupConfig) {
					if fixed {
						simtest.Earliest(cfg)
					}
				})
				for {
					batch := in.Poll(time.Second)
					for _, r := range batch {
						p.Sleep(50 * time.Millisecond)
						mails.Add(r.Value)
					}
					if len(batch) > 0 {
						in.Commit()
					}
				}
			})
			c.RunFor(10 * time.Second) // the service is deployed before the first order
			mails.AtLeastOnce(sendOrders(c))
		}
	},
}

// After a database error, the consumer drops the rest of the batch but rewinds only the failed record's partition. The
// next commit covers the dropped records of the other partitions. The fix rewinds every partition with such records.
var seekOnePartition = bug.Bug{
	Name:    "seek-one-partition",
	Source:  "https://github.com/spring-projects/spring-kafka/pull/659",
	Witness: "2s cut service 1 | rest for 5s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(6), func(c *simtest.Cluster) {
			rows := c.Effects("rows")
			c.Service("ledger", 1, func(p *simtest.Process) error {
				in := p.GroupConsumer("ledger", "orders", simtest.Earliest, simtest.ManualCommit)
				for {
					batch := in.Poll(time.Second)
					var retry []simtest.Record
					for i, r := range batch {
						if transact(c, func(tx *simtest.Tx) { insertOnce(tx, r.Value, rows, r.Value) }) != nil {
							retry = batch[i : i+1]
							if fixed {
								retry = batch[i:]
							}
							break
						}
					}
					for _, r := range slices.Backward(retry) { // ends at each partition's lowest offset
						if err := in.Seek(r.TopicPartition(), r.Offset); err != nil {
							return err
						}
					}
					if len(batch) > 0 && len(retry) == 0 {
						in.Commit()
					}
				}
			})
			rows.Once(sendOrders(c))
		}
	},
}

// A job's checkpoint lists its partitions and their offsets. After a restore, a partition is pending until it delivers a
// record, and checkpoints leave it out. A second restart from such a checkpoint never reads that partition again. The
// fix includes the pending partitions.
var checkpointOmitsRestored = bug.Bug{
	Name:    "checkpoint-omits-restored",
	Source:  "https://github.com/apache/flink-connector-kafka/pull/295",
	Ordered: true,
	Witness: "5s kill service 1 for 3s; 8.3s kill service 1 for 1s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(3), func(c *simtest.Cluster) {
			indexed := c.Effects("indexed")
			c.Service("job", 1, func(p *simtest.Process) error {
				active, pending := map[int]int64{}, map[int]int64{}
				var saved string
				transactWithRetries(c, p, func(tx *simtest.Tx) { saved, _ = tx.Get("checkpoint") })
				if saved == "" {
					active = map[int]int64{0: 0, 1: 0, 2: 0}
				} else {
					c.Must(json.Unmarshal([]byte(saved), &pending))
				}
				start := maps.Clone(active)
				maps.Copy(start, pending)
				var parts []simtest.TopicPartition
				for _, n := range slices.Sorted(maps.Keys(start)) {
					parts = append(parts, simtest.TopicPartition{Topic: "orders", Partition: int32(n)})
				}
				in := p.Consumer(simtest.Earliest)
				in.Assign(parts...)
				for _, part := range parts {
					c.Must(in.Seek(part, start[int(part.Partition)]))
				}
				for {
					batch := in.Poll(time.Second)
					if len(batch) == 0 {
						continue
					}
					for _, r := range batch {
						p.Sleep(20 * time.Millisecond)
						indexed.Add(r.Value)
						active[r.Partition] = r.Offset + 1
						delete(pending, r.Partition)
					}
					checkpoint := maps.Clone(active)
					if fixed {
						maps.Copy(checkpoint, pending)
					}
					encoded, err := json.Marshal(checkpoint)
					c.Must(err)
					transactWithRetries(c, p, func(tx *simtest.Tx) { tx.Set("checkpoint", string(encoded)) })
				}
			})
			indexed.AtLeastOnce(sendOrders(c))
		}
	},
}

// A view stores the offset of its last record together with the row, and resumes at that offset, so a restart applies
// that record again. The fix stores the offset of the next record.
var resumeAtLastOffset = bug.Bug{
	Name:    "resume-at-last-offset",
	Source:  "https://github.com/risingwavelabs/risingwave/issues/5192",
	Witness: "10s kill service 1 for 1s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(1), func(c *simtest.Cluster) {
			rows := c.Effects("rows")
			c.Service("view", 1, func(p *simtest.Process) error {
				var start int64
				transactWithRetries(c, p, func(tx *simtest.Tx) { start = storedOffset(tx, "offset") })
				in, part := p.Consumer(simtest.Earliest), simtest.TopicPartition{Topic: "orders"}
				in.Assign(part)
				c.Must(in.Seek(part, start))
				for {
					for _, r := range in.Poll(time.Second) {
						offset := r.Offset
						if fixed {
							offset++
						}
						err := transact(c, func(tx *simtest.Tx) {
							tx.Add(rows, r.Value)
							tx.Set("offset", fmt.Sprint(offset))
						})
						if err != nil {
							return err // the restart learns the outcome from the stored offset
						}
					}
				}
			})
			rows.Once(sendOrders(c))
		}
	},
}
