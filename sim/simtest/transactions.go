package simtest

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/client"
	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
)

// Operation is the result of a client call that takes time, such as a commit. In a service, the call blocks, so the
// result is available as soon as it returns. In the test function, the call returns immediately; wait with
// c.Await(op.Settled()).
type Operation struct {
	c *Cluster
	a *scripted.Asked
}

// Settled holds once the operation has a result.
func (o *Operation) Settled() Condition {
	return Condition{what: "a result of the " + o.a.What, holds: func(*Cluster) bool { return o.a.Done() }}
}

// Done reports whether the operation has a result.
func (o *Operation) Done() bool {
	defer o.c.own()()
	return o.a.Done()
}

// OK reports whether the operation succeeded.
func (o *Operation) OK() bool {
	defer o.c.own()()
	return o.a.OK()
}

// Unknown reports whether the operation may or may not have had an effect, because no response
// arrived.
func (o *Operation) Unknown() bool {
	defer o.c.own()()
	return o.a.Done() && !o.a.OK() && o.a.Outcome == history.Info
}

// Err returns the reason why the operation failed. It is nil if the operation succeeded or has
// no result yet.
func (o *Operation) Err() error {
	defer o.c.own()()
	return o.a.Err
}

// TransactionalProducer sends records in transactions. When its process starts, it fences the
// older producer with the same transactional.id and ends its open transaction
// (initTransactions).
type TransactionalProducer struct {
	p *Producer // the records of all transactions
	t *scripted.TransactionalProducer

	latest *transaction
}

// transaction has the calls that tried to end a transaction.
type transaction struct {
	commits []*scripted.Asked
	abort   *scripted.Asked // the latest one, or nil
}

// broken returns the latest call that tried to end a transaction, if that has failed. x may be nil.
func (x *transaction) broken() *scripted.Asked {
	if x == nil {
		return nil
	}
	last := x.abort
	if last == nil && len(x.commits) > 0 {
		last = x.commits[len(x.commits)-1]
	}
	if last == nil || last.OK() {
		return nil
	}
	return last
}

// state returns what the producer knows of the transaction, or nil if x is nil.
func (x *transaction) state() *wiretap.Txn {
	switch {
	case x == nil:
		return nil
	case slices.ContainsFunc(x.commits, (*scripted.Asked).OK):
		return &wiretap.Txn{State: wiretap.TxnCommitted}
	case slices.ContainsFunc(x.commits, func(a *scripted.Asked) bool { return a.Outcome != history.Fail }):
		return &wiretap.Txn{State: wiretap.TxnEnding}
	case x.abort != nil && x.abort.OK():
		return &wiretap.Txn{State: wiretap.TxnAborted, Ended: time.Duration(x.abort.At)}
	}
	return &wiretap.Txn{State: wiretap.TxnOpen}
}

// TransactionalProducer starts a transactional producer on its own node, which faults can target by name. Options
// change its configuration, as for [Cluster.Producer].
func (c *Cluster) TransactionalProducer(name, transactionalID string, change ...func(*client.ProducerConfig)) *TransactionalProducer {
	defer c.own()()
	c.call("TransactionalProducer %s with transactional.id %s", name, transactionalID)
	c.newClient(name)
	t, err := c.stage.TransactionalProducer(name, transactionalID, watchDurations(c, change)...)
	c.must(err)
	p := &Producer{c: c, p: t.Producer(), txns: t, required: -1}
	c.producers = append(c.producers, p)
	c.startedWorker()
	return &TransactionalProducer{p: p, t: t}
}

// Begin starts a transaction. The previous one must have ended. Kafka errors, such as a fenced producer, are reported
// by the operations that follow.
func (t *TransactionalProducer) Begin() {
	defer t.p.c.own()()
	t.p.c.call("%s begins a transaction", t.name())
	t.use("Begin", t.t.Begin())
	t.latest = &transaction{}
}

// use ends the function after a call that is not allowed in the state of the producer.
func (t *TransactionalProducer) use(call string, err error) {
	if err != nil {
		t.p.c.fatal(t.p.c.where(), "%s of %s: %v", call, t.name(), err)
	}
}

// Send sends a record in the open transaction, see Producer.Send.
func (t *TransactionalProducer) Send(topic, key, value string) *Sent {
	return t.SendTo(topic, -1, key, value)
}

