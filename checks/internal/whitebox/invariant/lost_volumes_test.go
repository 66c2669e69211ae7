package invariant

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/internal/bytestest"
	"trial/engine/kafka/view"
)

// empty restarts a node with an empty disk.
func (w *world) empty(n int32) {
	w.OnFault(&checks.FaultEvent{At: w.at, Kind: checks.Wipe, Node: n, Lost: []checks.FileLoss{
		{Path: bytestest.Path(bytes.MetadataDir), Gone: true, Before: bytestest.Batch(0, 1, []byte("x"))},
		{Path: bytes.MetadataDir + "/quorum-state", Gone: true, Before: []byte("{}")},
	}})
	w.inc[n]++
	w.OnRestart(w.at, n)
	w.fact(n, view.QuorumOpened{Vote: -1})
	w.fact(n, view.QuorumSynced{})
}

// A voter with an empty disk may open an empty log and vote again, which is no violation. The
// checks are disabled only when its vote has a consequence.
func TestVotersThatLostTheirDisks(t *testing.T) {
	w := newWorld(checks.Config{})
	w.fact(3, view.VoteAnswered{Epoch: 2, Candidate: 2, Granted: true})
	w.empty(3)
	w.fact(3, view.VoteAnswered{Epoch: 2, Candidate: 1, Granted: true})
	if v := w.Findings().Violations(); v != nil || w.WhyUntrusted() != "" {
		t.Fatalf("an empty disk alone is no violation: %v, disabled %q", v, w.WhyUntrusted())
	}
	w.fact(2, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 2, Vote: 2})
	w.fact(1, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 1, Vote: 1})
	if v := w.Findings().Violations(); v != nil || !strings.Contains(w.WhyUntrusted(), "voted twice") {
		t.Errorf("two leaders by a vote that was forgotten: %v, void %q", v, w.WhyUntrusted())
	}
}

func TestAnEmptiedMajorityDisablesTheChecks(t *testing.T) {
	w := newWorld(checks.Config{})
	w.empty(2)
	w.empty(3)
	w.fact(3, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 3, Vote: 3})
	if v := w.Findings().Violations(); v != nil || !strings.Contains(w.WhyUntrusted(), "elected it") {
		t.Errorf("%v, void %q", v, w.WhyUntrusted())
	}
	w.fact(1, view.QuorumTruncated{To: 0, HW: w.meta})
	w.append(0, 1)
	w.part().rep(w.node(1)).synced = 1
	w.OnPower(w.at, 1, loss(w, 1, 0))
	if v := w.Findings().Violations(); v != nil {
		t.Errorf("a disabled checker still reports: %v", v)
	}
}

// Voters 2 and 3 commit a record in epoch 4. Voter 1 can win epoch 3 after that only if they have lost
// their disks. If they have not, it had won epoch 3 before, and only reports it late.
func TestVotersWithLostDisksElectAnEarlierEpoch(t *testing.T) {
	for _, emptied := range []bool{true, false} {
		w := newWorld(checks.Config{})
		w.fact(2, view.QuorumRole{Role: "candidate", Epoch: 4, Leader: -1, Vote: 2})
		w.fact(3, view.VoteAnswered{Epoch: 4, Candidate: 2, Granted: true})
		w.fact(2, view.QuorumRole{Role: "leader", Epoch: 4, Leader: 2, Vote: 2})
		b := view.Batch{Base: w.meta, Last: w.meta, LeaderEpoch: 4, CRC: 4}
		for _, n := range []int32{2, 3} {
			w.fact(n, view.QuorumAppended{Batch: b, AsLeader: n == 2})
			w.fact(n, view.QuorumSynced{End: b.Last + 1})
		}
		w.fact(2, view.QuorumHW{Epoch: 4, From: b.Base, To: b.Last + 1, Leader: true, EpochStart: b.Base})
		if emptied {
			w.empty(2)
			w.empty(3)
		}
		w.fact(1, view.QuorumRole{Role: "candidate", Epoch: 3, Leader: -1, Vote: 1})
		if emptied {
			w.fact(3, view.VoteAnswered{Epoch: 3, Candidate: 1, Granted: true})
		}
		w.fact(1, view.QuorumRole{Role: "leader", Epoch: 3, Leader: 1, Vote: 1})
		if v := w.Findings().Violations(); v != nil || strings.Contains(w.WhyUntrusted(), "later epochs") != emptied {
			t.Errorf("emptied %v: %v, void %q", emptied, v, w.WhyUntrusted())
		}
	}
}

// A voter with a damaged log still has its votes, but not all records that it helped to commit. It
// remains a voter, even if the others identify it by its directory id.
func TestADamagedMajorityDisablesTheChecks(t *testing.T) {
	for _, keyed := range []bool{false, true} {
		w := newWorld(checks.Config{})
		if keyed {
			for n := range int32(3) {
				w.reborn(n+1, byte(n+1))
			}
			w.put([]int32{1, 2, 3}, view.Voter{ID: 1, Dir: [16]byte{1}}, view.Voter{ID: 2, Dir: [16]byte{2}}, view.Voter{ID: 3, Dir: [16]byte{3}})
		}
		for _, n := range []int32{2, 3} {
			w.corrupt(n, bytestest.Path(bytes.MetadataDir), bytestest.Batch(0, 1, []byte("x")), 61)
			w.inc[n]++
			w.OnRestart(w.at, n)
			w.fact(n, view.QuorumOpened{Vote: -1, Dir: [16]byte{byte(n)}})
		}
		w.fact(3, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 3, Vote: 3})
		if v := w.Findings().Violations(); v != nil || !strings.Contains(w.WhyUntrusted(), "elected it") {
			t.Errorf("keyed %v: %v, void %q", keyed, v, w.WhyUntrusted())
		}
	}
}

