package load

import (
	"fmt"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/client"
	"trial/clock"
	"trial/sim/cluster/scripted"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/spec"
)

// transactions sends the records of the loads with a second producer. Only one of the two has records in flight, so they keep their order.
type transactions struct {
	producer *scripted.TransactionalProducer
	ready    bool // an empty transaction has shown that the cluster supports them
	ticking  bool
	until    time.Duration
	queue    []queued
	aborts   int          // that are due
	current  *transaction // nil between two
	aborted  []SentRecord
}

// queued is a record that waits for the next transaction.
type queued struct {
	load   *spec.Load
	record spec.Template
	unit   *Unit
}

type transaction struct {
	wiretap.Txn
	records []SentRecord
	commits bool
	end     *scripted.Asked // nil while its records have no results
}

// seen returns the transaction as stories see it. x may be nil.
func (x *transaction) seen() *wiretap.Txn {
	if x == nil {
		return nil
	}
	return &x.Txn
}

const (
	// transactor is the node and the transactional id of the producer.
	transactor = "trial_" + spec.LoadNode
	// transactionStep is the time between two steps of that producer.
	transactionStep = 20 * time.Millisecond
	// firstTransaction is enough for the brokers to create and load the log of transactions.
	firstTransaction = 2 * time.Second
)

func (t *Traffic) beginTransactions(in *rounds.Injection) {
	x := &t.txns
	if x.producer == nil {
		var err error
		x.producer, err = t.w.Stage.TransactionalProducer(transactor, transactor, t.configure)
		if err != nil {
			t.w.Abort(err)
			return
		}
		t.transact(nil, true)
	}
	x.until = max(x.until, t.w.Now()+time.Duration(in.For))
	if in.Action == service.AbortedRecord {
		x.aborts++
	}
	t.w.At(t.w.Now()+max(time.Duration(in.For), firstTransaction), func() {
		if !x.ready {
			in.Explain("the workload's producer could not begin a transaction")
		}
	})
	if !x.ticking {
		t.stepTransactions()
	}
}

// inTransactions reports whether the next record must wait for a transaction.
func (t *Traffic) inTransactions() bool {
	return t.txns.ready && t.w.Now() < t.txns.until || t.txns.pending() > 0
}

func (x *transactions) pending() int {
	if x.current == nil {
		return len(x.queue)
	}
	return len(x.queue) + len(x.current.records)
}

func (t *Traffic) stepTransactions() {
	x := &t.txns
	switch c := x.current; {
	case c != nil && c.end != nil && c.end.Done():
		t.endTransaction(c)
	case c != nil && c.end == nil && x.producer.Producer().Open() == 0: // an earlier abort would drop its record
		var err error
		c.end, err = x.producer.End(c.commits)
		t.w.Abort(err)
		if c.commits {
			c.State, c.Asked = wiretap.TxnEnding, t.w.Now()
		}
	case c != nil || t.producer.Open() > 0:
	case x.aborts > 0:
		x.aborts--
		k := slices.IndexFunc(t.w.Spec.Loads, (*spec.Load).CanAbort)
		t.transact([]queued{{load: t.w.Spec.Loads[k], record: t.extraRecord(k, false)}}, false)
		x.aborted = append(x.aborted, x.current.records...)
	case len(x.queue) > 0:
		t.transact(x.queue, true)
		x.queue = nil
	}
	x.ticking = x.current != nil || x.aborts+len(x.queue) > 0 || t.w.Now() < x.until
	if x.ticking {
		t.w.At(t.w.Now()+transactionStep, t.stepTransactions)
	}
}

// transact begins a transaction, and sends its records.
func (t *Traffic) transact(records []queued, commits bool) {
	c := &transaction{commits: commits}
	t.txns.current = c
	t.w.Abort(t.txns.producer.Begin())
	for _, q := range records {
		c.records = append(c.records, t.produceIn(c, q.load, q.record, q.unit, t.partitionFor(q.load, q.unit)))
	}
}

func (x *transactions) send(topic string, partition int32, key, value []byte, headers []client.Header, skew clock.Duration) *scripted.Sent {
	sent, _ := scripted.SendInTransaction(x.producer, topic, partition, key, value, headers, skew) // transact has begun one
	return sent
}

// endTransaction gives the units their results. Promises cover them only after a commit.
func (t *Traffic) endTransaction(c *transaction) {
	x := &t.txns
	x.current, x.ready = nil, x.ready || c.end.OK()
	switch {
	case !c.commits:
		c.State, c.Ended = wiretap.TxnAborted, t.w.Now()
	case c.end.OK():
		c.State, c.Ended = wiretap.TxnCommitted, t.w.Now()
		t.open = append(t.open, c.records...)
	default:
		for _, s := range c.records {
			t.endUnit(s.unit, UnitUnknown, fmt.Sprint(c.end.Err))
		}
	}
	if !c.end.OK() {
		x.producer.Restart()
	}
}

// Aborted returns the records that the load of a topic has aborted on purpose. They must have no effect.
func (t *Traffic) Aborted(topic string) (list promise.Records) {
	for _, s := range t.txns.aborted {
		if s.Topic == topic {
			list = append(list, t.w.Decoded(s.Record()))
		}
	}
	return list
}
