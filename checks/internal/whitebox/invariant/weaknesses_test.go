package invariant

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

var withELR = checks.Config{ELR: true}

// assigned commits a whole record of the partition.
func (w *world) assigned(leader, epoch int32, replicas, isr, elr []int32) {
	w.commit(func(o int64) engine.Fact {
		w.pe++
		return view.PartitionRegistered{TP: tp, Offset: o, Leader: leader, LeaderEpoch: epoch, PartitionEpoch: w.pe, Replicas: replicas, ISR: isr, ELR: elr}
	})
}

// readdsELRMember removes n3, which stays in the ELR, and adds it again with an empty log.
func (w *world) readdsELRMember() {
	w.assigned(1, 0, []int32{1, 2, 3}, []int32{1}, []int32{2, 3})
	w.fact(1, view.Weakness{Kind: weakness.RemovedELRMember, TP: tp, Replica: 3})
	w.assigned(1, 0, []int32{1, 2}, []int32{1}, []int32{2, 3})
	w.assigned(1, 0, []int32{1, 2, 3}, []int32{1}, []int32{2, 3})
	w.fact(3, view.LogOpened{TP: tp})
}

// elects kills the leader and elects a member of the ELR.
func (w *world) elects(old, n, epoch int32, elr ...int32) {
	w.OnKill(w.at, old)
	w.assigned(n, epoch, []int32{1, 2, 3}, []int32{n}, elr)
}

func TestARemovedELRMemberKeepsItsAdmission(t *testing.T) {
	restart := func(w *world, epoch int64) {
		w.killAndStart(3)
		w.fact(3, view.LogOpened{TP: tp})
		w.broker(3, epoch, true, false)
		w.broker(3, epoch, false, false)
	}
	events := func(crashesAgain bool) func(w *world) {
		return func(w *world) {
			w.isr(1, 0, 1, 2)
			restart(w, 60)
			w.fetched(1, 0, 3)
			w.isr(1, 0, 1, 2, 3)
			w.readdsELRMember()
			if crashesAgain {
				restart(w, 70)
			}
			w.elects(1, 3, 1, 2)
		}
	}
	run(t, []testCase{
		{name: "it had caught up after its crash", cfg: withELR, events: events(false)},
		{name: "W9 it has crashed since", cfg: withELR, want: []string{"W9"}, events: events(true)},
	})
}

func TestACleanElectionRestoresLostRecords(t *testing.T) {
	for hw, want := range map[int64][]string{1: nil, 2: {"W22"}} { // the second record was never committed
		w := newWorld(withELR)
		w.replicated(1, 0, 2, 3)
		w.append(0, 1, 2)
		w.readdsELRMember()
		w.elects(1, 3, 1, 1, 2)
		w.lead(3, 1)
		w.reopen(1, false)
		w.elects(3, 2, 2, 1)
		w.fact(2, view.BecameLeader{TP: tp, LeaderEpoch: 2, PartitionEpoch: w.pe, Start: 2, HW: hw, ISR: []int32{2}, Epochs: []view.EpochStart{{}, {Epoch: 2, Start: 2}}})
		w.follow(1, 2, 2)
		w.fact(1, view.HWMoved{TP: tp, LeaderEpoch: 2, To: hw, End: 2})
		if got := slices.DeleteFunc(w.broken(t), func(rule string) bool { return rule == "W29" }); !slices.Equal(got, want) {
			t.Errorf("high watermark %d: broken rules %v, want %v", hw, got, want)
		}
	}
}

func TestADeposedLeaderRestoresNoRecords(t *testing.T) {
	w := newWorld(withELR)
	w.replicated(1, 0, 2, 3)
	w.readdsELRMember()
	w.elects(1, 2, 1, 1, 3)
	w.assigned(3, 2, []int32{1, 2, 3}, []int32{3}, []int32{1, 2})
	w.lead(3, 2)
	w.fact(2, view.BecameLeader{TP: tp, LeaderEpoch: 1, PartitionEpoch: w.pe - 1, Start: 1, HW: 1, ISR: []int32{2}, Epochs: []view.EpochStart{{}, {Epoch: 1, Start: 1}}})
	w.follow(2, 3, 2)
	w.truncate(2, view.Truncated{LeaderEpoch: 2})
	if got := w.broken(t); slices.Contains(got, "W13") || len(w.losses) != 1 {
		t.Errorf("broken rules %v, allowed losses %v", got, w.losses)
	}
}

