package fencing

import (
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/model/traffic"
	"trial/clock"
	"trial/engine/kafka/view"
)

const producerAnswers = accepted | fencedProducer | otherProducer | invalidTxnState | concurrent

// lastEpoch is the highest epoch that a producer gets. After it comes a new producer id.
const lastEpoch = math.MaxInt16 - 1

// producer is the claim of a request to a transaction coordinator.
type producer struct {
	key      kmsg.Key
	txn      string
	id       int64
	epoch    int16
	commits  bool // EndTxn
	bumps    bool // EndTxn of transaction.version 2
	verifies bool // AddPartitionsToTxn that adds nothing
}

func (c *producer) say() *checks.Sentence {
	return checks.Say("transactional id %q (producer id %d, producer epoch %d)", c.txn, c.id, c.epoch)
}

func producerOf(req kmsg.Request) claim {
	var c producer
	switch r := req.(type) {
	case *kmsg.InitProducerIDRequest:
		c = producer{txn: traffic.Text(r.TransactionalID), id: r.ProducerID, epoch: r.ProducerEpoch}
	case *kmsg.AddOffsetsToTxnRequest:
		c = producer{txn: r.TransactionalID, id: r.ProducerID, epoch: r.ProducerEpoch}
	case *kmsg.EndTxnRequest:
		c = producer{txn: r.TransactionalID, id: r.ProducerID, epoch: r.ProducerEpoch, commits: r.Commit, bumps: r.Version >= 5}
	case *kmsg.AddPartitionsToTxnRequest:
		c = producer{txn: r.TransactionalID, id: r.ProducerID, epoch: r.ProducerEpoch}
		if len(r.Transactions) == 1 {
			t := &r.Transactions[0]
			c = producer{txn: t.TransactionalID, id: t.ProducerID, epoch: t.ProducerEpoch, verifies: t.VerifyOnly}
		}
	}
	if c.txn == "" {
		return nil
	}
	c.key = kmsg.Key(req.Key())
	return &c
}

// txn is a transactional id on one coordinator.
type txn struct {
	// states are its records from the latest committed one on. Any of them may decide.
	states []bytes.TxnState
	// retry is the answer to InitProducerId with the epoch before the latest one. It depends on who has caused that
	// epoch, which is not in the log (TransactionMetadata.lastProducerEpoch).
	retry answers
}

func (m *Model) onTxnLog(now clock.Instant, node int32, f *view.CoordinatorLog) {
	co := m.txns.OnLog(now, node, f)
	if co == nil {
		return
	}
	co.Read(f, func(rec *bytes.Record) {
		s, ok := bytes.DecodeTxn(rec)
		if !ok {
			return
		}
		if f.Step == view.CoordinatorReads {
			co.State[s.ID] = &txn{states: []bytes.TxnState{s}, retry: accepted | fencedProducer}
			return
		}
		if co.State[s.ID] == nil {
			co.State[s.ID] = &txn{states: []bytes.TxnState{{Removed: true}}}
		}
		t := co.State[s.ID]
		was := t.states[len(t.states)-1]
		t.states = append(t.states, s)
		switch {
		case prepared(&s) && s.ClientVersion >= 2: // also after a timeout: the producer can go on (KIP-890)
			t.retry = accepted
		case s.State == bytes.TxnOngoing || s.ProducerID != was.ProducerID || s.ProducerEpoch != was.ProducerEpoch:
			t.retry = accepted | fencedProducer
		}
	})
}

func (m *Model) txnOn(node int32, id string) *txn {
	if co := m.txns.Of(node, id); co != nil {
		return co.State[id]
	}
	return nil
}

// onTxnCommitted drops the states before a committed one. T9 compares the fact with the log.
func (m *Model) onTxnCommitted(node int32, f *view.TxnChanged) {
	t := m.txnOn(node, f.Txn.ID)
	if t == nil {
		return
	}
	i := slices.IndexFunc(t.states[1:], func(s bytes.TxnState) bool {
		return s.Removed == f.Removed && (f.Removed || s.ProducerEpoch == f.Txn.ProducerEpoch && kmsg.TransactionState(s.State).String() == f.Txn.State)
	})
	t.states = t.states[i+1:]
}

