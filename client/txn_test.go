package client_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
)

// txnTest is one producer, one topic with three partitions, and a coordinator that returns errors
// first: the given codes for each API key.
type txnTest struct {
	t *testing.T
	w *world
	r *produceRun
}

func newTxnTest(t *testing.T, version int16, say map[int16][]int16, change ...func(*client.ProducerConfig)) *txnTest {
	w := newWorld(t, 1, 3)
	w.cluster.create("t", 3)
	w.cluster.txns.version, w.cluster.txns.say = version, say
	cfg := client.DefaultProducerConfig(w.cluster.bootstrap()...)
	cfg.TransactionalID, cfg.Linger, cfg.MaxBlock = "x", 0, 20*clock.Second
	for _, f := range change {
		f(&cfg)
	}
	return &txnTest{t, w, startProducer(w, cfg)}
}

// call waits for the result of a call about transactions.
func (s *txnTest) call(f func(done func(client.TxnResult))) client.TxnResult {
	s.t.Helper()
	var r *client.TxnResult
	f(func(got client.TxnResult) { r = &got })
	s.w.runUntil(s.w.Now().Add(clock.Minute), func() bool { return r != nil })
	if r == nil {
		s.t.Fatalf("no result; asked was %v", s.w.cluster.txns.asked)
	}
	return *r
}

func (s *txnTest) init() client.TxnResult { s.t.Helper(); return s.call(s.r.p.InitTransactions) }
func (s *txnTest) end(commit bool) client.TxnResult {
	s.t.Helper()
	return s.call(func(done func(client.TxnResult)) { s.r.p.EndTransaction(commit, done) })
}

func (s *txnTest) offsets() client.TxnResult {
	s.t.Helper()
	o := []client.GroupOffset{{TopicPartition: client.TopicPartition{Topic: "in"}, Offset: 5}}
	return s.call(func(done func(client.TxnResult)) { s.r.p.SendOffsets(o, client.GroupMember{Group: "g"}, done) })
}

// begin opens a transaction and sends a message to each of some partitions.
func (s *txnTest) begin(partitions ...int32) {
	s.t.Helper()
	if err := s.r.p.BeginTransaction(); err != nil {
		s.t.Fatal(err)
	}
	for _, p := range partitions {
		s.r.send("t", p)
	}
}

func (s *txnTest) want(what string, got, want any) {
	s.t.Helper()
	if d := cmp.Diff(want, got); d != "" {
		s.t.Errorf("%s (-want +got):\n%s", what, d)
	}
}

func outcome(r client.TxnResult) string {
	switch {
	case r.MustAbort:
		return "abort it"
	case r.Outcome == history.OK:
		return "ok"
	case r.Outcome == history.Info:
		return "unknown"
	}
	return "failed"
}

func TestTransactionRequestsDependOnTransactionVersion(t *testing.T) {
	for version, want := range map[int16][]string{
		1: {"find", "init", "add", "produce", "produce", "add offsets", "find", "offsets", "commit", "add", "produce", "abort"},
		2: {"find", "init", "produce", "produce", "find", "offsets", "commit", "produce", "abort"},
	} {
		s := newTxnTest(t, version, nil)
		s.want("init", outcome(s.init()), "ok")
		s.begin(0, 1)
		s.w.runUntil(s.w.Now().Add(clock.Second), nil)
		s.want("offsets", outcome(s.offsets()), "ok")
		s.want("commit", outcome(s.end(true)), "ok")
		s.begin(0)
		s.w.runUntil(s.w.Now().Add(clock.Second), nil)
		s.want("abort", outcome(s.end(false)), "ok")
		s.want("asked", s.w.cluster.txns.asked, want)
		_, epoch := s.r.p.ProducerID()
		s.want("epoch", epoch, 1+2*(version/2)) // with version 2 each EndTxn returns a new epoch
		seen := map[int16]string{1: "Producev11", 2: "Producev13"}[version]
		s.want(seen, slices.Contains(s.w.cluster.seen, seen), true)
	}
}

// A commit waits for all parts of the transaction, however early it is requested.
func TestACommitWaitsForAllRequests(t *testing.T) {
	for _, version := range []int16{1, 2} {
		s := newTxnTest(t, version, map[int16][]int16{int16(kmsg.TxnOffsetCommit): {14, 14, 14}})
		s.init()
		s.begin(0, 1, 2)
		r := s.call(func(done func(client.TxnResult)) {
			s.r.p.SendOffsets([]client.GroupOffset{{TopicPartition: client.TopicPartition{Topic: "in"}, Offset: 5}}, client.GroupMember{Group: "g"}, func(client.TxnResult) {})
			s.r.p.EndTransaction(true, done)
		})
		s.want("commit", outcome(r), "ok")
		asked := s.w.cluster.txns.asked
		s.want("last", asked[len(asked)-1], "commit")
		for _, m := range s.r.msgs {
			s.want(m.value, m.r.Outcome, history.OK)
		}
	}
}

