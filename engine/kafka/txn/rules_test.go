package txn

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
)

var (
	a0      = partition{"a", 0}
	a1      = partition{"a", 1}
	b0      = partition{"b", 0}
	offsets = partition{"__consumer_offsets", 7}
)

func (r result) errorName() string { return errorName(r.code) }

func errorName(code int16) string {
	if e := kerr.TypedErrorForCode(code); e != nil {
		return e.Message
	}
	return "OK"
}

func want(t testingT, what string, got, want any) {
	t.Helper()
	if d := cmp.Diff(want, got, compareUnexported); d != "" {
		t.Errorf("%s (-want +got):\n%s", what, d)
	}
}

// beginTransaction returns a producer with an open transaction in the given partitions.
func (w *world) beginTransaction(t testingT, version int16, parts ...partition) producer {
	t.Helper()
	r := w.init(t, "x", noProducer)
	want(t, "InitProducerId", r.errorName(), "OK")
	for _, code := range w.add(t, version, "x", r.producer, false, parts...) {
		want(t, "AddPartitionsToTxn", errorName(code), "OK")
	}
	for _, p := range parts {
		w.parts[p].write(r.producer, "r")
	}
	return r.producer
}

func TestNewTransactionalIDStartsAtEpochZero(t *testing.T) {
	w := newWorld(t)
	x, y := w.init(t, "x", noProducer), w.init(t, "y", noProducer)
	want(t, "x", x, result{0, producer{1001, 0}})
	want(t, "y", y, result{0, producer{1002, 0}})
}

func TestEachInitProducerIDIncreasesTheEpoch(t *testing.T) {
	w := newWorld(t)
	w.init(t, "x", noProducer)
	want(t, "second", w.init(t, "x", noProducer), result{0, producer{1001, 1}})
	want(t, "after a new coordinator", func() result { w.failover(0); w.sim.Run(clock.Millisecond); return w.init(t, "x", noProducer) }(), result{0, producer{1001, 2}})
}

// Source: KIP-360.
func TestRepeatedInitProducerIDReturnsTheSameEpoch(t *testing.T) {
	w := newWorld(t)
	first := w.init(t, "x", noProducer).producer
	second := w.init(t, "x", first)
	want(t, "next", second, result{0, producer{1001, 1}})
	want(t, "again", w.init(t, "x", first), second)
	want(t, "next", w.init(t, "x", second.producer), result{0, producer{1001, 2}})
	want(t, "older epoch", w.init(t, "x", first).errorName(), "PRODUCER_FENCED")
	w.init(t, "x", noProducer)
	want(t, "fenced by a new one", w.init(t, "x", second.producer).errorName(), "PRODUCER_FENCED")
	want(t, "another id", w.init(t, "x", producer{5, 0}).errorName(), "PRODUCER_FENCED")
}

// Kafka compares the epoch only when no transaction is open (prepareInitProducerIdTransit).
func TestInitProducerIDOfAFencedProducerAbortsTheOpenTransaction(t *testing.T) {
	w := newWorld(t)
	fenced := w.init(t, "x", noProducer).producer
	w.init(t, "x", noProducer)
	w.beginTransaction(t, 5, a0)
	want(t, "another id", w.init(t, "x", producer{5, 0}).errorName(), "PRODUCER_FENCED")
	want(t, "state", w.state("x"), "Ongoing")
	want(t, "fenced", w.init(t, "x", fenced).errorName(), "CONCURRENT_TRANSACTIONS")
	w.sim.Run(clock.Second)
	want(t, "state", w.state("x"), "CompleteAbort")
	want(t, "again", w.init(t, "x", fenced).errorName(), "PRODUCER_FENCED")
}

func TestProducerWithExhaustedEpochIsFenced(t *testing.T) {
	w := newWorld(t)
	w.init(t, "x", noProducer)
	x := w.c.txns["x"]
	x.epoch = 32766
	x.committed = x.metadata
	last := x.producer
	want(t, "next", w.init(t, "x", noProducer), result{0, producer{1002, 0}})
	want(t, "exhausted producer", w.end(t, 5, "x", last, false).errorName(), "PRODUCER_FENCED")
}

