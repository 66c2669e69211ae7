package scripted

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/engine"
)

// txnProgram is one incarnation of a TransactionalProducer.
type txnProgram struct {
	producerProgram
	t      *TransactionalProducer
	starts int   // number of producers that this process has created
	ready  bool  // initTransactions has succeeded
	broken error // the producer cannot be used any more
	closes bool  // the process is ending

	steps   []step // calls of the caller that wait, in order
	running bool   // the first step is in progress
	endSent *Asked // the commit or abort that was sent

	stepTimer, endTimer, exitTimer engine.Timer
}

// step is a call of the caller. It calls next when the following call may start.
type step func(next func())

// Boot starts the client.
func (l *txnProgram) Boot(h engine.Host) {
	l.boot(h)
	l.stepTimer.Fire, l.exitTimer.Fire = l.run, l.exit
	l.create()
	l.startLoad()
}

// calls are the calls of the caller that have no result.
type calls struct {
	records []*Sent
	asked   []*Asked
	txn     *transaction
}

// takeCalls removes the calls so far, so that they can be ended without the later ones.
func (l *txnProgram) takeCalls() calls {
	c := calls{l.unfinished, l.open, l.t.txn}
	l.unfinished, l.open = nil, nil
	return c
}

// restart continues with another producer.
func (l *txnProgram) restart(old calls) {
	if l.c != nil {
		l.c.Abandon()
	}
	l.abandon(old)
	if !l.closes {
		l.create()
	}
}

// create creates a producer and initializes it.
func (l *txnProgram) create() {
	l.h.StopTimer(&l.endTimer)
	l.starts++
	l.ready, l.broken, l.steps, l.running = false, nil, nil, false
	cfg := l.p.cfg
	cfg.Stream += strconv.Itoa(l.starts)
	if l.start(cfg); l.c != nil {
		l.initialize()
	}
}

// initialize repeats initTransactions after a timeout, as its documentation recommends.
func (l *txnProgram) initialize() {
	c := l.c
	c.InitTransactions(func(r client.TxnResult) {
		switch {
		case l.c != c:
		case r.Outcome == history.OK:
			l.ready = true
			l.run()
		case errors.Is(r.Err, kerr.RequestTimedOut):
			l.initialize()
		default:
			l.breakWith(r.Err)
			l.run()
		}
	})
}

// breakWith notes the error after which only another producer can continue, such as ProducerFenced.
func (l *txnProgram) breakWith(err error) {
	if l.broken == nil {
		l.broken = err
	}
}

// do runs a call of the caller after all earlier ones.
func (l *txnProgram) do(s step) {
	l.steps = append(l.steps, s)
	l.run()
}

func (l *txnProgram) run() {
	for len(l.steps) > 0 && !l.running && (l.ready || l.broken != nil) {
		s := l.steps[0]
		l.steps, l.running = l.steps[1:], true
		c := l.c
		s(func() {
			if l.c == c {
				l.running = false
				l.h.SetTimer(&l.stepTimer, l.h.Now())
			}
		})
	}
}

func (l *txnProgram) begin(x *transaction) {
	l.do(func(next func()) {
		defer next()
		err := l.broken
		if err == nil {
			x.number, err = l.c.BeginTransaction()
		}
		if err != nil {
			x.fail(err)
		}
	})
}

func (l *txnProgram) sendIn(x *transaction, m *Sent) {
	l.do(func(next func()) {
		defer next()
		if x.number == 0 {
			l.p.done(m, l.h.Now(), history.Fail, -1, x.err)
			return
		}
		if x.err != nil {
			l.c.FailTransaction()
		}
		m.txn = x.number
		l.take(m, x)
	})
}

// sendOffsets sends the offsets of a consumer. If its process was killed or has lost its partitions, the
// coordinator rejects them.
func (l *txnProgram) sendOffsets(x *transaction, g *GroupConsumer, state polledState, a *Asked) {
	l.do(func(next func()) {
		if state.as == nil && !g.cfg.ManualPoll {
			x.fail(ErrDown)
		}
		var moved []workload.Position
		for _, p := range state.positions {
			if p.Why = history.WhyApart; p.moved {
				moved = append(moved, p.Position)
			}
		}
		if x.err != nil || len(moved) == 0 {
			l.end(a, x.refusal(), false)
			next()
			return
		}
		c := l.c
		e := history.Event{Txn: x.number, Client: int32(g.node.ID), Group: g.number, Generation: state.as.Generation}
		c.SendOffsets(moved, *state.as, e, func(r client.TxnResult) {
			if l.c != c {
				return
			}
			err := x.explain(r.Err)
			if r.Outcome != history.OK {
				x.fail(cmp.Or(x.cause(), err))
				if !r.MustAbort {
					l.breakWith(err)
				}
			}
			l.end(a, err, r.Outcome == history.Info)
			next()
		})
	})
}