// SendTo is Send with a given partition.
func (t *TransactionalProducer) SendTo(topic string, partition int, key, value string) *Sent {
	return t.SendRecord(recordTo(topic, partition, key, value))
}

// SendOffsets adds the consumer's current offsets to the open transaction, like sendOffsetsToTransaction. The consumer
// must use [ManualCommit]. It should also use [ManualPoll], so that the offsets cover only the records that Poll
// returned. If the consumer has since been killed or lost its partitions, the commit fails.
func (t *TransactionalProducer) SendOffsets(of *GroupConsumer) *Operation {
	defer t.p.c.own()()
	t.p.c.call("%s sends the offsets of %s", t.name(), of.g.Name())
	t.p.c.noteStep()
	t.p.c.noteCommit()
	a, err := t.t.SendOffsets(of.g)
	t.use("SendOffsets", err)
	return t.p.c.operation(a)
}

// SendOffsetsUnfenced is SendOffsets without group fencing (KIP-447), like the old sendOffsetsToTransaction(offsets,
// groupId) or new ConsumerGroupMetadata(groupId). The coordinator gets no member id and no generation, so it also
// accepts the offsets of a consumer that has lost its partitions, and records can be processed twice.
func (t *TransactionalProducer) SendOffsetsUnfenced(of *GroupConsumer) *Operation {
	defer t.p.c.own()()
	t.p.c.call("%s sends the offsets of %s without its generation", t.name(), of.g.Name())
	t.p.c.noteStep()
	t.p.c.noteCommit()
	a, err := scripted.SendOffsetsUnfenced(t.t, of.g)
	t.use("SendOffsetsUnfenced", err)
	return t.p.c.operation(a)
}

// Commit commits the open transaction. If it fails, the transaction is still open or its outcome is unknown: call
// Abort, or Restart, which is safe after any error. As in Java, after a timeout (kerr.RequestTimedOut) you can retry
// Commit, but Abort fails.
func (t *TransactionalProducer) Commit() *Operation { return t.end("Commit", true) }

// Abort aborts the open transaction. It fails after an error that requires a new producer, such as a commit that got no
// response. In that case call Restart, or return the error from the service. You can retry an Abort that timed out.
func (t *TransactionalProducer) Abort() *Operation { return t.end("Abort", false) }

func (t *TransactionalProducer) end(call string, commit bool) *Operation {
	defer t.p.c.own()()
	t.p.c.call("%s: %s", t.name(), call)
	t.p.c.noteStep()
	a, err := t.t.End(commit)
	if errors.Is(err, client.ErrNoTransaction) && t.latest.broken() != nil {
		failed := *t.latest.broken()
		if commit || t.latest.abort != nil { // a loop that repeats a call with an unknown result must end
			failed.Outcome, failed.Err = history.Fail, fmt.Errorf("%w: %w", client.ErrFenced, failed.Err)
		}
		return t.p.c.operation(&failed)
	}
	t.use(call, err)
	if commit {
		t.latest.commits = append(t.latest.commits, a)
	} else {
		t.latest.abort = a
	}
	return t.p.c.operation(a)
}

// Restart replaces the producer with a new one that has the same settings, as an application does after a fatal error.
// The new producer ends the open transaction.
func (t *TransactionalProducer) Restart() {
	defer t.p.c.own()()
	t.p.c.call("%s creates a new producer", t.name())
	t.t.Restart()
}

// Close aborts the open transaction and ends the producer. It waits for that, for at most 30 seconds.
func (t *TransactionalProducer) Close() { t.p.Close() }

// Committed returns the records of all transactions that were committed, in the order of
// sending. It does not contain those of a commit with an unknown result.
func (t *TransactionalProducer) Committed() []*Sent {
	defer t.p.c.own()()
	return xslices.Filter(t.p.sent, func(s *Sent) bool {
		_, ok := t.p.ackedAt(s)
		return ok
	})
}

func (t *TransactionalProducer) name() string        { return t.t.Name() }
func (t *TransactionalProducer) producer() *Producer { return t.p }
func (t *TransactionalProducer) acks() int           { return t.t.Commits() }

func (p *Producer) name() string        { return p.p.Name() }
func (p *Producer) acks() int           { return p.p.Acked() }
func (p *Producer) producer() *Producer { return p }
