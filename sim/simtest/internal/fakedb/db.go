package fakedb

import (
	"slices"
	"strconv"
	"sync"

	"trial/checks/wiretap"
	"trial/faults"
	"trial/sim/cluster/run"
	"trial/sim/service/promise"
)

// DB has the keys of a run.
type DB struct {
	mu       sync.Mutex
	values   map[string]*string
	log      []*wiretap.Statement // the reads and the committed transactions, with their keys and values
	failed   []promise.Rollback   // after ErrUnknownOutcome
	lastRead map[string][]string  // by machine
	calls    map[string]int       // by machine
	unsure   map[string][]bool    // by machine: whether its next transactions, whose outcome is unknown, are committed
}

// lock locks the database. The caller must not wait before it unlocks, because a kill could come then.
func (db *DB) lock() (unlock func()) {
	db.mu.Lock()
	if db.values == nil {
		db.values, db.calls, db.unsure, db.lastRead = map[string]*string{}, map[string]int{}, map[string][]bool{}, map[string][]string{}
	}
	return db.mu.Unlock
}

// Committed returns the log of the reads and the committed transactions.
func (db *DB) Committed() []*wiretap.Statement {
	defer db.lock()()
	return slices.Clip(db.log)
}

// Numbers returns the values that are integers.
func (db *DB) Numbers() map[int64]bool {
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

// RolledBack returns the transactions with an unknown outcome that have not committed.
func (db *DB) RolledBack() []promise.Rollback {
	defer db.lock()()
	return slices.Clone(db.failed)
}

// Disconnect breaks the connections of the machines that a fault has separated from the rest.
func (db *DB) Disconnect(s run.Struck) {
	isRest := func(t faults.Target) bool { return t.Node == faults.Rest }
	if f := s.Fault; (f.Action == faults.Cut || f.Action == faults.Reset) && slices.ContainsFunc(f.Right, isRest) {
		defer db.lock()()
		for _, machine := range s.Nodes {
			db.unsure[machine] = []bool{false, true}
		}
	}
}

// Reconnect ends the effect of Disconnect.
func (db *DB) Reconnect() {
	defer db.lock()()
	clear(db.unsure)
}

// CallsOf counts the transactions of some machines.
func (db *DB) CallsOf(machines []string) (n int) {
	defer db.lock()()
	for _, machine := range machines {
		n += db.calls[machine]
	}
	return n
}