func TestInvalidInitProducerIDIsRejected(t *testing.T) {
	w := newWorld(t)
	ask := func(change func(*kmsg.InitProducerIDRequest)) string {
		req := initRequest("x", noProducer)
		change(req)
		code := int16(-99)
		w.c.InitProducerID(req, func(r *kmsg.InitProducerIDResponse) { code = r.ErrorCode })
		w.await(t, func() bool { return code != -99 })
		return errorName(code)
	}
	for name, c := range map[string]struct {
		change func(*kmsg.InitProducerIDRequest)
		want   string
	}{
		"no name":                   {func(r *kmsg.InitProducerIDRequest) { r.TransactionalID = kmsg.StringPtr("") }, "INVALID_REQUEST"},
		"an id without an epoch":    {func(r *kmsg.InitProducerIDRequest) { r.ProducerID = 4 }, "INVALID_REQUEST"},
		"no timeout":                {func(r *kmsg.InitProducerIDRequest) { r.TransactionTimeoutMillis = 0 }, "INVALID_TRANSACTION_TIMEOUT"},
		"timeout above the maximum": {func(r *kmsg.InitProducerIDRequest) { r.TransactionTimeoutMillis = 900001 }, "INVALID_TRANSACTION_TIMEOUT"},
		"maximum timeout":           {func(r *kmsg.InitProducerIDRequest) { r.TransactionTimeoutMillis = 900000 }, "OK"},
	} {
		want(t, name, ask(c.change), c.want)
	}
}

// A client whose request version is older than PRODUCER_FENCED gets INVALID_PRODUCER_EPOCH (KIP-588).
func TestOldVersionsGetInvalidProducerEpoch(t *testing.T) {
	w := newWorld(t)
	old := w.beginTransaction(t, 3, a0)
	w.init(t, "x", noProducer)
	w.sim.Run(clock.Second)
	w.init(t, "x", noProducer)
	want(t, "EndTxn 1", w.end(t, 1, "x", old, true).errorName(), "INVALID_PRODUCER_EPOCH")
	want(t, "EndTxn 2", w.end(t, 2, "x", old, true).errorName(), "PRODUCER_FENCED")
	want(t, "AddPartitionsToTxn 1", errorName(w.add(t, 1, "x", old, false, a1)[0]), "INVALID_PRODUCER_EPOCH")
	want(t, "AddPartitionsToTxn 2", errorName(w.add(t, 2, "x", old, false, a1)[0]), "PRODUCER_FENCED")
}

func TestInitProducerIDAbortsTheOpenTransaction(t *testing.T) {
	for _, version := range []int16{0, 1, 2} {
		w := newWorld(t)
		w.version = version
		old := w.beginTransaction(t, 3, a0, b0)
		want(t, "while a transaction is open", w.init(t, "x", noProducer).errorName(), "CONCURRENT_TRANSACTIONS")
		w.sim.Run(clock.Second)
		want(t, "aborted", w.parts[a0].ended, []endedTransaction{{[]string{"r"}, false}})
		// No producer gets the epoch that fenced the old producer.
		want(t, "after the abort", w.init(t, "x", noProducer), result{0, producer{old.id, old.epoch + 2}})
		want(t, "fenced producer", w.end(t, 4, "x", old, true).errorName(), "PRODUCER_FENCED")
	}
}

func TestAddPartitionsRequiresTheCurrentProducer(t *testing.T) {
	w := newWorld(t)
	x := w.init(t, "x", noProducer).producer
	for name, c := range map[string]struct {
		id    string
		who   producer
		parts []partition
		want  []string
	}{
		"unknown id":                   {"y", x, []partition{a0}, []string{"INVALID_PRODUCER_ID_MAPPING"}},
		"another producer id":          {"x", producer{5, 0}, []partition{a0}, []string{"INVALID_PRODUCER_ID_MAPPING"}},
		"another epoch":                {"x", producer{x.id, 4}, []partition{a0}, []string{"PRODUCER_FENCED"}},
		"no name":                      {"", x, []partition{a0}, []string{"INVALID_REQUEST"}},
		"one partition does not exist": {"x", x, []partition{a0, {"gone", 0}}, []string{"OPERATION_NOT_ATTEMPTED", "UNKNOWN_TOPIC_OR_PARTITION"}},
		"current producer":             {"x", x, []partition{a0, a1}, []string{"OK", "OK"}},
	} {
		var got []string
		for _, code := range w.add(t, 3, c.id, c.who, false, c.parts...) {
			got = append(got, errorName(code))
		}
		want(t, name, got, c.want)
	}
	want(t, "state", w.state("x"), "Ongoing")
	entries := len(w.log.entries)
	w.add(t, 3, "x", x, false, a1)
	want(t, "records for a partition that was added before", len(w.log.entries)-entries, 0)
}

