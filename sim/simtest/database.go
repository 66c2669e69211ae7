package simtest

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"trial/faults"
	"trial/internal/process"
	"trial/internal/service/promise"
	"trial/internal/wiretap"
	"trial/sim/cluster/run"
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
		tx := &Tx{db: &c.db, read: map[string]*string{}, written: map[string]*string{}}
		err = f(tx)
		done, err = c.commit(tx, machine, err)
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
type Tx struct {
	db            *database
	read, written map[string]*string // nil stands for a missing key
	scanned       []string           // prefixes
	effects       []pendingEffect
}

type pendingEffect struct {
	of *Effects
	id string
}

// Get returns the value of a key, and whether the key exists.
func (tx *Tx) Get(key string) (value string, exists bool) {
	v, known := tx.written[key]
	if !known {
		v, known = tx.read[key]
	}
	if !known {
		defer tx.db.lock()()
		v = tx.db.values[key]
		tx.read[key] = v
	}
	if v == nil {
		return "", false
	}
	return *v, true
}

// Scan returns the keys that begin with prefix and their values, in the order of the keys. It sees the transaction's own
// writes up to the start of the loop. A key that another transaction adds to the range is a conflict too.
func (tx *Tx) Scan(prefix string) iter.Seq2[string, string] {
	return func(yield func(key, value string) bool) {
		unlock := tx.db.lock()
		keys := withPrefix(tx.db.values, prefix)
		for _, key := range keys {
			if _, known := tx.read[key]; !known {
				tx.read[key] = tx.db.values[key]
			}
		}
		unlock()
		keys = append(keys, withPrefix(tx.written, prefix)...)
		slices.Sort(keys)
		tx.scanned = append(tx.scanned, prefix)
		var rows []pair
		for _, key := range slices.Compact(keys) {
			if value, exists := tx.Get(key); exists {
				rows = append(rows, pair{key, value})
			}
		}
		for _, row := range rows {
			if !yield(row.key, row.value) {
				return
			}
		}
	}
}

// withPrefix returns the keys that begin with prefix, in no order.
func withPrefix(values map[string]*string, prefix string) (keys []string) {
	for key := range values { // unordered: the callers sort, or test all
		if strings.HasPrefix(key, prefix) {
			keys = append(keys, key)
		}
	}
	return keys
}

// conflicts reports whether another transaction has changed what this one has read. The caller has locked the database.
func (tx *Tx) conflicts() bool {
	for key, v := range tx.read {
		if tx.db.values[key] != v {
			return true
		}
	}
	isPhantom := func(key string) bool { return tx.db.values[key] != tx.read[key] }
	return slices.ContainsFunc(tx.scanned, func(prefix string) bool { return slices.ContainsFunc(withPrefix(tx.db.values, prefix), isPhantom) })
}

// Set stores a value under a key.
func (tx *Tx) Set(key, value string) { tx.written[key] = &value }

// Delete removes a key.
func (tx *Tx) Delete(key string) { tx.written[key] = nil }

// Add records a side effect, like [Effects.Add], if the transaction commits.
func (tx *Tx) Add(effects *Effects, id string) {
	tx.effects = append(tx.effects, pendingEffect{effects, id})
}

// database has the keys of a run.
type database struct {
	mu       sync.Mutex
	values   map[string]*string
	log      []*wiretap.Statement // the reads and the committed transactions, with their keys and values
	failed   []promise.Rollback   // after ErrUnknownOutcome
	lastRead map[string][]string  // by machine
	calls    map[string]int       // by machine
	unsure   map[string][]bool    // by machine: whether its next transactions, whose outcome is unknown, are committed
}

// lock locks the database. The caller must not wait before it unlocks, because a kill could come then.
func (db *database) lock() (unlock func()) {
	db.mu.Lock()
	if db.values == nil {
		db.values, db.calls, db.unsure, db.lastRead = map[string]*string{}, map[string]int{}, map[string][]bool{}, map[string][]string{}
	}
	return db.mu.Unlock
}

