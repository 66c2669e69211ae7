// Package clients has ten mistakes on franz-go, sarama and kafka-go, each beside its correction. No client gets a dialler.
package clients

import (
	"context"
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/sim/simtest"
	"trial/sim/simtest/gen"
)

var cfg = simtest.Config{
	Topics:     []simtest.Topic{{Name: "orders", Partitions: 4}, {Name: "bills", Partitions: 4}},
	Situations: simtest.LikelySituations, Faults: simtest.Everywhere, RandomSeeds: true,
}

// app is what a service gets from its test.
type app struct {
	world
	name  string // of its machine
	wrong bool   // it has its mistake
}

// world has the brokers and the database, so that the same service runs in a test and as a program.
type world interface {
	Addrs() []string
	Now() time.Duration
	// store adds the row of an order, unless the database has it.
	store(ctx context.Context, order []byte) error
	// markSeen stores a key for an order, and reports whether the database has had it.
	markSeen(ctx context.Context, order []byte) (bool, error)
}

// inTest is the world of a run of Live.
type inTest struct {
	*simtest.LiveCluster
	rows *simtest.Effects
}

func (a inTest) store(ctx context.Context, order []byte) error {
	return a.Transaction(ctx, 20*time.Millisecond, func(tx *simtest.Tx) error {
		if _, done := tx.Get(string(order)); !done {
			tx.Set(string(order), "")
			tx.Add(a.rows, string(order))
		}
		return nil
	})
}

func (a inTest) markSeen(ctx context.Context, order []byte) (seen bool, err error) {
	err = a.Transaction(ctx, 5*time.Millisecond, func(tx *simtest.Tx) error {
		_, seen = tx.Get("seen " + string(order))
		tx.Set("seen "+string(order), "")
		return nil
	})
	return seen, err
}

type mistake struct {
	name    string
	service func(app, context.Context) error
	promise func(inTest)
}

func storedOnce(a inTest)    { a.rows.Once(a.Acked("orders")) }
func storedInOrder(a inTest) { a.rows.InOrderByKey(a.Acked("orders")) }
func billed(a inTest)        { a.Topic("bills", simtest.Value).AtLeastOnce(a.Acked("orders")) }
func billsStored(a inTest)   { a.rows.Once(a.Acked("bills")) }

var (
	pool     = mistake{"pool", app.poolMarksOutOfOrder, storedOnce}
	keyFirst = mistake{"key-first", app.keyBeforeWork, storedOnce}
	mistakes = []mistake{
		pool, {"acks", app.relayWithDefaultAcks, billed}, {"loop-ends", app.consumeLoopEnds, storedOnce}, // sarama
		{"skip", app.skipAfterError, billed}, {"reorder", app.retriesReorder, storedInOrder}, {"newest", app.newestOffset, storedOnce}, // kafka-go
		{"paused", app.staysPaused, storedOnce}, {"revoked", app.revokedBatchIsMarked, storedOnce}, // franz-go
		{"uncommitted", app.readsUncommitted, billsStored}, keyFirst,
	}
)

func (m mistake) test(wrong bool) func(*simtest.LiveCluster) {
	return func(c *simtest.LiveCluster) {
		w := inTest{c, c.Effects("rows")}
		c.Service("app", 2, func(ctx context.Context, on *simtest.Machine) error {
			return m.service(app{w, on.Name(), wrong}, ctx)
		})
		shop := c.Producer("shop")
		shop.SendEvery(200*time.Millisecond, 150, "orders", func(i int) (key, value string) { return fmt.Sprint(i % 10), fmt.Sprint("order ", i) })
		c.Await(shop.Settled())
		c.Calm()
		m.promise(w)
	}
}

func TestMistake(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) { simtest.Live(t, cfg, m.test(true)) })
	}
}

func TestCorrection(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) { simtest.Live(t, cfg, m.test(false)) })
	}
}

func TestRapid(t *testing.T) {
	for _, m := range []mistake{pool, keyFirst} {
		t.Run(m.name, rapid.MakeCheck(func(t *rapid.T) { gen.Run(t, cfg, m.test(true)) }))
	}
}

func FuzzPool(f *testing.F)     { simtest.Fuzz(f, cfg, pool.test(true)) }
func FuzzKeyFirst(f *testing.F) { simtest.Fuzz(f, cfg, keyFirst.test(true)) }