// Source: KIP-890 part 1.
func TestVerifyOnlyReportsThePartitionsOfATransaction(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	verify := func(who producer) []string {
		var names []string
		for _, code := range w.add(t, 4, "x", who, true, a0, a1) {
			names = append(names, errorName(code))
		}
		return names
	}
	want(t, "open", verify(x), []string{"OK", "TRANSACTION_ABORTABLE"})
	want(t, "another epoch", verify(producer{x.id, 1}), []string{"PRODUCER_FENCED", "PRODUCER_FENCED"})
	want(t, "another id", verify(producer{4, 0}), []string{"INVALID_PRODUCER_ID_MAPPING", "INVALID_PRODUCER_ID_MAPPING"})
	w.parts[a0].unavailable = true
	w.end(t, 4, "x", x, true)
	want(t, "prepared, markers missing", verify(x), []string{"CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS"})
	w.parts[a0].unavailable = false
	w.sim.Run(clock.Second)
	want(t, "completed", verify(x), []string{"TRANSACTION_ABORTABLE", "TRANSACTION_ABORTABLE"})
}

func TestAddOffsetsAddsThePartitionOfTheGroup(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	req := kmsg.NewPtrAddOffsetsToTxnRequest()
	req.Version, req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Group = 3, "x", x.id, x.epoch, "g"
	code := int16(-99)
	w.c.AddOffsets(req, offsets.id, func(r *kmsg.AddOffsetsToTxnResponse) { code = r.ErrorCode })
	w.await(t, func() bool { return code != -99 })
	want(t, "code", errorName(code), "OK")
	w.parts[offsets].write(x, "offset")
	w.end(t, 4, "x", x, true)
	w.sim.Run(clock.Second)
	want(t, "marker", w.parts[offsets].ended, []endedTransaction{{[]string{"offset"}, true}})
}

// All cases of EndTxn before KIP-890 part 2.
func TestEndTxnUpToVersion4(t *testing.T) {
	for _, c := range []struct {
		from          state
		commit, abort string
	}{
		{empty, "INVALID_TXN_STATE", "INVALID_TXN_STATE"},
		{ongoing, "OK", "OK"},
		{prepareCommit, "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS"},
		{prepareAbort, "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS"},
		{completeCommit, "OK", "INVALID_TXN_STATE"},
		{completeAbort, "INVALID_TXN_STATE", "OK"},
	} {
		for _, commit := range []bool{true, false} {
			w := newWorld(t)
			x := w.reachState(t, c.from, 4)
			answer := c.abort
			if commit {
				answer = c.commit
			}
			r := w.end(t, 4, "x", x, commit)
			want(t, c.from.String(), r.errorName(), answer)
			want(t, "next producer", r.producer, noProducer)
			want(t, "another epoch", w.end(t, 4, "x", producer{x.id, x.epoch + 1}, commit).errorName(), "PRODUCER_FENCED")
		}
	}
}

// reachState brings transactional id x into a state and returns its producer.
func (w *world) reachState(t testingT, s state, version int16) producer {
	if s == empty {
		return w.init(t, "x", noProducer).producer
	}
	x := w.beginTransaction(t, 3, a0)
	if s == ongoing {
		return x
	}
	w.parts[a0].unavailable = s == prepareCommit || s == prepareAbort
	r := w.end(t, version, "x", x, s == prepareCommit || s == completeCommit)
	want(t, "EndTxn", r.errorName(), "OK")
	w.sim.Run(clock.Second)
	want(t, "state", w.state("x"), s.String())
	if version > 4 {
		return r.producer
	}
	return x
}

