package cluster

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"trial/sim/simtest"
)

// ledger posts each payment once. It commits nothing to Kafka, but stores its offsets in the database, in the transaction that
// posts the payment. Unless it checks the stored offset there, a paused instance posts payments that the next owner has posted.
func ledger(c *simtest.Cluster, checksOffset bool) {
	posted := c.Effects("posted")
	c.Service("ledger", 2, func(p *simtest.Process) error {
		var in *simtest.GroupConsumer
		in = p.GroupConsumer("ledger", "payments", simtest.ManualCommit, func(cfg *simtest.GroupConfig) {
			cfg.OnAssigned = func(parts []simtest.TopicPartition) {
				c.Must(c.Transaction(context.Background(), 5*time.Millisecond, func(tx *simtest.Tx) error {
					for _, part := range parts {
						c.Must(in.Seek(part, storedOffset(tx, part)))
					}
					return nil
				}))
			}
		})
		for {
			for _, payment := range in.Poll(time.Second) {
				post := func(tx *simtest.Tx) error {
					part := payment.TopicPartition()
					if !checksOffset || payment.Offset >= storedOffset(tx, part) {
						tx.Add(posted, payment.Value)
						tx.Set(part.String(), fmt.Sprint(payment.Offset+1))
					}
					return nil
				}
				for c.Transaction(context.Background(), 10*time.Millisecond, post) != nil {
					p.Sleep(time.Second) // the outcome is unknown, so try again
				}
			}
		}
	})
	shop := c.Producer("shop")
	shop.SendEvery(100*time.Millisecond, 100, "payments", func(i int) (key, value string) { return "", fmt.Sprint("payment ", i) })
	c.Await(shop.Settled())
	c.Calm()
	posted.Once(c.Acked("payments"))
}

// storedOffset returns the offset of the next payment to post, which is 0 at first.
func storedOffset(tx *simtest.Tx, part simtest.TopicPartition) int64 {
	text, _ := tx.Get(part.String())
	offset, _ := strconv.ParseInt(text, 10, 64)
	return offset
}

var ledgerConfig = simtest.Config{Topics: []simtest.Topic{{Name: "payments", Partitions: 4}}, Faults: simtest.Everywhere}

func TestOffsetsInTheDatabase(t *testing.T) {
	simtest.Run(t, ledgerConfig, func(c *simtest.Cluster) { ledger(c, true) })
}

func TestUncheckedOffsetsPostTwice(t *testing.T) {
	cfg := ledgerConfig
	cfg.WantCode = "redelivered-after-eviction"
	simtest.Run(t, cfg, func(c *simtest.Cluster) { ledger(c, false) })
}
