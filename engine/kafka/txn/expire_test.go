package txn

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
)

func TestTransactionTimeoutAbortsAndFencesTheProducer(t *testing.T) {
	for _, version := range []int16{0, 2} {
		w := newWorld(t)
		w.version = version
		x := w.beginTransaction(t, 3, a0)
		w.sim.Run(59 * clock.Second)
		want(t, "before the timeout", w.state("x"), "Ongoing")
		w.sim.Run(12 * clock.Second) // the timeout, and one check
		want(t, "after the timeout", w.state("x"), "CompleteAbort")
		want(t, "ended transactions", w.parts[a0].ended, []endedTransaction{{[]string{"r"}, false}})
		want(t, "commit", w.end(t, 4, "x", x, true).errorName(), "PRODUCER_FENCED")
		want(t, "further writes", w.parts[a0].write(x, "late"), false)
	}
}

func TestTransactionTimeoutContinuesAfterAFailover(t *testing.T) {
	w := newWorld(t)
	w.beginTransaction(t, 3, a0)
	w.sim.Run(50 * clock.Second)
	w.failover(0)
	w.sim.Run(21 * clock.Second)
	want(t, "state", w.state("x"), "CompleteAbort")
}

func TestTimeoutAbortIsRetriedAfterAFailedWrite(t *testing.T) {
	w := newWorld(t)
	w.beginTransaction(t, 3, a0)
	w.log.writeError = 15
	w.sim.Run(100 * clock.Second)
	want(t, "state", w.state("x"), "Ongoing")
	w.log.writeError = 0
	w.sim.Run(11 * clock.Second)
	want(t, "state", w.state("x"), "CompleteAbort")
	want(t, "epoch", w.c.txns["x"].epoch, int16(1))
}

func TestUnusedTransactionalIDsExpire(t *testing.T) {
	w := newWorld(t)
	const day = 24 * 3600 * clock.Second
	x := w.beginTransaction(t, 3, a0)
	w.end(t, 5, "x", x, true)
	w.sim.Run(6 * day)
	w.init(t, "y", noProducer)
	w.sim.Run(day + 2*3600*clock.Second)
	want(t, "x", w.state("x"), "unknown")
	want(t, "y", w.state("y"), "Empty")
	w.failover(0)
	w.sim.Run(clock.Second)
	want(t, "x, loaded", w.state("x"), "unknown")
	want(t, "y, loaded", w.state("y"), "Empty")
	want(t, "epoch of the new x", w.init(t, "x", noProducer).epoch, int16(0))
	w.sim.Run(8 * day)
	want(t, "no timer is armed without transactional ids", w.sim.Idle(), true)
}

func TestManyTransactionalIDsExpireTogether(t *testing.T) {
	w := newWorld(t)
	name := make([]byte, 1000)
	for i := range 100 {
		name[0] = byte('0' + i)
		w.init(t, string(name), noProducer)
	}
	w.sim.Run(8 * 24 * 3600 * clock.Second)
	want(t, "left", len(w.c.all), 0)
}

func TestDescribeTransactions(t *testing.T) {
	w := newWorld(t)
	want(t, "unknown", errorName(w.c.Describe("x").ErrorCode), "TRANSACTIONAL_ID_NOT_FOUND")
	want(t, "no name", errorName(w.c.Describe("").ErrorCode), "INVALID_REQUEST")
	x := w.beginTransaction(t, 3, a1, a0, b0)
	got := w.c.Describe("x")
	want(t, "described", []any{got.State, got.ProducerID, got.ProducerEpoch, got.TimeoutMillis, got.StartTimestamp > 0}, []any{"Ongoing", x.id, x.epoch, int32(60000), true})
	want(t, "topics", len(got.Topics), 2)
	want(t, "partitions", got.Topics[0].Partitions, []int32{0, 1})
}

func TestListTransactionsFilters(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	w.init(t, "xy", noProducer)
	w.init(t, "z", noProducer)
	w.sim.Run(5 * clock.Second)
	for name, c := range map[string]struct {
		ask  func(*kmsg.ListTransactionsRequest)
		want []string
	}{
		"all":              {func(*kmsg.ListTransactionsRequest) {}, []string{"x", "xy", "z"}},
		"a state":          {func(r *kmsg.ListTransactionsRequest) { r.StateFilters = []string{"Ongoing"} }, []string{"x"}},
		"unknown state":    {func(r *kmsg.ListTransactionsRequest) { r.StateFilters = []string{"Odd"} }, nil},
		"a producer":       {func(r *kmsg.ListTransactionsRequest) { r.ProducerIDFilters = []int64{x.id} }, []string{"x"}},
		"a name":           {func(r *kmsg.ListTransactionsRequest) { r.TransactionalIDPattern = kmsg.StringPtr("x|z") }, []string{"x", "z"}},
		"an empty pattern": {func(r *kmsg.ListTransactionsRequest) { r.TransactionalIDPattern = kmsg.StringPtr("") }, []string{"x", "xy", "z"}},
		"older than 4 s":   {func(r *kmsg.ListTransactionsRequest) { r.DurationFilterMillis = 4000 }, []string{"x", "xy", "z"}}, // without a transaction the start time is -1, so the duration counts from 1970
		"open for over 6 s": {func(r *kmsg.ListTransactionsRequest) {
			r.DurationFilterMillis, r.StateFilters = 6000, []string{"Ongoing"}
		}, nil},
		"open for over 4.5 s": {func(r *kmsg.ListTransactionsRequest) {
			r.DurationFilterMillis, r.StateFilters = 4500, []string{"Ongoing"}
		}, []string{"x"}},
	} {
		req := kmsg.NewPtrListTransactionsRequest()
		c.ask(req)
		resp := List(req, []*Coordinator{w.c})
		var names []string
		for _, s := range resp.TransactionStates {
			names = append(names, s.TransactionalID)
		}
		want(t, name, names, c.want)
		want(t, name+": unknown states", len(resp.UnknownStateFilters) == 1, name == "unknown state")
	}
	req := kmsg.NewPtrListTransactionsRequest()
	req.TransactionalIDPattern = kmsg.StringPtr("a)(b")
	want(t, "invalid pattern", errorName(List(req, nil).ErrorCode), "INVALID_REGULAR_EXPRESSION")
}

func TestFactsOfCommittedChangesAndCompleteStates(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	w.end(t, 5, "x", x, true)
	w.sim.Run(clock.Second)
	var states []string
	var was view.Txn
	for _, f := range w.facts {
		if f, ok := f.(view.TxnChanged); ok {
			want(t, "before "+f.Txn.State, f.Was, was)
			states, was = append(states, f.Txn.State), f.Txn
		}
	}
	want(t, "states", states, []string{"Empty", "Ongoing", "PrepareCommit", "CompleteCommit"})
	w.failover(0)
	w.sim.Run(clock.Second)
	last, ok := w.facts[len(w.facts)-1].(view.TxnCoordinatorState)
	want(t, "loaded", ok, true)
	want(t, "loaded", last, view.TxnCoordinatorState{Epoch: 2, End: 4, Txns: []view.Txn{was}})
	for range 100 {
		w.init(t, "x", noProducer)
	}
	known := 0
	for _, f := range w.facts {
		if _, ok := f.(view.TxnCoordinatorState); ok {
			known++
		}
	}
	want(t, "facts with the complete state", known, 3)
}