// All cases of EndTxn with transaction.version 2, for the current epoch and for the previous one, by
// which a repeated request is recognised.
func TestEndTxnFromVersion5(t *testing.T) {
	for _, c := range []struct {
		from                                         state
		abort, abortRepeated, commit, commitRepeated string
	}{
		{empty, "next", "PRODUCER_FENCED", "INVALID_TXN_STATE", "PRODUCER_FENCED"},
		{ongoing, "next", "PRODUCER_FENCED", "next", "PRODUCER_FENCED"},
		{prepareCommit, "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS"},
		{prepareAbort, "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS", "CONCURRENT_TRANSACTIONS"},
		{completeAbort, "next", "same", "INVALID_TXN_STATE", "INVALID_TXN_STATE"},
		{completeCommit, "next", "INVALID_TXN_STATE", "INVALID_TXN_STATE", "same"},
	} {
		for name, answer := range map[string]string{"abort": c.abort, "abort repeated": c.abortRepeated, "commit": c.commit, "commit repeated": c.commitRepeated} {
			w := newWorld(t)
			w.init(t, "x", noProducer) // so that there is a previous epoch
			x := w.reachState(t, c.from, 5)
			who := x
			if name == "abort repeated" || name == "commit repeated" {
				who.epoch--
			}
			r := w.end(t, 5, "x", who, name == "commit" || name == "commit repeated")
			got := r.errorName()
			switch r.producer {
			case producer{x.id, x.epoch + 1}:
				got = "next"
			case x:
				got = "same"
			}
			want(t, c.from.String()+", "+name, got, answer)
		}
	}
}

func TestExhaustedEpochLeadsToANewProducerID(t *testing.T) {
	t.Run("by EndTxn", func(t *testing.T) {
		w := newWorld(t)
		w.highEpochs = true
		x := w.beginTransaction(t, 3, a0)
		first := x.id
		for x.id == first {
			before := x
			r := w.end(t, 5, "x", x, true)
			want(t, "EndTxn", r.errorName(), "OK")
			w.sim.Run(clock.Second)
			want(t, "again", w.end(t, 5, "x", before, true), r)
			if x = r.producer; x.id == first {
				want(t, "next epoch", x.epoch, before.epoch+1)
				want(t, "next transaction", errorName(w.add(t, 4, "x", x, false, a0)[0]), "OK")
				continue
			}
			want(t, "the last epoch", before.epoch, int16(32766))
			want(t, "epoch of the new producer id", x.epoch, int16(0))
		}
		want(t, "epoch that is reserved for fencing", w.end(t, 5, "x", producer{first, 32767}, true).errorName(), "INVALID_PRODUCER_ID_MAPPING")
		want(t, "next transaction", errorName(w.add(t, 4, "x", x, false, a0)[0]), "OK")
	})
	t.Run("by InitProducerId", func(t *testing.T) {
		w := newWorld(t)
		w.highEpochs = true
		x := w.init(t, "x", noProducer).producer
		for first := x.id; x.id == first; {
			before := x
			x = w.init(t, "x", before).producer
			want(t, "again", w.init(t, "x", before), result{0, x})
		}
		want(t, "epoch of the new producer id", x.epoch, int16(0))
	})
	for _, version := range []int16{1, 2} {
		w := newWorld(t)
		w.highEpochs, w.version = true, version
		var x producer
		seen := map[producer]bool{}
		for range 20 { // every new producer finds the open transaction of the previous one
			for x = w.init(t, "x", noProducer).producer; x == noProducer; x = w.init(t, "x", noProducer).producer {
				w.sim.Run(clock.Second)
			}
			if seen[x] || x.epoch < 0 || x.epoch > 32766 {
				t.Fatalf("transaction.version %d: producer %v", version, x)
			}
			seen[x] = true
			want(t, "AddPartitionsToTxn", errorName(w.add(t, 3, "x", x, false, a0)[0]), "OK")
		}
	}
}

func TestUncommittedChangesAreNotVisible(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	w.log.blocked = true
	var got *kmsg.EndTxnResponse
	w.c.EndTxn(endRequest(5, "x", x, true), func(r *kmsg.EndTxnResponse) { got = r })
	w.sim.Run(clock.Second)
	if got != nil || len(w.sent) > 0 {
		t.Fatalf("response %+v, %d markers", got, len(w.sent))
	}
	want(t, "another request", w.end(t, 5, "x", x, true).errorName(), "CONCURRENT_TRANSACTIONS")
	want(t, "state in DescribeTransactions", w.c.Describe("x").State, "Ongoing")
	w.log.unblock()
	want(t, "response", errorName(got.ErrorCode), "OK")
	w.sim.Run(clock.Second)
	want(t, "ended transactions", w.parts[a0].ended, []endedTransaction{{[]string{"r"}, true}})
}