// endTransaction commits or aborts a transaction after all its records were passed to the client.
func (l *txnProgram) endTransaction(x *transaction, commit bool, a *Asked) {
	l.do(func(next func()) { l.sendEnd(x, commit, a, next) })
}

func (l *txnProgram) sendEnd(x *transaction, commit bool, a *Asked, next func()) {
	if len(l.waiting) > 0 { // for the metadata of their topic
		l.endTimer.Fire = func() { l.sendEnd(x, commit, a, next) }
		l.h.SetTimer(&l.endTimer, l.h.Now().Add(retryEvery))
		return
	}
	defer func() {
		if l.endSent != a {
			next()
		}
	}()
	switch {
	case x.number == 0 || x.closed: // it was never begun, or a new producer has ended it
		x.closed = true
		l.end(a, x.err, false)
		return
	case l.broken != nil:
		x.closed = true
		l.end(a, because(client.ErrFenced, l.broken), false)
		return
	case commit && x.err != nil:
		l.end(a, fmt.Errorf("%w: %w", client.ErrMustAbort, x.err), false)
		return
	}
	c := l.c
	l.endSent = a
	c.EndTransaction(x.number, commit, func(r client.TxnResult) {
		if l.c != c {
			return
		}
		l.endSent = nil
		err := r.Err
		if r.Outcome == history.OK {
			if x.closed = true; commit {
				l.t.committed[x.number] = l.h.Now()
			}
		} else if cause := x.cause(); r.MustAbort && cause != nil {
			err = fmt.Errorf("%w: %w", client.ErrMustAbort, cause)
		} else if !r.MustAbort {
			l.breakWith(r.Err)
			x.closed, x.timedOut = true, errors.Is(r.Err, kerr.RequestTimedOut)
		}
		if r.MustAbort {
			x.fail(err)
		}
		l.end(a, err, r.Outcome == history.Info)
		next()
	})
}

// refusal returns the error of a further call in a transaction that has failed, or else nil.
func (x *transaction) refusal() error {
	if x.err == nil || x.number == 0 {
		return x.err
	}
	return because(client.ErrMustAbort, x.err)
}

// explain adds the cause to the error of a record or call that the client has refused because of an earlier error. x may be nil.
func (x *transaction) explain(err error) error {
	if x == nil || err != client.ErrMustAbort && err != client.ErrAborted && err != client.ErrFenced {
		return err
	}
	return because(err, x.cause())
}

// because wraps an error and its cause, which may be nil or may already wrap it.
func because(err, cause error) error {
	switch {
	case cause == nil:
		return err
	case errors.Is(cause, err):
		return cause
	default:
		return fmt.Errorf("%w: %w", err, cause)
	}
}

// cause returns why a transaction cannot be committed.
func (x *transaction) cause() error {
	if x.err != nil {
		return x.err
	}
	for _, m := range x.records {
		if m.Done() && !m.OK() {
			return m.Err
		}
	}
	return nil
}

// Stop aborts the open transaction and ends the process, as KafkaProducer.close does.
func (l *txnProgram) Stop() {
	l.closes = true
	l.h.SetTimer(&l.exitTimer, l.h.Now().Add(closeLimit))
	x := l.t.txn
	if x == nil || x.by != l || x.closed || !l.ready {
		l.exit()
		return
	}
	a := &Asked{What: "abort at the end"}
	l.open = append(l.open, a)
	l.endTransaction(x, false, a)
	l.do(func(func()) { l.exit() })
}

func (l *txnProgram) exit() {
	if l.node.EndsAlone() && l.c != nil {
		l.c.Abandon()
		l.c, l.steps = nil, nil
	}
	l.node.Exit(l.h, nil)
}

// Lost ends the calls without a result after the process was killed.
func (l *txnProgram) Lost() { l.abandon(l.takeCalls()) }

// abandon ends calls whose process or producer has ended. Only a commit that was sent may have succeeded. The next
// producer ends the transaction.
func (l *txnProgram) abandon(old calls) {
	later := l.unfinished
	l.unfinished = old.records
	l.producerProgram.Lost()
	l.unfinished, l.waiting = later, nil
	for _, a := range old.asked {
		a.end(l.t.s.w.Now(), workload.OutcomeOf(ErrCrashed, a == l.endSent), ErrCrashed)
	}
	l.endSent = nil
	if x := old.txn; x != nil && x.by == l {
		x.fail(ErrCrashed)
		x.closed, x.timedOut = true, false
	}
}
