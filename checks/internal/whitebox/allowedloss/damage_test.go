package allowedloss

import (
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
)

// rot flips bits in the records of a batch on the disk of a node.
func (w *simulation) rot(n int32, dir string, base int64) {
	path := bytestest.Path(dir)
	for _, b := range bytes.DecodeLog(bytes.Segments(bytes.Intact(w.disk), n, dir)).Batches {
		if b.Base == base {
			w.fault(*w.disk.Corrupt(n, path, b.Pos+b.Len-1))
		}
	}
}

// Damage after other damage is also known by the offsets that it hits.
func TestDamageAfterOtherDamage(t *testing.T) {
	w := newSimulation(checks.Topic{MinISR: 1})
	for o := range int64(4) {
		w.append(o, 0, 1)
	}
	w.rot(1, "t-0", 1)
	w.rot(1, "t-0", 3)
	for o := range int64(4) {
		if got, want := w.allowances().Damaged("t-0", o, 100), o%2 == 1; got != want {
			t.Errorf("offset %d was hit: %v, want %v", o, got, want)
		}
	}
}

// A follower cannot pass damage in the leader's log if no other replica has the records after it.
func TestNoReplicaPassesTheDamage(t *testing.T) {
	for _, c := range []struct {
		name  string
		rots  int32 // the node with damage in the batch at offset 2
		has   int64 // number of records that the follower has
		index []byte
		want  bool
	}{
		{name: "the follower's log ends below the damage", rots: 1, has: 2, want: true},
		{name: "the follower has an intact copy", rots: 1, has: 3},
		{name: "the follower has a copy, but no index entry shows the next batch", rots: 1, has: 3, want: true,
			index: []byte{0, 0, 0, 4, 0, 0, 1, 100}},
		{name: "the follower has the next segment, too", rots: 1, has: 5, index: []byte{0, 0, 0, 4, 0, 0, 1, 100}},
		{name: "the follower has the damage", rots: 2, has: 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newSimulation(checks.Topic{MinISR: 1})
			for o := range int64(6) {
				w.append(o, 0, 1)
				if o < c.has {
					w.append(o, 0, 2)
				}
			}
			w.rot(c.rots, "t-0", 2)
			w.disk.Disk[1]["t-0/00000000000000000000.index"] = c.index
			if got := w.log.Stuck("t-0", 1, []int32{1, 2, 3}, w.disk); got != (c.rots == 1) {
				t.Errorf("stuck without repairs: %v", got)
			}
			w.log.cfg.Repaired = true
			if got := w.log.Stuck("t-0", 1, []int32{1, 2, 3}, w.disk); got != c.want {
				t.Errorf("stuck: %v, want %v", got, c.want)
			}
		})
	}
}

// The quorum also loses committed metadata when the logs of a majority of the voters are damaged,
// and their next incarnations truncate them there.
func TestAReadIsJudgedByTheDamageOfItsTime(t *testing.T) {
	for _, wasRead := range []bool{false, true} {
		w := newSimulation(checks.Topic{MinISR: 1})
		w.append(0, 0, 1)
		w.rot(1, "t-0", 0)
		if wasRead {
			w.log.OnCorruptRead("t-0", 1, []int32{1}, w.disk)
		}
		delete(w.disk.Disk[1], "t-0/00000000000000000000.log") // retention
		stuck := false
		for _, p := range w.allowances().Partitions {
			stuck = stuck || p.Stuck
		}
		if stuck != wasRead {
			t.Errorf("the final read met the damage: %v; stuck: %v", wasRead, stuck)
		}
	}
}

func TestQuorumDataLossByDamage(t *testing.T) {
	for _, c := range []struct {
		name   string
		voters []int32
		forgot bool
	}{{"one voter", []int32{1}, false}, {"two voters", []int32{1, 3}, true}} {
		t.Run(c.name, func(t *testing.T) {
			w := newSimulation(checks.Topic{MinISR: 2})
			w.decide()
			for _, n := range c.voters {
				w.rot(n, bytes.MetadataDir, 3)
			}
			if w.log.QuorumDataLoss(w.disk) != nil {
				t.Fatal("the damage was not noticed yet, but it counts as quorum data loss")
			}
			for _, n := range c.voters {
				w.disk.Put(n, bytes.MetadataDir, w.meta[:1]...)
			}
			b := w.log.Losses(nil, w.disk)
			if (b.QuorumDataLoss != nil) != c.forgot {
				t.Errorf("forgot: %v, want %v", b.QuorumDataLoss, c.forgot)
			}
		})
	}
}

