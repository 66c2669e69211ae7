package scripted

import (
	"errors"
	"slices"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
)

// Errors of a TransactionalProducer for calls that are not allowed in its state.
var (
	ErrNoTransaction   = client.ErrNoTransaction
	ErrOpenTransaction = client.ErrOpenTransaction
)

// TransactionalProducer is a producer with a transactional.id that the caller of a Stage controls. Each
// incarnation first fences its predecessor, which ends the open transaction (KafkaProducer.initTransactions).
type TransactionalProducer struct {
	s   *Clients
	p   Producer
	txn *transaction // the latest one, nil before the first

	committed map[int64]clock.Instant // by the number in the history
}

// transaction is one transaction, as the caller sees it.
type transaction struct {
	by      *txnProgram
	closed  bool   // it has ended, or only a new producer can end it
	ending  *Asked // the latest Commit or Abort
	err     error  // why it cannot be committed; nil if it can
	number  int64  // in the history
	records []*Sent

	commits  bool // ending is a commit
	timedOut bool // ending has closed it by a timeout, so the caller may repeat that call
}

// TransactionalProducer starts a transactional producer on its own node. The functions in change edit its
// configuration, which starts with Kafka's defaults.
func (s *Clients) TransactionalProducer(name, transactionalID string, change ...func(*client.ProducerConfig)) (*TransactionalProducer, error) {
	t := &TransactionalProducer{}
	if err := s.startTransactional(t, name, transactionalID, change); err != nil {
		return nil, err
	}
	return t, nil
}

func (s *Clients) startTransactional(t *TransactionalProducer, name, transactionalID string, change []func(*client.ProducerConfig)) error {
	t.s, t.committed = s, map[int64]clock.Instant{}
	set := func(c *client.ProducerConfig) { c.TransactionalID = transactionalID }
	newProgram := func() program { return &txnProgram{producerProgram: producerProgram{p: &t.p}, t: t} }
	if err := s.startProducer(&t.p, name, workload.Transactor, newProgram, slices.Concat([]func(*client.ProducerConfig){set}, change)); err != nil {
		return err
	}
	check := clock.Ms(s.w.Plan.SettingOr("transaction.abort.timed.out.transaction.cleanup.interval.ms", 10_000))
	s.panel.AddTransactions(t.p.cfg.TransactionTimeout + check)
	return nil
}

// Name returns the name of the producer's node.
func (t *TransactionalProducer) Name() string { return t.p.node.Name }

// Producer returns the results of the records of all transactions. Do not send with it.
func (t *TransactionalProducer) Producer() *Producer { return &t.p }

func (t *TransactionalProducer) program() *txnProgram {
	l, _ := t.p.node.Program.(*txnProgram)
	return l
}

// Begin begins a transaction (beginTransaction). It returns an error if the previous one is still open. All other
// errors are results of the operations of the transaction.
func (t *TransactionalProducer) Begin() error {
	if t.txn != nil && !t.txn.closed {
		return ErrOpenTransaction
	}
	x := &transaction{by: t.program()}
	t.txn = x
	if x.by == nil || !t.p.node.Call(func() { x.by.begin(x) }) {
		x.fail(ErrDown)
	}
	return nil
}

// fail notes the first reason why a transaction cannot be committed.
func (x *transaction) fail(err error) {
	if x.err == nil {
		x.err = err
	}
}

// Send sends a record in the open transaction, see Producer.Send.
func (t *TransactionalProducer) Send(topic string, partition int32, key, value []byte) (*Sent, error) {
	return SendInTransaction(t, topic, partition, key, value, nil, 0)
}