// The same election violates W14 if no disk was emptied or damaged.
func TestAnElectionWithoutTheCommittedLogWithIntactDisks(t *testing.T) {
	w := newWorld(checks.Config{})
	w.fact(2, view.QuorumTruncated{To: 0})
	w.fact(2, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 2, Vote: 2})
	if w.WhyUntrusted() != "" || len(w.Findings().Violations()) == 0 {
		t.Errorf("void %q, %v", w.WhyUntrusted(), w.Findings().Violations())
	}
}

// The fetch request of a voter may arrive after the voter has lost its disk.
func TestAVoterCountsForWhatItHadSyncedBeforeItLostItsDisk(t *testing.T) {
	for _, synced := range []bool{true, false} {
		w := newWorld(checks.Config{})
		b := view.Batch{Base: w.meta, Last: w.meta, LeaderEpoch: 1, CRC: 4}
		w.fact(1, view.QuorumAppended{Batch: b, AsLeader: true})
		w.fact(1, view.QuorumSynced{End: b.Last + 1})
		w.fact(2, view.QuorumAppended{Batch: b})
		if synced {
			w.fact(2, view.QuorumSynced{End: b.Last + 1})
		}
		w.empty(2)
		w.fact(1, view.QuorumHW{Epoch: 1, From: b.Base, To: b.Last + 1, Leader: true})
		if v := w.Findings().Violations(); (v == nil) != synced {
			t.Errorf("synced %v: %v", synced, v)
		}
	}
}

// n1 loses the record that removed it from the voters, so it elects itself in an epoch that n2 has won.
func TestALeaderThatLostAChangeOfTheVotersMayShareItsEpoch(t *testing.T) {
	for _, damaged := range []bool{true, false} {
		w := newWorld(checks.Config{})
		w.put([]int32{1, 2, 3}, voters(2, 3)...)
		w.fact(2, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 2, Vote: 2})
		if damaged {
			w.corrupt(1, bytestest.Path(bytes.MetadataDir), bytestest.Batch(0, 1, []byte("x")), 61)
			w.inc[1]++
			w.OnRestart(w.at, 1)
			w.fact(1, view.QuorumOpened{Epoch: 1, Vote: 1})
		}
		w.fact(1, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 1, Vote: 1})
		if v := w.Findings().Violations(); (v == nil) != damaged || (w.WhyUntrusted() != "") != damaged {
			t.Errorf("damaged %v: %v, untrusted: %q", damaged, v, w.WhyUntrusted())
		}
		// The second quorum may elect a partition leader that lacks committed records.
		w.isr(2, 0, 1, 2, 3)
		w.lead(2, 0)
		w.replicated(2, 0, 3)
		w.isr(1, 1, 1)
		w.lead(1, 1)
		if allowed := len(w.Losses()) == 1 && w.Losses()[0].Case == checks.CaseMetadata; allowed != damaged {
			t.Errorf("damaged %v: allowed losses %+v", damaged, w.Losses())
		}
	}
}

func TestCorruptionDoesNotLetALeaderResumeItsEpoch(t *testing.T) {
	w := newWorld(checks.Config{})
	w.fact(1, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 1, Vote: 1})
	w.corrupt(1, bytestest.Path(bytes.MetadataDir), bytestest.Batch(0, 1, []byte("x")), 61)
	w.inc[1]++
	w.OnRestart(w.at, 1)
	w.fact(1, view.QuorumOpened{Epoch: 2, Vote: 1})
	w.fact(1, view.QuorumRole{Role: "leader", Epoch: 2, Leader: 1, Vote: 1})
	if v := w.Findings().Violations(); len(v) != 1 || v[0].Rule != "W14" {
		t.Errorf("%v", v)
	}
}

// A broker can stop cleanly before it has created a log on its new disk. After a power failure, a clean start is still a violation.
func TestACleanStartMayLackRecordsOnlyOnANewDisk(t *testing.T) {
	for _, kind := range []checks.FaultKind{checks.Wipe, checks.PowerFail} {
		w := newWorld(checks.Config{})
		w.ReadFrom(bytestest.Disk{})
		w.OnFault(&checks.FaultEvent{At: w.at, Kind: kind, Node: 3, Lost: []checks.FileLoss{
			{Path: bytestest.Path("t-0"), Gone: true, Before: bytestest.Batch(0, 0, []byte("x"))},
		}})
		w.inc[3]++
		w.OnRestart(w.at, 3)
		w.fact(3, view.LogOpened{TP: tp, Clean: true})
		if v := w.Findings().Violations(); (len(v) == 0) != (kind == checks.Wipe) || len(v) > 0 && v[0].Rule != "W18" {
			t.Errorf("%v: %v", kind, v)
		}
	}
}
