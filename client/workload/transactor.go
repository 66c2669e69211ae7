package workload

import (
	"strconv"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/engine"
)

// TransactorSettings are the settings of a transactor.
type TransactorSettings struct {
	SendSettings
	TxnSettings
	Rate        int // records per second within a transaction
	Records     int // maximum per transaction
	RecordBytes int // size of a value
	Aborts      int // one transaction in so many is aborted; 0: none
	// Accounts is the number of accounts. The records are then transfers between them: Records
	// transfers in a transaction, two records each. 0: no transfers.
	Accounts int
}

// transactor writes transactions with several records in several partitions, and aborts some of
// them.
type transactor struct {
	*program
	cfg                TransactorSettings
	p                  *RecordedProducer
	counter            uint64
	txn                int64
	left               int  // records to send in the current transaction
	transferIncomplete bool // one half of a transfer was not sent
	stopped            bool
	idle               bool
}

func (w *transactor) boot() (err error) {
	w.idle = true
	if w.p, err = NewRecordedProducer(w.h, w.run.History, w.run.Instance(), w.txnConfig(&w.cfg.SendSettings, &w.cfg.TxnSettings)); err != nil {
		return err
	}
	for _, t := range w.topics() {
		w.p.Cluster().Want(t)
	}
	return nil
}

func (w *transactor) begin() {
	w.idle = false
	w.p.InitTransactions(func(r client.TxnResult) {
		if r.Outcome != history.OK {
			w.restart(r.Err)
			return
		}
		w.idle = true
		w.next()
	})
}

// restart continues with a new producer that has the same transactional id.
func (w *transactor) restart(err error) {
	if w.ended {
		return
	}
	w.h.Logf(engine.Info, "transactor restarts its producer: %v", err)
	w.reportFatal(err)
	w.p.Abandon()
	if err := w.boot(); err != nil {
		w.end(err)
		return
	}
	if w.over() || w.stopped {
		return
	}
	w.after(w.jittered(200*clock.Millisecond), w.begin)
}

// next opens a transaction after a random time around Every.
func (w *transactor) next() {
	if w.over() || w.stopped {
		w.stopped = true
		return
	}
	w.after(w.jittered(w.common.Every), func() {
		var err error
		if w.txn, err = w.beginTxn(w.p); err != nil {
			w.restart(err)
			return
		}
		w.idle, w.transferIncomplete = false, false
		w.left = int(w.rng.Between(1, int64(max(w.cfg.Records, 1))))
		w.send()
	})
}

// send sends the records of a transaction, one after the other, and ends the transaction.
func (w *transactor) send() {
	if w.left == 0 {
		w.finish(!w.transferIncomplete && !(w.cfg.Aborts > 0 && w.rng.Chance(1, int64(w.cfg.Aborts))))
		return
	}
	w.left--
	if w.cfg.Accounts > 0 {
		w.transfer()
	} else {
		topic, partition := w.part(w.rng.Pick(w.numParts()))
		w.put(topic, partition, nil, 0)
	}
	w.after(w.jittered(clock.Ms(int64(max(1000/max(w.cfg.Rate, 1), 1)))), w.send)
}

// transfer moves an amount from one account to another. All records of an account are in one
// partition and have its name as their key.
func (w *transactor) transfer() {
	amount := int32(w.rng.Between(1, 100))
	for _, a := range []int32{-amount, amount} {
		n := w.rng.Pick(w.cfg.Accounts)
		topic := n % w.numTopics()
		key := strconv.AppendInt([]byte("a"), int64(n), 10)
		if !w.put(topic, client.KeyPartition(key, int32(w.partitionsOf(topic))), key, a) {
			w.transferIncomplete = true // half a transfer must not be committed
		}
	}
}

// put sends one record. It returns false if the metadata does not have its partition yet. A record
// with a key is a transfer, and its value is the amount.
func (w *transactor) put(topic int, partition int32, key []byte, amount int32) bool {
	t, ok := w.p.Cluster().Topic(w.topicName(topic))
	if !ok || partition >= t.Partitions {
		return false
	}
	w.counter++
	id := history.MakeID(w.p.Instance, w.counter)
	m := &client.Message{Topic: t.Name, Partition: partition, Key: key, TimestampMs: w.h.WallMs(), Done: func(*client.Message, client.Result) {}}
	if key == nil {
		special := w.choose(&w.cfg.DataSettings, true)
		m.Key = special.Key
		special.Fill(m, w.run.InValue(id), t.ID, w.cfg.RecordBytes)
	} else {
		m.Value = history.WrapPayload(nil, w.run.InValue(id), history.TopicID(t.ID), partition, strconv.AppendInt(nil, int64(amount), 10))
	}
	w.p.Send(m, history.Event{Txn: w.txn, Amount: amount})
	return true
}

func (w *transactor) finish(commit bool) {
	w.p.EndTransaction(w.txn, commit, func(r client.TxnResult) {
		switch {
		case r.Outcome == history.OK:
			w.idle = true
			w.next()
		case r.MustAbort && commit:
			w.finish(false)
		default:
			w.restart(r.Err)
		}
	})
}

func (w *transactor) finished() bool { return w.idle && (w.over() || w.stopped) }

func (w *transactor) close(then func()) {
	w.stopped = true
	if w.p != nil {
		w.p.Close()
	}
	then()
}