func TestAnUnregisteredLeaderFinishesItsAppendAsAFollower(t *testing.T) {
	for epoch, excused := range map[int32]bool{0: true, 1: false} {
		w := newWorld(checks.Config{})
		w.replicated(1, 0, 2, 3)
		w.fact(1, view.Weakness{Kind: weakness.UnregisteredLeader, TP: tp, Replica: 1})
		w.isr(2, 1, 2, 3)
		w.lead(2, 1)
		w.follow(1, 2, 1)
		w.replicated(2, 1, 3)
		w.fact(1, view.Appended{TP: tp, Batch: view.Batch{Base: 1, Last: 1, LeaderEpoch: epoch, CRC: 7}, AsLeader: true, Producer: view.ProducerBatch{ID: -1}})
		w.fact(1, view.HWMoved{TP: tp, LeaderEpoch: 1, To: 2, End: 2})
		if got := w.broken(t); slices.Contains(got, "W22") == excused {
			t.Errorf("an append in leader epoch %d: broken rules %v", epoch, got)
		}
	}
}

// restartsAlone restarts n1, the only member of the ISR. Before it registers, it moves its high watermark over a record that n2 lacks.
func restartsAlone(proposes bool) *world {
	w := newWorld(checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 1}}})
	w.replicated(1, 0, 2, 3)
	w.isr(1, 0, 1)
	if proposes {
		w.fact(1, view.ISRProposed{TP: tp, PartitionEpoch: w.pe, Added: []view.AddedReplica{{Broker: 2, End: 1}}})
	}
	w.append(0, 1)
	w.OnKill(w.at, 1)
	w.reopen(1, false)
	w.fact(1, view.Weakness{Kind: weakness.UnregisteredLeader, TP: tp, Replica: 1})
	w.fact(1, view.BecameLeader{TP: tp, PartitionEpoch: w.pe, Start: 2, ISR: []int32{1}, Epochs: []view.EpochStart{{}}})
	w.advance(1, 0, 2, 1)
	return w
}

func TestAnUnregisteredLeaderForgetsItsISRExpansion(t *testing.T) {
	for proposes, want := range map[bool][]string{true: nil, false: {"W2", "W3"}} {
		w := restartsAlone(proposes)
		w.isr(1, 0, 1, 2)
		w.isr(2, 1, 2)
		w.lead(2, 1)
		w.follow(1, 2, 1)
		if got := w.broken(t); !slices.Equal(got, want) {
			t.Errorf("an expansion was proposed: %v; broken rules %v, want %v", proposes, got, want)
		}
	}

	for checkpoint, want := range map[string][]string{"0\n1\nt 0 2\n": nil, "0\n1\nt 0 3\n": {"W23"}} {
		w := restartsAlone(true)
		w.OnStored(&StoredFile{At: w.at, Node: 1, Path: bytes.HighWatermarks, Data: []byte(checkpoint), Synced: int64(len(checkpoint))})
		if got := w.broken(t); !slices.Equal(got, want) {
			t.Errorf("it stores %q: broken rules %v, want %v", checkpoint, got, want)
		}
	}

	w := restartsAlone(true) // the request was lost
	w.isr(1, 1, 1)
	w.lead(1, 1)
	if got := w.broken(t); got != nil || w.part().trueHW != 2 {
		t.Errorf("after its next election: broken rules %v, committed up to %d", got, w.part().trueHW)
	}
}

func TestAnUnregisteredLeaderThatLacksRecordsKeepsItsHighWatermarkAsAFollower(t *testing.T) {
	w := newWorld(checks.Config{Topics: []checks.Topic{{Name: "t", Replication: 3, MinISR: 1}}})
	w.replicated(1, 0, 2, 3)
	w.append(0, 1)
	w.OnKill(w.at, 1)
	w.isr(2, 1, 2)
	w.lead(2, 1)
	w.append(1, 2)
	w.advance(2, 1, 2, 2)
	w.reopen(1, false)
	w.fact(1, view.Weakness{Kind: weakness.UnregisteredLeader, TP: tp, Replica: 1})
	w.fact(1, view.BecameLeader{TP: tp, Start: 2, ISR: []int32{1}, Epochs: []view.EpochStart{{}}})
	w.advance(1, 0, 2, 1)
	w.follow(1, 2, 1)
	if got := w.broken(t); got != nil {
		t.Errorf("broken rules %v", got)
	}
}