func TestNothingIsSentOutsideATransaction(t *testing.T) {
	s := newTxnTest(t, 2, nil)
	send := func() error { return s.r.p.Send(&client.Message{Topic: "t", Value: []byte("x")}) }
	s.want("before init", send() == client.ErrNoTransaction, true)
	s.want("begin before init", s.r.p.BeginTransaction() != nil, true)
	s.init()
	s.want("before begin", send() != nil, true)
	s.want("commit of nothing", outcome(s.end(true)), "failed")
	s.begin()
	s.want("empty", outcome(s.end(true)), "ok")
	s.want("asked", s.w.cluster.txns.asked, []string{"find", "init"})
}

func TestAnAbortDropsUnsentBatches(t *testing.T) {
	s := newTxnTest(t, 1, nil)
	s.init()
	r := s.call(func(done func(client.TxnResult)) {
		if err := s.r.p.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		s.r.send("t", 0)
		s.r.p.EndTransaction(false, done)
	})
	s.want("abort", outcome(r), "ok")
	s.want("message", s.r.msgs[0].r.Outcome, history.Fail)
	s.want("records", len(s.w.cluster.topics[0].parts[0].batches), 0)
}

// A producer handles each error code as the handlers of TransactionManager do: it retries, the
// transaction can only be aborted, or the producer can no longer be used.
func TestErrorsOfTransactionRequests(t *testing.T) {
	const again, abort, fatal = "ok", "abort it", "failed"
	type row struct {
		key  kmsg.Key
		code *kerr.Error
		want string
	}
	rows := []row{
		{kmsg.FindCoordinator, kerr.CoordinatorNotAvailable, again},
		{kmsg.InitProducerID, kerr.ConcurrentTransactions, again},
		{kmsg.InitProducerID, kerr.NotCoordinator, again},
		{kmsg.InitProducerID, kerr.CoordinatorLoadInProgress, again},
		{kmsg.InitProducerID, kerr.ProducerFenced, fatal},
		{kmsg.InitProducerID, kerr.InvalidTransactionTimeout, fatal},
		{kmsg.Produce, kerr.ConcurrentTransactions, again},
		{kmsg.Produce, kerr.NotEnoughReplicas, again},
		{kmsg.Produce, kerr.TransactionAbortable, abort},
		{kmsg.Produce, kerr.InvalidProducerEpoch, abort},
		{kmsg.Produce, kerr.InvalidTxnState, abort},
		{kmsg.Produce, kerr.MessageTooLarge, abort},
		{kmsg.Produce, kerr.ProducerFenced, fatal},
		{kmsg.AddPartitionsToTxn, kerr.ConcurrentTransactions, again},
		{kmsg.AddPartitionsToTxn, kerr.NotCoordinator, again},
		{kmsg.AddPartitionsToTxn, kerr.TopicAuthorizationFailed, abort},
		{kmsg.AddPartitionsToTxn, kerr.ProducerFenced, fatal},
		{kmsg.AddPartitionsToTxn, kerr.InvalidProducerIDMapping, fatal},
		{kmsg.EndTxn, kerr.ConcurrentTransactions, again},
		{kmsg.EndTxn, kerr.NotCoordinator, again},
		{kmsg.EndTxn, kerr.TransactionAbortable, abort},
		{kmsg.EndTxn, kerr.ProducerFenced, fatal},
		{kmsg.EndTxn, kerr.InvalidTxnState, fatal},
	}
	for _, version := range []int16{1, 2} {
		for _, c := range rows {
			if version == 2 && c.key == kmsg.AddPartitionsToTxn {
				continue
			}
			t.Run(c.key.Name()+" "+c.code.Message, func(t *testing.T) {
				s := newTxnTest(t, version, map[int16][]int16{int16(c.key): {c.code.Code}})
				if got := outcome(s.init()); got != "ok" {
					s.want("init", got, c.want)
					return
				}
				s.begin(0)
				s.w.runUntil(s.w.Now().Add(clock.Second), nil)
				s.want("commit", outcome(s.end(true)), c.want)
				if c.want == abort {
					s.want("abort", outcome(s.end(false)), "ok")
				}
				s.want("goes on", s.r.p.BeginTransaction() == nil, c.want != fatal)
				if c.want == fatal {
					return
				}
				s.r.send("t", 0)
				s.want("next", outcome(s.end(true)), "ok")
			})
		}
	}
}

