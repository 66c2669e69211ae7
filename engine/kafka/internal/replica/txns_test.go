package replica

import (
	"slices"
	"strconv"
	"testing"

	"trial/clock"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

var codeBadState int16 = 48 // INVALID_TXN_STATE

// txn builds a batch of n records of a transaction. A group coordinator uses sequence -1.
func (c *cluster) txn(pid int64, epoch int16, seq int32, n int) []byte {
	var b record.Builder
	b.Reset(nil)
	b.SetProducer(pid, epoch, seq)
	b.SetTransactional()
	for range n {
		b.Add(1_700_000_000_000, []byte("k"), []byte("v"))
	}
	return b.Batch()
}

func (n *node) end(m Marker) *sent {
	s := &sent{}
	s.Done = func(*ProduceWaiter) { s.answered++ }
	s.Written = func() { s.written++ }
	n.p.WriteMarker(&s.ProduceWaiter, m)
	return s
}

// committed fetches as a read_committed consumer.
func (c *cluster) committed(offset int64) FetchResult {
	return c.leader().p.Fetch(FetchArgs{
		Offset: offset, MaxBytes: 1 << 20, MinOne: true, CurrentEpoch: -1, LastFetchedEpoch: -1, Follower: -1, FollowerEpoch: -1, Committed: true,
	})
}

// follow makes both followers fetch everything.
func (c *cluster) follow() {
	c.w.Run(clock.Millisecond)
	end := c.leader().log.End()
	c.fetchAs(2, end)
	c.fetchAs(3, end)
}

func TestReadCommittedConsumersWaitForTheMarker(t *testing.T) {
	c := soloLeader(t)
	n := c.leader()
	n.produce(c.batch("a", 1), 1)
	n.produce(c.txn(7, 0, 0, 2), 1)
	n.produce(c.batch("b", 1), 1)
	c.follow()
	if r := c.committed(0); r.Slice.Next != 1 || r.HW != 4 || r.LSO != 1 || len(r.Aborted) != 0 {
		t.Fatalf("in the middle of a transaction: %+v", r)
	}
	if r := c.committed(1); r.Bytes != 0 || !r.ReachedReadBound {
		t.Fatalf("at the last stable offset: %+v", r)
	}
	var woken []Change
	for _, on := range []Change{HWChange, StableChange} {
		n.p.Watch(&Watcher{On: on, Wake: func(w *Watcher) { woken = append(woken, w.On) }})
	}
	n.produce(c.batch("c", 1), 1)
	c.follow()
	c.w.Run(clock.Millisecond)
	if !slices.Equal(woken, []Change{HWChange}) {
		t.Fatalf("a record behind the transaction has woken %v", woken)
	}

	s := n.end(Marker{ProducerID: 7, CoordinatorEpoch: 3})
	c.w.Run(clock.Millisecond)
	s.wantOpen(t)
	if got := n.p.LSO(); got != 1 {
		t.Fatalf("last stable offset %d before the marker is committed", got)
	}
	c.follow()
	c.w.Run(clock.Millisecond)
	s.want(t, 0, 5)
	if !slices.Equal(woken, []Change{HWChange, StableChange}) {
		t.Fatalf("the marker has woken %v", woken)
	}
	want := []plog.Aborted{{Producer: 7, First: 1, Last: 5, LastStable: 6}}
	if r := c.committed(0); r.Slice.Next != 6 || r.LSO != 6 || !slices.Equal(r.Aborted, want) {
		t.Fatalf("behind an aborted transaction: %+v", r)
	}
	ended := facts[view.TxnEnded](n)
	if len(ended) != 1 || ended[0] != (view.TxnEnded{TP: testTP, Producer: 7, CoordinatorEpoch: 3, Offset: 5, AsLeader: true}) {
		t.Errorf("facts of the marker: %+v", ended)
	}
	moved := facts[view.LastStableOffsetMoved](n)
	if len(moved) != 2 || moved[0].To != 1 || moved[0].HW != 4 || moved[1].From != 1 || moved[1].To != 6 || moved[1].HW != 6 {
		t.Errorf("facts of the last stable offset: %+v", moved)
	}
}

func TestLatestOffsetIsTheLastStableOne(t *testing.T) {
	c := soloLeader(t)
	n := c.leader()
	n.produce(c.batch("a", 1), 1)
	n.produce(c.txn(7, 0, 0, 2), 1)
	c.follow()
	for committed, want := range map[bool]int64{false: 3, true: 1} {
		n.p.ListOffsets(QueryLatest, -1, committed, false, func(code int16, offset, _ int64, _ int32) {
			if code != 0 || offset != want {
				t.Errorf("committed %v: code %d, offset %d, want %d", committed, code, offset, want)
			}
		})
	}
}

func TestMarkersAreFencedAndRepeated(t *testing.T) {
	c := soloLeader(t)
	n := c.leader()
	n.produce(c.txn(7, 4, 0, 1), 1)
	first := Marker{ProducerID: 7, ProducerEpoch: 5, CoordinatorEpoch: 3, Commit: true, TransactionVersion: 2}
	old, zombie := first, first
	old.ProducerEpoch, zombie.CoordinatorEpoch = 4, 2
	n.end(old).want(t, codeInvalidProducerEpoch, -1)
	done, again := n.end(first), n.end(first)
	c.follow()
	done.want(t, 0, 1)
	again.want(t, 0, 2)
	zombie.ProducerEpoch = 6
	n.end(zombie).want(t, 52, -1) // TRANSACTION_COORDINATOR_FENCED
	if epoch, first, open := n.p.Transaction(7); epoch != 5 || first != -1 || open {
		t.Errorf("epoch %d, first %d, open %v", epoch, first, open)
	}
	if epoch, _, open := n.p.Transaction(8); epoch != -1 || open {
		t.Errorf("nobody: epoch %d, open %v", epoch, open)
	}
}

func TestCoordinatorsWriteForProducers(t *testing.T) {
	c := soloLeader(t)
	n := c.leader()
	var answered int
	w := &ProduceWaiter{Done: func(*ProduceWaiter) { answered++ }}
	data := append(c.txn(7, 0, -1, 2), c.batch("plain", 1)...)
	n.p.ProduceAs(w, data, plog.OriginCoordinator)
	c.w.Run(clock.Millisecond)
	if answered != 0 || n.log.End() != 3 {
		t.Fatalf("answered %d times, log end %d", answered, n.log.End())
	}
	c.follow()
	if _, first, open := n.p.Transaction(7); answered != 1 || w.Code != 0 || !open || first != 0 {
		t.Errorf("answered %d times with code %d, transaction open %v at %d", answered, w.Code, open, first)
	}
}

func TestVerificationDetectsConcurrentMarkers(t *testing.T) {
	c := soloLeader(t)
	n := c.leader()
	cfg := n.log.Config()
	cfg.VerifyTransactions = true
	n.log.SetConfig(cfg)
	produce := func(data []byte, g plog.Guard) *sent {
		s := &sent{}
		s.Guard, s.Done = g, func(*ProduceWaiter) { s.answered++ }
		n.p.Produce(&s.ProduceWaiter, data, 1)
		c.w.Run(clock.Millisecond)
		return s
	}
	verify := func(epoch int16, seq int32) plog.Guard {
		g, code := n.p.StartVerification(7, epoch, seq, false)
		if code != 0 {
			t.Fatalf("code %d", code)
		}
		return g
	}
	produce(c.txn(7, 0, 0, 1), 0).want(t, codeBadState, -1)
	stale := verify(0, 0)
	if g := verify(0, 1); g != stale || g == 0 {
		t.Fatalf("guards %d and %d of one verification", stale, g)
	}
	produce(c.txn(7, 0, 1, 1), stale).want(t, codeOutOfOrderSequence, -1) // the first batch may still arrive
	n.end(Marker{ProducerID: 7, TransactionVersion: 1})                   // the coordinator has aborted the transaction
	c.w.Run(clock.Millisecond)
	produce(c.txn(7, 0, 0, 1), stale).want(t, codeBadState, -1)
	produce(c.txn(7, 0, 0, 1), verify(0, 0)).want(t, 0, 1)
	if g := verify(0, 1); g != 0 {
		t.Fatalf("an open transaction is verified again, guard %d", g)
	}
	produce(c.txn(7, 0, 1, 1), 0).want(t, 0, 2)
	if _, code := n.p.StartVerification(7, -1, 0, false); code != codeInvalidProducerEpoch {
		t.Errorf("an old epoch: code %d", code)
	}
	c.elect(2)
	c.w.Run(clock.Millisecond)
	if _, code := n.p.StartVerification(7, 0, 0, false); code != codeNotLeader {
		t.Errorf("a follower: code %d", code)
	}
	if got := n.p.Producers(); len(got) != 1 || got[0].ID != 7 {
		t.Errorf("a follower knows the producers %+v", got)
	}
}

// Retention may remove the first records of an open transaction. The fact about the new
// log start must come before the one about the last stable offset.
func TestTheLogStartMovesBeforeTheLastStableOffset(t *testing.T) {
	c := soloLeader(t)
	n := c.leader()
	n.produce(c.txn(7, 0, 0, 3), 1)
	n.produce(c.batch("a", 1), 1)
	c.follow()
	n.log.RaiseStart(2) // the replica is informed later
	n.produce(c.batch("b", 1), 1)
	c.follow()
	var order []string
	for _, f := range n.facts {
		switch f := f.(type) {
		case view.LogStartMoved:
			order = append(order, "start "+strconv.FormatInt(f.To, 10))
		case view.LastStableOffsetMoved:
			order = append(order, "stable "+strconv.FormatInt(f.To, 10))
		}
	}
	if want := []string{"stable 0", "start 2", "stable 2"}; !slices.Equal(order, want) {
		t.Errorf("facts %q, want %q", order, want)
	}
}

func TestATruncationHidesNoMoveOfTheLogStart(t *testing.T) {
	for name, truncate := range map[string]func(*Partition, int64){"in part": (*Partition).truncate, "fully": (*Partition).truncateFully} {
		n := filled(t, 5).node(2)
		n.log.RaiseStart(3) // the replica is informed later
		truncate(n.p, 5)
		n.p.StartMoved()
		if moved := facts[view.LogStartMoved](n); len(moved) != 1 || moved[0].To != 3 {
			t.Errorf("%s: facts %+v", name, moved)
		}
	}
}