func TestTheFilesOfAnInterruptedTruncationAreNoAppendsOfAnUnregisteredLeader(t *testing.T) {
	s := newShop(checks.Topic{})
	replaced, latest := bytestest.Rec{Offset: 0, Key: "k", Value: "a"}, bytestest.Rec{Offset: 1, Key: "k", Value: "b"}
	s.sell(bytestest.Keyed(0, 1, 0, -1, replaced, latest))
	s.clean(1, bytestest.Keyed(0, 1, 0, -1, latest))
	s.fact(1, view.Weakness{Kind: weakness.UnregisteredLeader, TP: tp, Replica: 1})
	s.isr(2, 1, 2)
	s.lead(2, 1)
	s.follow(1, 2, 1)
	s.truncate(1, view.Truncated{LeaderEpoch: 1, Full: true})
	s.killAndStart(1)
	s.fact(1, view.LogOpened{TP: tp, End: 2, Epochs: []view.EpochStart{{}}})
	if got := s.broken(t); got != nil || len(s.weaknesses) > 0 {
		t.Errorf("broken rules %v, weaknesses %v", got, s.weaknesses)
	}
}

func TestAFollowerMayTruncateToATwin(t *testing.T) {
	for to, want := range map[int64][]string{1: nil, 0: {"W13"}} {
		w := newWorld(checks.Config{})
		w.replicated(1, 0, 2, 3)
		w.replicated(1, 0, 2, 3)
		w.part().twins = []*knownBatch{{Batch: view.Batch{Base: 1, Last: 1, CRC: 7}}}
		w.isr(1, 0, 1, 3)
		w.truncate(2, view.Truncated{To: to, End: 2})
		if got := w.broken(t); !slices.Equal(got, want) {
			t.Errorf("to offset %d: broken rules %v, want %v", to, got, want)
		}
	}
}

// The leader has overwritten one offset, and its cleaner has removed the record at offset 0.
func TestAFollowerCopiesOverwrittenRecordsAfterACompactedGap(t *testing.T) {
	for overwritten, want := range map[int64][]string{1: nil, 2: {"W22"}} {
		s := newShop(checks.Topic{})
		for o := range int64(3) {
			s.sell(bytestest.Keyed(o, o, 0, -1, bytestest.Rec{Offset: o, Key: "k", Value: "v"}))
		}
		p := s.part()
		p.twins = []*knownBatch{{Batch: batch(overwritten, 0)}}
		p.push(p.rep(s.node(3)), batch(1, 0))
		s.fact(3, view.HWMoved{TP: tp, To: 2, End: 2})
		if got := s.broken(t); !slices.Equal(got, want) {
			t.Errorf("offset %d is overwritten, and the follower differs at 1: broken rules %v, want %v", overwritten, got, want)
		}
	}
}

func TestOnlyAnUncommittedDecisionLetsATransactionStayPrepared(t *testing.T) {
	for kind, want := range map[weakness.Kind]bool{weakness.UncommittedDecision: true, weakness.ForgottenWrite: false} {
		w := newWorld(single())
		w.alone()
		w.opensFirstTxn()
		w.uncommitted = true
		w.goes(toCommit, 0, soloA)
		w.fact(1, view.Weakness{Kind: kind, Offset: 2, Txn: "x", ProducerID: 5})
		for _, rule := range []string{"V7", "V14"} {
			if x, y := w.MayStayPrepared("x", rule), w.MayStayPrepared("y", rule); x != want || y {
				t.Errorf("%s, %s: x: %v, y: %v", kind, rule, x, y)
			}
		}
	}
}

// Otherwise the loss at its next election would count as one that the fault budget should have prevented.
func TestARemovedELRMemberStaysMisplacedAsTheLastKnownLeader(t *testing.T) {
	run(t, []testCase{{name: "it never began to lead", cfg: withELR, events: func(w *world) {
		w.readdsELRMember()
		w.elects(1, 3, 1, 2)
		w.OnKill(w.at, 3)
		for range 2 {
			w.assigned(-1, 2, []int32{1, 2, 3}, nil, nil)
		}
		if got := w.part().rep(w.node(3)).misplaced; got != weakness.RemovedELRMember {
			t.Errorf("n3 is misplaced by %q", got)
		}
	}}})
}