// KAFKA-5351: the client gets a retriable error, and the change remains valid when it is committed
// later.
func TestTimedOutWriteCanStillBeCommitted(t *testing.T) {
	w := newWorld(t)
	w.settings.Repaired = true
	x := w.beginTransaction(t, 3, a0)
	w.log.blocked = true
	want(t, "EndTxn", w.end(t, 5, "x", x, true).errorName(), "COORDINATOR_NOT_AVAILABLE")
	want(t, "again", w.end(t, 5, "x", x, true).errorName(), "CONCURRENT_TRANSACTIONS")
	w.sim.Run(20 * clock.Second)
	w.log.unblock()
	w.sim.Run(clock.Second)
	want(t, "state", w.state("x"), "CompleteCommit")
	want(t, "again", w.end(t, 5, "x", x, true), result{0, producer{x.id, x.epoch + 1}})
}

func TestOnlyTheNextCoordinatorKnowsATimedOutWrite(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	w.log.blocked = true
	want(t, "EndTxn", w.end(t, 5, "x", x, true).errorName(), "COORDINATOR_NOT_AVAILABLE")
	w.log.unblock()
	want(t, "state", w.state("x"), "Ongoing")
	w.failover(0)
	w.sim.Run(clock.Second)
	want(t, "state after a failover", w.state("x"), "CompleteCommit")
}

func TestASecondFailoverUndoesADecisionAfterItsMarker(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	w.log.blocked = true
	w.c.EndTxn(endRequest(5, "x", x, true), func(*kmsg.EndTxnResponse) {})
	w.failover(1) // the new leader has the decision, but it is not committed yet
	w.sim.Run(clock.Second)
	want(t, "ended transactions", w.parts[a0].ended, []endedTransaction{{[]string{"r"}, true}})
	w.failover(0)
	want(t, "state", w.state("x"), "Ongoing")
}

func TestFailedWriteChangesNothing(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0)
	w.log.writeError = kerr.CoordinatorNotAvailable.Code
	want(t, "EndTxn", w.end(t, 5, "x", x, true).errorName(), "COORDINATOR_NOT_AVAILABLE")
	want(t, "new producer", w.init(t, "x", noProducer).errorName(), "COORDINATOR_NOT_AVAILABLE")
	want(t, "new id", w.init(t, "y", noProducer).errorName(), "COORDINATOR_NOT_AVAILABLE")
	w.log.writeError = 0
	want(t, "EndTxn", w.end(t, 5, "x", x, true).errorName(), "OK")
}

func TestRequestsWaitUntilTheLogIsLoadedAndCommitted(t *testing.T) {
	w := newWorld(t)
	w.settings.Repaired = true
	x := w.beginTransaction(t, 3, a0)
	w.log.blocked = true
	w.c.EndTxn(endRequest(5, "x", x, true), func(*kmsg.EndTxnResponse) {})
	w.failover(1) // the new leader has the decision, but it is not committed yet
	w.sim.Run(clock.Second)
	want(t, "InitProducerId", w.init(t, "x", noProducer).errorName(), "COORDINATOR_LOAD_IN_PROGRESS")
	want(t, "EndTxn", w.end(t, 5, "x", x, false).errorName(), "COORDINATOR_LOAD_IN_PROGRESS")
	want(t, "AddPartitionsToTxn", errorName(w.add(t, 3, "x", x, false, a0)[0]), "COORDINATOR_LOAD_IN_PROGRESS")
	want(t, "verification", errorName(w.add(t, 4, "x", x, true, a0)[0]), "COORDINATOR_LOAD_IN_PROGRESS")
	want(t, "markers", len(w.sent), 0)
	w.log.unblock()
	w.sim.Run(clock.Second)
	want(t, "ended transactions", w.parts[a0].ended, []endedTransaction{{[]string{"r"}, true}})
}

func TestWaitingRequestsGetNotCoordinatorAfterUnload(t *testing.T) {
	w := newWorld(t)
	w.log.blocked = true
	var codes []string
	w.c.InitProducerID(initRequest("x", noProducer), func(r *kmsg.InitProducerIDResponse) { codes = append(codes, errorName(r.ErrorCode)) })
	w.sim.Run(10 * clock.Millisecond)
	w.c.InitProducerID(initRequest("z", noProducer), func(r *kmsg.InitProducerIDResponse) { codes = append(codes, errorName(r.ErrorCode)) })
	w.failover(0)
	w.sim.Run(10 * clock.Second)
	want(t, "responses", codes, []string{"NOT_COORDINATOR", "NOT_COORDINATOR"})
}