// A single voter keeps its corrupt log, and ends at each start.
func TestQuorumDataLossOfASingleVoter(t *testing.T) {
	w := newSimulation(checks.Topic{MinISR: 2})
	w.decide()
	w.log.cfg.Voters = []int32{1}
	w.rot(1, bytes.MetadataDir, 3)
	for i, damaged := range []bool{false, true, false, true, true} {
		w.fault(checks.FaultEvent{Kind: checks.Kill, Node: 1, Damaged: damaged})
		if lost := w.log.QuorumDataLoss(w.disk) != nil; lost != (i == 4) {
			t.Errorf("after end %d of the voter the metadata are lost: %v", i+1, lost)
		}
	}
}

// Voters that have lost committed metadata may lead an epoch again. Then nothing shows where the
// logs diverge.
func TestDifferentLogsWithOneEpochAfterQuorumDataLoss(t *testing.T) {
	w := newSimulation(checks.Topic{MinISR: 2})
	w.decide()
	w.wipe(1)
	w.wipe(3)
	w.decide()
	if w.log.QuorumDataLoss(w.disk) != nil {
		t.Fatal("the remaining voter has restored the metadata of the others")
	}
	another := bytestest.Batch(0, 1, []byte("another"))
	w.disk.Put(3, bytes.MetadataDir, another, w.meta[1])
	if w.log.QuorumDataLoss(w.disk) == nil {
		t.Error("two voters have different batches in one epoch, but this is no quorum data loss")
	}
	for n := int32(1); n <= 3; n++ { // the third has lost its disk, too, and fetched the log of the others
		w.disk.Put(n, bytes.MetadataDir, another, w.meta[1])
	}
	if w.log.QuorumDataLoss(w.disk) == nil {
		t.Error("all voters have other batches before the last committed one, but this is no quorum data loss")
	}
}

// The second leader of an epoch may begin it at another offset than the first one did.
func TestAnEpochThatBeginsTwice(t *testing.T) {
	const control = 1 << 5
	begin := func(at int64, epoch int32) []byte { return bytestest.BatchOf(at, epoch, control, []byte("leader")) }
	data := func(at int64, epoch int32) []byte { return bytestest.Batch(at, epoch, []byte("record")) }
	for name, c := range map[string]struct {
		log  [][]byte
		want bool
	}{
		"two leaders":              {[][]byte{begin(0, 1), begin(1, 4), begin(2, 4), data(3, 4)}, true},
		"a shorter log":            {[][]byte{begin(0, 1), begin(1, 3), begin(2, 4)}, false},
		"a tail of an older epoch": {[][]byte{begin(0, 1), data(1, 1), begin(2, 4), data(3, 4)}, false},
		"a missed truncation":      {[][]byte{begin(0, 1), data(1, 1), data(2, 1), data(3, 4)}, false},
	} {
		d := bytestest.Disk{}
		d.Put(1, bytes.MetadataDir, begin(0, 1), begin(1, 3), begin(2, 4), data(3, 4))
		d.Put(2, bytes.MetadataDir, c.log...)
		if got := clash(d, []int32{1, 2}); got != c.want {
			t.Errorf("%s: an epoch was led twice: %v, want %v", name, got, c.want)
		}
	}
}

// A voter keeps its corrupt log if the part before the damage names it as the only voter.
func TestAVoterThatCannotStartMayLeaveNoMajority(t *testing.T) {
	for _, voters := range [][]int32{{1, 2}, {1, 2, 3}} {
		w := newSimulation(checks.Topic{MinISR: 2})
		w.log.cfg.VotersChange = true
		w.setVoters(voters...)
		w.decide()
		w.rot(1, bytes.MetadataDir, 3)
		for range 2 {
			w.fault(checks.FaultEvent{Kind: checks.Kill, Node: 1, Damaged: true})
		}
		if lost := w.log.QuorumDataLoss(w.disk) != nil; lost != (len(voters) == 2) {
			t.Errorf("with the voters %v the metadata is lost: %v", voters, lost)
		}
	}
}
