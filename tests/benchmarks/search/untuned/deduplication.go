package untuned

import (
	"fmt"
	"strings"
	"time"

	"trial/sim/simtest"
	"trial/tests/benchmarks/search/bug"
)

// A loader relies on the database to ignore a block of rows that it has seen before. Redelivered records form different
// blocks, so they are inserted again. The fix deduplicates each row by its partition and offset.
var blockDeduplication = bug.Bug{
	Name:    "block-deduplication",
	Source:  "https://github.com/ClickHouse/ClickHouse/issues/23069",
	Witness: "10s kill service 1 before commit for 1s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(2), func(c *simtest.Cluster) {
			rows := c.Effects("rows")
			insert := func(tx *simtest.Tx, block []simtest.Record) {
				var contents strings.Builder
				for _, r := range block {
					contents.WriteString(coordinates(r) + " ")
				}
				for _, r := range block {
					key := fmt.Sprint("block ", contents.String(), "row ", coordinates(r))
					if fixed {
						key = coordinates(r)
					}
					insertOnce(tx, key, rows, r.Value)
				}
			}
			c.Service("loader", 2, func(p *simtest.Process) error {
				in := p.GroupConsumer("loader", "orders", simtest.Earliest, simtest.ManualCommit)
				for {
					block := in.Poll(time.Second)
					if len(block) == 0 {
						continue
					}
					transactWithRetries(c, p, func(tx *simtest.Tx) { insert(tx, block) })
					in.Commit()
				}
			})
			rows.Once(sendOrders(c))
		}
	},
}

// A sink skips records below a watermark that it stores with its rows. It overwrites the watermark for every record, so
// a replay moves it back. The running process still knows the highest value, but if it ends during the replay, its
// successor inserts rows again. The fix never lowers the stored watermark.
var watermarkMovesBack = bug.Bug{
	Name:    "watermark-moves-back",
	Source:  "https://github.com/apache/iceberg/issues/17340",
	Ordered: true,
	Witness: "12s kill service 1 for 1s; 13.2s kill service 1 for 1s",
	Test: func(fixed bool) (simtest.Config, func(*simtest.Cluster)) {
		return config(2), func(c *simtest.Cluster) {
			rows := c.Effects("rows")
			c.Service("sink", 1, func(p *simtest.Process) error {
				in := p.GroupConsumer("sink", "orders", simtest.Earliest, simtest.StaticMember(p.Name()))
				highest := map[string]int64{}
				for {
					for _, r := range in.Poll(time.Second) {
						part := r.TopicPartition().String()
						transactWithRetries(c, p, func(tx *simtest.Tx) {
							highest[part] = max(highest[part], storedOffset(tx, part))
							if r.Offset >= highest[part] {
								tx.Add(rows, r.Value)
							}
							watermark := r.Offset + 1
							if fixed {
								watermark = max(watermark, highest[part])
							}
							tx.Set(part, fmt.Sprint(watermark))
						})
					}
				}
			})
			rows.Once(sendOrders(c))
		}
	},
}
