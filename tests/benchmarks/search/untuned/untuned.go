// Package untuned (internal) holds the half of the search benchmark that the fault search is not tuned on.
//
// A model wrote the entries from public reports, without reading the fault generator or running it on the buggy
// variants. Each entry reduces its report to a small service with the same mistake. Tuning the search on these entries,
// or changing one to suit the search, would invalidate the measurement.
package untuned

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"trial/sim/simtest"
	"trial/tests/benchmarks/search/bug"
)

// Bugs lists the entries.
var Bugs = []bug.Bug{
	latestBeforeFirstCommit,
	seekOnePartition,
	resumeAtLastOffset,
	checkpointOmitsRestored,
	positionKeptAfterRevoke,
	staleRevokedSet,
	blockDeduplication,
	watermarkMovesBack,
	readUncommitted,
	cleanMarkerKept,
	retriesReorder,
	flushHidesErrors,
}

// config returns a cluster with safe settings, the input topic orders, and output topics with one partition each.
func config(partitions int, outputs ...string) simtest.Config {
	topics := []simtest.Topic{{Name: "orders", Partitions: partitions}}
	for _, name := range outputs {
		topics = append(topics, simtest.Topic{Name: name, Partitions: 1})
	}
	return simtest.Config{Topics: topics, Set: map[string]string{"min.insync.replicas": "2"}, Faults: simtest.Everywhere}
}

// order returns the i-th record of the workload.
func order(i int) (key, value string) {
	return fmt.Sprint("customer ", i%20), fmt.Sprint("order ", i)
}

// sendOrders sends 200 orders in 30 seconds, ends the faults, and returns the acknowledged orders.
func sendOrders(c *simtest.Cluster) simtest.Records {
	shop := c.Producer("shop")
	shop.SendEvery(150*time.Millisecond, 200, "orders", order)
	c.Await(shop.Settled())
	c.Calm()
	return c.Acked("orders")
}

// transact runs f in one database transaction, whose outcome is unknown if it returns an error.
func transact(c *simtest.Cluster, f func(*simtest.Tx)) error {
	return c.Transaction(context.Background(), 10*time.Millisecond, func(tx *simtest.Tx) error {
		f(tx)
		return nil
	})
}

// transactWithRetries repeats a transaction until it succeeds, so f must be idempotent.
func transactWithRetries(c *simtest.Cluster, p *simtest.Process, f func(*simtest.Tx)) {
	for transact(c, f) != nil {
		p.Sleep(100 * time.Millisecond)
	}
}

// insertOnce records the side effect id, unless the database already has the key.
func insertOnce(tx *simtest.Tx, key string, effects *simtest.Effects, id string) {
	if _, exists := tx.Get(key); !exists {
		tx.Set(key, id)
		tx.Add(effects, id)
	}
}

// storedOffset returns the offset under a key, or 0 if there is none.
func storedOffset(tx *simtest.Tx, key string) int64 {
	value, _ := tx.Get(key)
	offset, _ := strconv.ParseInt(value, 10, 64)
	return offset
}

// coordinates identifies a record by its partition and offset.
func coordinates(r simtest.Record) string { return fmt.Sprint(r.TopicPartition(), "@", r.Offset) }

// commitTransaction commits the open Kafka transaction together with the consumer's offsets.
func commitTransaction(out *simtest.TransactionalProducer, in *simtest.GroupConsumer) error {
	out.Flush()
	if err := out.SendOffsets(in).Err(); err != nil {
		return err
	}
	return out.Commit().Err()
}
