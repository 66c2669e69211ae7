package client_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/client/internal/sequence"
)

func sequencedBatch(records int, pid int64, epoch int16, seq int32) *sequence.Batch {
	b := &sequence.Batch{}
	b.Records.Reset(nil)
	for range records {
		b.Records.Add(1, nil, []byte("v"))
	}
	b.SetSequence(pid, epoch, seq)
	return b
}

func TestSequenceNumbersWrapToZero(t *testing.T) {
	const top = 1<<31 - 1
	b := sequencedBatch(3, 1, 0, top-1)
	if b.LastSeq() != 0 || b.NextSeq() != 1 {
		t.Fatalf("three records from %d end at %d, next %d", top-1, b.LastSeq(), b.NextSeq())
	}
	if !sequence.Before(top, 0) || sequence.Before(0, top) || !sequence.Before(top-2, 3) || sequence.Before(5, 5) {
		t.Fatal("order of sequence numbers is wrong around the wrap")
	}
	s := sequence.State{ProducerID: 1, Next: b.NextSeq(), LastAcked: top - 2, Unresolved: -1}
	if !s.IsNext(b.Seq) {
		t.Fatal("the batch after the last acknowledged one is not next")
	}
	s.Acked(b, -1)
	if s.LastAcked != 0 || !s.IsNext(1) {
		t.Fatalf("last acknowledged is %d", s.LastAcked)
	}
}

func TestOutOfOrderMeansAGapOnlyForTheNextBatch(t *testing.T) {
	next, later := sequencedBatch(5, 1, 0, 10), sequencedBatch(5, 1, 0, 15)
	for _, c := range []struct {
		name       string
		b          *sequence.Batch
		unresolved int32
		rewrite    bool
	}{
		{"a batch before it is still to come", later, -1, false},
		{"it is the next one", next, -1, true},
		{"it follows what was given up", later, 15, true},
		{"something between is still open", next, 15, false},
	} {
		s := sequence.State{ProducerID: 1, Next: 20, LastAcked: 9, Unresolved: c.unresolved}
		if !s.RetryCarefully(c.b, kerr.OutOfOrderSequenceNumber.Code, -1) || s.Renumber != c.rewrite {
			t.Errorf("%s: new epoch wanted: %v", c.name, s.Renumber)
		}
	}
}

func TestAnOvertakenBatchFails(t *testing.T) {
	s := sequence.State{ProducerID: 1, Next: 20, LastAcked: 19, Unresolved: -1}
	if s.RetryCarefully(sequencedBatch(5, 1, 0, 10), kerr.OutOfOrderSequenceNumber.Code, -1) || s.Renumber {
		t.Errorf("it is sent again, or its followers are numbered anew")
	}
}

func TestExpiredBatchesAreResolvedByLaterOnes(t *testing.T) {
	gone, after := sequencedBatch(5, 1, 0, 10), sequencedBatch(5, 1, 0, 15)
	s := sequence.State{ProducerID: 1, Next: 20, LastAcked: 9, Unresolved: -1}
	s.OnFailed(gone, false)
	if s.Unresolved != 15 || s.Renumber {
		t.Fatalf("unresolved %d, new epoch %v", s.Unresolved, s.Renumber)
	}
	s.Acked(after, -1)
	if s.Resolve() || s.Renumber || s.Unresolved >= 0 {
		t.Fatal("the follower was accepted, so the batch is there: no new epoch is needed")
	}
	s.OnFailed(sequencedBatch(1, 1, 0, 20), false)
	s.Next = 21
	if !s.Resolve() {
		t.Fatal("nothing followed the batch that was given up: its number may be a hole")
	}
	s = sequence.State{ProducerID: 1, Next: 20, LastAcked: 9, Unresolved: -1}
	s.OnFailed(gone, true)
	if !s.Renumber {
		t.Fatal("a batch that is certainly not there leaves a hole")
	}
}

func TestRestartNumbersFromZeroAndMarksUnknownOutcomes(t *testing.T) {
	a, b := sequencedBatch(2, 1, 0, 30), sequencedBatch(3, 1, 0, 32)
	a.Unknown, a.Refused = true, true // in its last response the broker reported that it lacks the batch
	b.Unknown = true
	s := sequence.State{ProducerID: 1, Next: 35, LastAcked: 29, Unresolved: -1, Renumber: true}
	s.Restart(1, 1)
	s.Reassign(a)
	s.Reassign(b)
	if a.Seq != 0 || b.Seq != 2 || s.Next != 5 || a.Epoch != 1 || b.Epoch != 1 {
		t.Fatalf("numbered %d, %d, next %d", a.Seq, b.Seq, s.Next)
	}
	a.Attempt()
	b.Attempt()
	if a.Renumbered || !a.Disputed || !b.Renumbered || b.Disputed {
		t.Fatal("the broker disputes to have the first batch, of the second it said nothing")
	}
	if got := b.Records.Batch(); got.BaseSequence() != 2 || got.ProducerEpoch() != 1 || got.Check() != nil {
		t.Fatal("the batch does not carry its new number")
	}
}

// After the client has used bootstrap.servers again, it may send a batch to a deposed leader, which lacks
// earlier batches. Its rejection says nothing about the log of the later leader.
func TestADeposedLeaderRejectsABatchThatTheLogMayHave(t *testing.T) {
	for _, c := range []struct {
		first, second        int32 // leader epochs of the attempts
		renumbered, disputed bool
	}{{3, 3, false, true}, {2, 3, false, true}, {3, 2, true, false}} {
		b := sequencedBatch(1, 1, 0, 52)
		b.EpochAt = c.first
		b.Answered(kerr.NetworkException.Code, history.Info)
		b.EpochAt = c.second
		b.Answered(kerr.OutOfOrderSequenceNumber.Code, history.Info)
		s := sequence.New()
		s.Restart(1, 1)
		s.Reassign(b)
		if b.Attempt(); b.Renumbered != c.renumbered || b.Disputed != c.disputed {
			t.Errorf("leader epochs %d, %d: renumbered %v, disputed %v", c.first, c.second, b.Renumbered, b.Disputed)
		}
	}
}