func TestErrorsOfTransactionalOffsets(t *testing.T) {
	for code, want := range map[*kerr.Error]string{
		kerr.ConcurrentTransactions: "ok", kerr.NotCoordinator: "ok", kerr.IllegalGeneration: "abort it", kerr.UnknownMemberID: "abort it",
		kerr.FencedInstanceID: "abort it", kerr.GroupAuthorizationFailed: "abort it", kerr.ProducerFenced: "failed",
	} {
		for _, version := range []int16{1, 2} {
			s := newTxnTest(t, version, map[int16][]int16{int16(kmsg.TxnOffsetCommit): {code.Code}})
			s.init()
			s.begin()
			s.want(code.Message, outcome(s.offsets()), want)
		}
	}
}

func TestOnlyTheFirstPartitionsRetryEarlyAfterConcurrentTransactions(t *testing.T) {
	busy := []int16{kerr.ConcurrentTransactions.Code}
	for key, early := range map[kmsg.Key]bool{kmsg.AddPartitionsToTxn: true, kmsg.TxnOffsetCommit: false} {
		s := newTxnTest(t, 1, map[int16][]int16{int16(key): busy}, func(c *client.ProducerConfig) { c.RetryBackoff = clock.Second })
		s.init()
		begun := s.w.Now()
		s.begin(0)
		s.want("offsets", outcome(s.offsets()), "ok")
		s.want("commit", outcome(s.end(true)), "ok")
		s.want(key.Name()+" is retried early", s.w.Now().Sub(begun) < clock.Second/2, early)
	}
}

// The first response to a commit leaves its outcome open, and the retry is fenced by another
// producer: the outcome is unknown.
func TestATransactionCommitWithoutResponseIsUnknown(t *testing.T) {
	for _, first := range []*kerr.Error{kerr.NotCoordinator, kerr.CoordinatorNotAvailable} {
		s := newTxnTest(t, 2, map[int16][]int16{int16(kmsg.EndTxn): {first.Code, kerr.ProducerFenced.Code}})
		s.init()
		s.begin(0)
		s.want("commit after "+first.Message, outcome(s.end(true)), "unknown")
	}
	s := newTxnTest(t, 2, nil)
	s.w.cluster.fault = func(_ *broker, req kmsg.Request) fault {
		if _, end := req.(*kmsg.EndTxnRequest); end && len(s.w.cluster.txns.say) == 0 {
			s.w.cluster.txns.say = map[int16][]int16{int16(kmsg.EndTxn): {0, kerr.ProducerFenced.Code}}
			return dropAfter
		}
		return none
	}
	s.init()
	s.begin(0)
	s.want("commit after a lost answer", outcome(s.end(true)), "unknown")
}

// Before version 2 the producer requests another epoch after an abort that left a gap in its
// sequence numbers.
func TestAnAbortWithSequenceGapsStartsAnotherEpoch(t *testing.T) {
	for version, want := range map[int16]string{1: "bump", 2: "abort"} {
		s := newTxnTest(t, version, map[int16][]int16{int16(kmsg.Produce): {0, kerr.MessageTooLarge.Code}})
		s.init()
		s.begin(0)
		s.w.runUntil(s.w.Now().Add(clock.Second), nil)
		s.r.send("t", 0)
		s.w.runUntil(s.w.Now().Add(clock.Second), nil)
		s.want("commit", outcome(s.end(true)), "abort it")
		s.want("abort", outcome(s.end(false)), "ok")
		asked := s.w.cluster.txns.asked
		s.want("last", asked[len(asked)-1], want)
		s.begin(0)
		s.want("next", outcome(s.end(true)), "ok")
	}
}

// A transaction is not committed without a message that failed before it was sent.
func TestATransactionWithAMissingMessageIsNotCommitted(t *testing.T) {
	s := newTxnTest(t, 2, nil)
	s.init()
	s.begin(0)
	s.r.send("nowhere", 0)
	s.want("commit", outcome(s.end(true)), "abort it")
	s.want("abort", outcome(s.end(false)), "ok")
}

// The coordinator handles one request of a transaction at a time, so all partitions are added in
// one request.
func TestPartitionsAreAddedTogether(t *testing.T) {
	s := newTxnTest(t, 1, nil)
	s.init()
	s.begin(0, 1, 2)
	s.want("commit", outcome(s.end(true)), "ok")
	added := 0
	for _, what := range s.w.cluster.txns.asked {
		if what == "add" {
			added++
		}
	}
	s.want("requests", added <= 2, true)
}
