package quorum

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/plog/format"
	"trial/sim"
	"trial/sim/testhost"
)

// startVoter starts the first of three voters with an empty log and this stored state. The others are down.
func startVoter(t *testing.T, epoch, vote int32, committed int64) (*testhost.World, *Member) {
	cfg := Config{NodeID: 1, ClusterID: "test", DirectoryID: [16]byte{1}, Dir: TopicName + "-0"}
	var opt sim.Options
	for id := int32(1); id <= 3; id++ {
		addr := fmt.Sprintf("n%d:9093", id)
		cfg.Voters = append(cfg.Voters, Voter{ID: id, Addr: addr})
		opt.Nodes = append(opt.Nodes, sim.NodeSpec{ID: engine.NodeID(id), Volumes: 1, Listeners: []string{addr}})
	}
	w := testhost.New(t, opt)
	state := fmt.Appendf(nil, `{"leaderId":-1,"leaderEpoch":%d,"votedId":%d,"appliedOffset":%d}`, epoch, vote, committed)
	w.Volume(1, 0).WriteFile(cfg.Dir+"/"+format.QuorumState, state)
	h := w.Boot(1)
	m := New(h, cfg, plog.New(h, 0, cfg.Dir, plog.Config{Warm: true}))
	m.Start()
	w.Until("the voter runs", clock.Second, func() bool { return m.running })
	return w, m
}

// electedVoter returns a voter at the moment when it has become the leader.
func electedVoter(t *testing.T) (*testhost.World, *Member) {
	w, m := startVoter(t, 3, 1, 0)
	m.ballot.granted[1] = true
	m.countVotes()
	w.Until("the voter leads", clock.Second, m.Leading)
	return w, m
}

// The other voters would repeat the votes that they gave its longer log.
func TestACandidateThatLostCommittedRecordsDoesNotResumeItsElection(t *testing.T) {
	for committed, want := range map[int64]Role{0: Candidate, 5: Unattached} {
		_, m := startVoter(t, 3, 1, committed)
		if m.Role() != want {
			t.Errorf("it has lost %d records and is %v, want %v", committed, m.Role(), want)
		}
	}
}

// The lost records may have removed it from the voters. Then no leader contacts it.
func TestAVoterThatLostCommittedRecordsLooksForTheLeader(t *testing.T) {
	for committed, want := range map[int64]bool{0: false, 5: true} {
		_, m := startVoter(t, 3, -1, committed)
		if m.following.inFlight != want {
			t.Errorf("it has lost %d records and fetches: %v, want %v", committed, m.following.inFlight, want)
		}
	}
}

// After a crash the candidate could lead in a lower epoch, and observers would not follow it.
func TestACandidateTellsOnlyADurableEpoch(t *testing.T) {
	for _, stored := range []int32{0, 3} {
		w, m := startVoter(t, stored, -1, 0)
		told := func() int32 {
			_, p := m.fetchResponse(kmsg.NewPtrFetchRequest())
			return p.CurrentLeader.LeaderEpoch
		}
		m.becomeCandidate()
		before := told()
		w.Until("the epoch is durable", clock.Second, m.store.isDurable)
		if after := told(); before != stored || after != stored+1 {
			t.Errorf("it tells epoch %d before it has stored epoch %d, and %d afterwards", before, stored+1, after)
		}
	}
}

// Otherwise it would be a candidate after a crash, and could win the same epoch again.
func TestACandidateLeadsOnlyAfterItsVictoryIsDurable(t *testing.T) {
	_, m := electedVoter(t)
	if m.store.durable.Leader != 1 {
		t.Errorf("the leader has stored %+v", m.store.durable)
	}
}

func TestALeaderWithANewDiskDoesNotCountItself(t *testing.T) {
	w, m := electedVoter(t)
	oldDisk, second, third := m.leading.voters[0], m.leading.voters[1], m.leading.voters[2]
	oldDisk.Dir = [16]byte{9}
	w.Until("the first record is durable", clock.Second, func() bool { return m.log.Synced() == 1 })
	for i, v := range []*replicaState{second, third} {
		v.end = 1
		m.updateHW()
		m.updateCheckQuorum(v)
		committed, confirmed := m.HW() == 1, !v.fetchedSinceCheck
		if majority := v == third; committed != majority || confirmed != majority {
			t.Errorf("%d of 3 voters have fetched; the record is committed: %v, the leader is confirmed: %v", i+1, committed, confirmed)
		}
	}
}

func TestALogWithoutRecordsEndsInTheEpochOfItsSnapshot(t *testing.T) {
	_, m := startVoter(t, 4, -1, 0)
	m.snaps = []Snapshot{{SnapshotID: SnapshotID{End: 68, Epoch: 3}}}
	m.log.TruncateFully(68, nil)
	if got := m.lastEpoch(); got != 3 {
		t.Errorf("the last epoch is %d, want 3", got)
	}
}
