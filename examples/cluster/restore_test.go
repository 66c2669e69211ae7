package cluster

import (
	"cmp"
	"fmt"
	"strconv"
	"testing"
	"time"

	"trial/sim/simtest"
)

// invoicing numbers the invoices of each customer. It keeps the latest numbers in memory and in the compacted topic "numbers", whose
// partitions match those of "orders". The new owner of a partition restores them up to the high watermark. The last stable offset
// would be wrong, because the previous owner may still commit the transaction that follows it.
func invoicing(c *simtest.Cluster, stopsAtStableOffset bool) {
	c.Service("invoicing", 2, func(p *simtest.Process) error {
		out := p.TransactionalProducer(p.Name())
		changelog, ends := p.Consumer(simtest.ReadCommitted), p.Consumer()
		if stopsAtStableOffset {
			ends = changelog
		}
		numbers := map[string]int{}
		var failed error
		in := p.GroupConsumer("invoicing", "orders", simtest.Earliest, simtest.ManualCommit, func(cfg *simtest.GroupConfig) {
			cfg.OnAssigned = func(parts []simtest.TopicPartition) {
				for _, part := range parts {
					part.Topic = "numbers"
					failed = cmp.Or(failed, restore(numbers, part, changelog, ends))
				}
			}
		})
		for {
			orders := in.Poll(time.Second)
			if failed != nil {
				return failed
			} else if len(orders) == 0 {
				continue
			}
			out.Begin()
			for _, order := range orders {
				numbers[order.Key]++
				out.SendTo("numbers", order.Partition, order.Key, strconv.Itoa(numbers[order.Key]))
				out.Send("invoices", fmt.Sprint(order.Key, " no. ", numbers[order.Key]), order.Value)
			}
			out.Flush() // once the group has accepted the offsets, the next owner must find the numbers below the high watermark
			out.SendOffsets(in)
			if err := out.Commit().Err(); err != nil {
				return err // the numbers in memory may be ahead, so restart
			}
		}
	})
	shop := c.Producer("shop")
	shop.SendEvery(200*time.Millisecond, 100, "orders", func(i int) (key, value string) { return fmt.Sprint("customer ", i%10), fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
	numbered := c.Topic("invoices", simtest.Key)
	c.Topic("invoices", simtest.Value).Once(c.Acked("orders"))
	numbered.AtMostOnce(c.Acked("invoices").By(simtest.Key))
}

// restore reads a partition of the changelog into numbers, up to the end offset that the consumer ends reports.
func restore(numbers map[string]int, part simtest.TopicPartition, changelog, ends *simtest.StandaloneConsumer) error {
	end, err := ends.EndOffsets(part)
	changelog.Assign(part)
	for err = cmp.Or(err, changelog.SeekToBeginning()); err == nil; {
		var position int64
		if position, err = changelog.Position(part); position >= end[part] {
			break
		}
		for _, r := range changelog.Poll(time.Second) {
			numbers[r.Key], _ = strconv.Atoi(r.Value)
		}
	}
	return err
}

var invoicingConfig = simtest.Config{
	Topics: []simtest.Topic{
		{Name: "orders", Partitions: 2}, {Name: "invoices"},
		{Name: "numbers", Partitions: 2, Set: map[string]string{"cleanup.policy": "compact", "segment.ms": "5000"}},
	},
	Faults: simtest.Everywhere,
}

func TestStateFromACompactedTopic(t *testing.T) {
	simtest.Run(t, invoicingConfig, func(c *simtest.Cluster) { invoicing(c, false) })
}

func TestAShortRestoreRepeatsNumbers(t *testing.T) {
	cfg := invoicingConfig
	cfg.WantFailure = "invoices.AtMostOnce"
	simtest.Run(t, cfg, func(c *simtest.Cluster) { invoicing(c, true) })
}