// commit ends a transaction whose function has returned err. It is not done after a conflict.
func (c *Cluster) commit(tx *Tx, machine string, err error) (done bool, _ error) {
	if c.live != nil {
		if c.live.b.CallerEnded() > 0 {
			return true, context.Canceled
		}
		process.Uninterrupted(true)
		defer process.Uninterrupted(false)
	}
	db := &c.db
	defer db.lock()()
	if tx.conflicts() {
		return false, nil
	}
	db.calls[machine]++
	db.noteReads(tx, machine, c.Now())
	if err != nil || len(tx.written)+len(tx.effects) == 0 {
		return true, err
	}
	if next := db.unsure[machine]; len(next) > 0 {
		db.unsure[machine], err = next[1:], ErrUnknownOutcome
		c.line("%s gets ErrUnknownOutcome for a transaction that is %s", machine, map[bool]string{true: "committed", false: "not committed"}[next[0]])
		c.noteBrokenConnection(machine)
		if !next[0] {
			failed := promise.Rollback{At: c.Now(), Machine: machine, Words: tx.statement(machine, c.Now()).Args}
			for _, x := range tx.effects {
				failed.Words = append(failed.Words, x.id)
			}
			db.failed = append(db.failed, failed)
			return true, err
		}
	}
	maps.Copy(db.values, tx.written)
	delete(db.lastRead, machine)
	db.log = append(db.log, tx.statement(machine, c.Now()))
	for _, x := range tx.effects {
		x.of.add(x.id, machine)
		for i, r := range db.failed {
			db.failed[i].Redone = r.Redone || slices.Contains(r.Words, x.id)
		}
	}
	return true, err
}

// noteBrokenConnection logs ErrUnknownOutcome as a fault. A machine gets it at its next write, which may come long after the
// network has healed, and may exit or rewind then.
func (c *Cluster) noteBrokenConnection(machine string) {
	reset, now := faults.Fault{Action: faults.Reset, Left: []faults.Target{{Node: machine}}, Right: []faults.Target{{Node: faults.Rest}}}, c.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faultLog.Add(now, reset, []string{machine})
}

// statement returns the writes of a transaction as the tap has those of other databases.
func (tx *Tx) statement(machine string, at time.Duration) *wiretap.Statement {
	s := &wiretap.Statement{Machine: machine, Sent: at, Writes: true, Changed: -1, Txn: &wiretap.StoreTxn{Ended: at, Committed: true}}
	for _, key := range slices.Sorted(maps.Keys(tx.written)) {
		if v := tx.written[key]; v != nil {
			s.Args = append(s.Args, key, *v)
		}
	}
	return s
}

// noteReads logs what a transaction has read, so that a report can follow a record through the database. A poller that reads the
// same again adds nothing.
func (db *database) noteReads(tx *Tx, machine string, at time.Duration) {
	s := &wiretap.Statement{Machine: machine, Sent: at, Answered: at, Changed: -1}
	for _, key := range slices.Sorted(maps.Keys(tx.read)) {
		if v := tx.read[key]; v != nil {
			s.Values = append(s.Values, key, *v)
		}
	}
	if s.Values != nil && !slices.Equal(s.Values, db.lastRead[machine]) {
		db.log, db.lastRead[machine] = append(db.log, s), s.Values
	}
}

func (db *database) committed() []*wiretap.Statement {
	defer db.lock()()
	return slices.Clip(db.log)
}

// numbers returns the values that are integers.
func (db *database) numbers() map[int64]bool {
	defer db.lock()()
	numbers := map[int64]bool{}
	for _, v := range db.values { // unordered: the result is a set
		if v != nil {
			if n, err := strconv.ParseInt(*v, 10, 64); err == nil {
				numbers[n] = true
			}
		}
	}
	return numbers
}

func (db *database) rolledBack() []promise.Rollback {
	defer db.lock()()
	return slices.Clone(db.failed)
}

// disconnect breaks the connections of the machines that a fault has separated from the rest.
func (db *database) disconnect(s run.Struck) {
	isRest := func(t faults.Target) bool { return t.Node == faults.Rest }
	if f := s.Fault; (f.Action == faults.Cut || f.Action == faults.Reset) && slices.ContainsFunc(f.Right, isRest) {
		defer db.lock()()
		for _, machine := range s.Nodes {
			db.unsure[machine] = []bool{false, true}
		}
	}
}

func (db *database) reconnect() {
	defer db.lock()()
	clear(db.unsure)
}

func (db *database) callsOf(machines []string) (n int) {
	defer db.lock()()
	for _, machine := range machines {
		n += db.calls[machine]
	}
	return n
}