// SendInTransaction is Producer.SendSkewed for the open transaction of a producer.
func SendInTransaction(t *TransactionalProducer, topic string, partition int32, key, value []byte, headers []client.Header, skew clock.Duration) (*Sent, error) {
	x := t.txn
	if x == nil || x.closed && x.ending != nil {
		return nil, ErrNoTransaction
	}
	m := t.p.newRecord(topic, partition, key, value, headers, skew)
	x.records = append(x.records, m)
	if x.by == nil || x.by != t.program() || !t.p.node.Call(func() { x.by.sendIn(x, m) }) {
		t.p.done(m, t.s.w.Now(), history.Fail, -1, ErrDown)
		x.fail(ErrDown)
		return m, nil
	}
	x.by.unfinished = append(x.by.unfinished, m)
	return m, nil
}

// SendOffsets adds the offsets after the records that a consumer has received to the open transaction
// (sendOffsetsToTransaction). With ManualPoll, these are the records that Poll has returned.
func (t *TransactionalProducer) SendOffsets(g *GroupConsumer) (*Asked, error) {
	return t.askOffsets(g, g.state())
}

// SendOffsetsUnfenced is TransactionalProducer.SendOffsets as before KIP-447: the request names only the group.
func SendOffsetsUnfenced(t *TransactionalProducer, g *GroupConsumer) (*Asked, error) {
	state := g.state()
	if state.as != nil {
		state.as = &client.GroupMember{Group: g.Group(), Generation: -1}
	}
	return t.askOffsets(g, state)
}

func (t *TransactionalProducer) askOffsets(g *GroupConsumer, state polledState) (*Asked, error) {
	return t.ask("offsets of "+g.Name()+" in a transaction of "+t.Name(), func(l *txnProgram, x *transaction, a *Asked) { l.sendOffsets(x, g, state, a) })
}

// End commits or aborts the open transaction (commitTransaction, abortTransaction). If a commit fails and Open is
// still true, the caller must abort. After a timeout it may repeat the same call.
func (t *TransactionalProducer) End(commit bool) (*Asked, error) {
	what := map[bool]string{true: "commit of ", false: "abort of "}[commit] + t.Name()
	if x := t.txn; x != nil && x.timedOut && x.commits == commit {
		x.closed, x.timedOut, x.by.broken = false, false, nil
	}
	a, err := t.ask(what, func(l *txnProgram, x *transaction, a *Asked) { l.endTransaction(x, commit, a) })
	if err == nil {
		t.txn.ending, t.txn.commits = a, commit
	}
	return a, err
}

// Committed returns when the commit of a record's transaction was acknowledged. ok is false if it was not.
func (t *TransactionalProducer) Committed(m *Sent) (at clock.Instant, ok bool) {
	at, ok = t.committed[m.txn]
	return at, ok
}

// Commits returns the number of transactions whose commit was acknowledged.
func (t *TransactionalProducer) Commits() int { return len(t.committed) }

// Open reports whether a transaction is open, so that the caller must end it.
func (t *TransactionalProducer) Open() bool { return t.txn != nil && !t.txn.closed }

func (t *TransactionalProducer) ask(what string, do func(*txnProgram, *transaction, *Asked)) (*Asked, error) {
	x := t.txn
	switch {
	case x == nil || x.closed && x.ending != nil:
		return nil, ErrNoTransaction
	case x.ending != nil && !x.ending.Done():
		return nil, errors.New("the transaction is ending: wait for the result of the commit or abort")
	}
	a := &Asked{What: what, Offset: -1}
	if x.by == nil || x.by != t.program() || !t.p.node.Call(func() { do(x.by, x, a) }) {
		x.fail(ErrDown)
		x.closed = true // the next incarnation ends it
		a.end(t.s.w.Now(), workload.OutcomeOf(x.err, false), x.err)
		return a, nil
	}
	x.by.open = append(x.by.open, a)
	return a, nil
}

// Restart closes the producer and creates another one with the same settings, as a program does after an error
// that it cannot handle. The new producer ends the open transaction.
func (t *TransactionalProducer) Restart() {
	if l := t.program(); l != nil {
		old := l.takeCalls()
		t.p.node.Call(func() { l.restart(old) })
	}
	if t.txn != nil {
		t.txn.closed, t.txn.timedOut = true, false
	}
}