// noteInit notes who has caused an epoch. Only a producer that has raised its own one may repeat the request (KIP-360).
func (m *Model) noteInit(x *traffic.Exchange, c *producer) {
	r, ok := x.Response.(*kmsg.InitProducerIDResponse)
	t := m.txnOn(x.Node, c.txn)
	if !ok || t == nil || r.ErrorCode != 0 {
		return
	}
	switch s := &t.states[len(t.states)-1]; {
	case s.State != bytes.TxnEmpty || s.ProducerID != r.ProducerID || s.ProducerEpoch != r.ProducerEpoch:
	case c.id == r.ProducerID:
		t.retry = accepted
	case c.id < 0:
		t.retry = fencedProducer
	}
}

func prepared(s *bytes.TxnState) bool {
	return s.State == bytes.TxnPrepareCommit || s.State == bytes.TxnPrepareAbort
}

func completed(s *bytes.TxnState) bool {
	return s.State == bytes.TxnCompleteCommit || s.State == bytes.TxnCompleteAbort
}

func (c *producer) decide(m *Model, node int32) (d decision) {
	co := m.txns.Of(node, c.txn)
	if co == nil {
		return decision{allowed: anything}
	}
	d.log = co.Partition
	t := co.State[c.txn]
	if t == nil {
		t = &txn{states: []bytes.TxnState{{Removed: true}}}
	}
	for i := range t.states {
		d.allowed |= c.answersIn(&t.states[i], t.retry)
	}
	// A producer must wait only while a change is uncommitted, or a transaction ends. InitProducerId ends an open one.
	if s := &t.states[0]; len(t.states) > 1 || prepared(s) || c.key == kmsg.InitProducerID && s.State == bytes.TxnOngoing {
		d.allowed |= concurrent
	}
	if s := &t.states[0]; !s.Removed && s.ProducerID == c.id && s.ProducerEpoch != c.epoch {
		d.value, d.future, d.has = producerEpoch, c.epoch > s.ProducerEpoch, int32(s.ProducerEpoch)
	}
	return d
}

// answersIn follows TransactionCoordinator. The empty set leaves errors such as CONCURRENT_TRANSACTIONS.
func (c *producer) answersIn(s *bytes.TxnState, retry answers) answers {
	inits, previous := c.key == kmsg.InitProducerID, int32(c.epoch) == int32(s.ProducerEpoch)-1
	switch {
	case inits && (s.Removed || c.id < 0):
		return accepted
	case s.Removed:
		return otherProducer
	case c.id != s.ProducerID && c.epoch >= lastEpoch && (inits || c.bumps): // it may have missed its new producer id
		return producerAnswers
	case c.id >= 0 && c.id == s.NextID && prepared(s) && !c.verifies:
		return 0
	case c.id != s.ProducerID && inits:
		return fencedProducer
	case c.id != s.ProducerID:
		return otherProducer
	case previous && inits:
		return retry
	case previous && c.bumps && (prepared(s) || completed(s)):
		return c.repeatedEnd(s)
	case c.epoch != s.ProducerEpoch:
		return fencedProducer
	case c.key == kmsg.EndTxn:
		return c.end(s)
	case prepared(s), c.verifies && s.State != bytes.TxnOngoing:
		return 0
	}
	return accepted
}

// end is the answer to EndTxn in the current epoch.
func (c *producer) end(s *bytes.TxnState) answers {
	switch {
	case s.State == bytes.TxnOngoing:
		return accepted
	case !c.bumps:
		return c.repeatedEnd(s)
	case prepared(s):
		return 0
	case c.commits:
		return invalidTxnState
	}
	return accepted // the producer cannot know whether its transaction has begun
}

// repeatedEnd is the answer to EndTxn for a transaction that has ended.
func (c *producer) repeatedEnd(s *bytes.TxnState) answers {
	committed := s.State == bytes.TxnPrepareCommit || s.State == bytes.TxnCompleteCommit
	switch {
	case s.State == bytes.TxnEmpty || committed != c.commits:
		return invalidTxnState
	case prepared(s):
		return 0
	}
	return accepted
}
