package fakedb

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/promise"
)

// Tx is an open transaction.
type Tx struct {
	db            *DB
	read, written map[string]*string // nil stands for a missing key
	scanned       []string           // prefixes
	Effects       []Effect
}

// Effect is a side effect that happens if its transaction commits.
type Effect struct {
	ID    string
	Apply func(id, machine string)
}

// Begin opens a transaction.
func (db *DB) Begin() *Tx {
	return &Tx{db: db, read: map[string]*string{}, written: map[string]*string{}}
}

// End commits the transaction of a machine, or aborts it. It is not done after a conflict. If the machine can't learn the outcome,
// End first calls unknown.
func (tx *Tx) End(machine string, now time.Duration, commit bool, unknown func(committed bool)) (done bool) {
	db := tx.db
	defer db.lock()()
	if tx.conflicts() {
		return false
	}
	db.calls[machine]++
	db.noteReads(tx, machine, now)
	if !commit || len(tx.written)+len(tx.Effects) == 0 {
		return true
	}
	if next := db.unsure[machine]; len(next) > 0 {
		db.unsure[machine] = next[1:]
		if unknown(next[0]); !next[0] {
			ids := xslices.Map(tx.Effects, func(x Effect) string { return x.ID })
			db.failed = append(db.failed, promise.Rollback{At: now, Machine: machine, Words: append(tx.statement(machine, now).Args, ids...)})
			return true
		}
	}
	maps.Copy(db.values, tx.written)
	delete(db.lastRead, machine)
	db.log = append(db.log, tx.statement(machine, now))
	for _, x := range tx.Effects {
		x.Apply(x.ID, machine)
		for i, r := range db.failed {
			db.failed[i].Redone = r.Redone || slices.Contains(r.Words, x.ID)
		}
	}
	return true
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

// Scan is simtest.Tx.Scan.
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
		var rows [][2]string
		for _, key := range slices.Compact(keys) {
			if value, exists := tx.Get(key); exists {
				rows = append(rows, [2]string{key, value})
			}
		}
		for _, row := range rows {
			if !yield(row[0], row[1]) {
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
func (db *DB) noteReads(tx *Tx, machine string, at time.Duration) {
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
