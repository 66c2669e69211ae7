package simtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"trial/faults"
	"trial/sim/simtest/internal/fakedb"
)

// ErrUnknownOutcome is returned by [Cluster.Transaction] when the transaction may or may not have committed.
var ErrUnknownOutcome = errors.New("the connection to the database broke, so the outcome of the transaction is unknown")

// Transaction runs f in a transaction on the run's simulated database, a string key-value store that survives all
// faults. The call takes d. The writes and side effects made through tx are applied atomically, or not at all if f
// returns an error. This consumer deduplicates its orders:
//
//	err := c.Transaction(ctx, 10*time.Millisecond, func(tx *simtest.Tx) error {
//		if _, done := tx.Get(order); !done {
//			tx.Set(order, "charged")
//			tx.Add(charges, order)
//		}
//		return nil
//	})
//
// Transactions are serializable and take no locks. If f blocks and another transaction changes a key that f read, f
// runs again. Faults can strike at the injection points "before call" and "after call". After a network partition or
// connection reset between a machine and the rest of the network, that machine's next two write transactions return
// [ErrUnknownOutcome]; only the second one commits. A transaction may also have committed if ctx ends during the call.
// In Run, pass context.Background().
func (c *Cluster) Transaction(ctx context.Context, d time.Duration, f func(tx *Tx) error) error {
	machine := c.atCall(faults.Before)
	err := c.sleep(ctx, d/2)
	if err != nil {
		return err
	}
	for done := false; !done; {
		tx := c.db.Begin()
		done, err = c.commit(tx, machine, f(&Tx{tx}))
	}
	late := c.sleep(ctx, d-d/2)
	c.atCall(faults.After)
	if err == nil && late != nil {
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, late)
	}
	return err
}

// Tx is an open transaction on the simulated database. It is valid only inside the function passed to
// [Cluster.Transaction].
type Tx struct{ tx *fakedb.Tx }

// Get returns the value of a key, and whether the key exists.
func (tx *Tx) Get(key string) (value string, exists bool) { return tx.tx.Get(key) }

// Scan returns the keys that begin with prefix and their values, in the order of the keys. It sees the transaction's own
// writes up to the start of the loop. A key that another transaction adds to the range is a conflict too.
func (tx *Tx) Scan(prefix string) iter.Seq2[string, string] { return tx.tx.Scan(prefix) }

// Set stores a value under a key.
func (tx *Tx) Set(key, value string) { tx.tx.Set(key, value) }

// Delete removes a key.
func (tx *Tx) Delete(key string) { tx.tx.Delete(key) }

// Add records a side effect, like [Effects.Add], if the transaction commits.
func (tx *Tx) Add(effects *Effects, id string) {
	tx.tx.Effects = append(tx.tx.Effects, fakedb.Effect{ID: id, Apply: effects.add})
}

// commit ends a transaction whose function has returned err. It is not done after a conflict.
func (c *Cluster) commit(tx *fakedb.Tx, machine string, err error) (done bool, _ error) {
	gone := c.atomically(func() {
		done = tx.End(machine, c.Now(), err == nil, func(committed bool) {
			err = ErrUnknownOutcome
			c.line("%s gets ErrUnknownOutcome for a transaction that is %s", machine, map[bool]string{true: "committed", false: "not committed"}[committed])
			c.noteBrokenConnection(machine)
		})
	})
	return done || gone != nil, cmp.Or(gone, err)
}

// noteBrokenConnection logs ErrUnknownOutcome as a fault. A machine gets it at its next write, which may come long after the
// network has healed, and may exit or rewind then.
func (c *Cluster) noteBrokenConnection(machine string) {
	reset, now := faults.Fault{Action: faults.Reset, Left: []faults.Target{{Node: machine}}, Right: []faults.Target{{Node: faults.Rest}}}, c.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faultLog.Add(now, reset, []string{machine})
}
