package control

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/view"
	"trial/sim/testkit/sweep"
)

// namedVoters is a batch with a voters record.
type namedVoters struct {
	batch  view.Batch
	voters []int32
}

// votersOf are the voters according to the last voters record in a node's log.
func (r *rules) votersOf(n engine.NodeID) []int32 {
	voters, at := r.voters, int64(-1)
	for _, s := range r.named {
		b := s.batch.Base
		if b > at && (r.logs[n][b] == s.batch || b < r.starts[n] && r.committed[b] == s.batch) {
			voters, at = s.voters, b
		}
	}
	return voters
}

// answerVersions responds to ApiVersions like the controller listener of a broker.
func (w *testWorld) answerVersions(to *testAnswer, req *kmsg.ApiVersionsRequest) {
	resp := req.ResponseKind().(*kmsg.ApiVersionsResponse)
	f := kmsg.NewApiVersionsResponseSupportedFeature()
	f.Name, f.MaxVersion = quorum.FeatureName, 1
	resp.SupportedFeatures = append(resp.SupportedFeatures, f)
	to.Respond(resp)
}

func dirOf(id int32) [16]byte { return [16]byte{0: 0xd1, 15: byte(id)} }

// withDirs sets the directory ids of the nodes, and also those of the voters if they are to be
// in the log.
func withDirs(dynamic bool) option {
	return func(c *Config) {
		c.DirectoryID, c.Addr = dirOf(c.NodeID), fmt.Sprintf("n%d:9093", c.NodeID)
		if c.Voters = slices.Clone(c.Voters); dynamic {
			for i := range c.Voters {
				c.Voters[i].DirectoryID = dirOf(c.Voters[i].ID)
			}
		}
	}
}

func addVoter(id int32) *kmsg.AddRaftVoterRequest {
	req := kmsg.NewPtrAddRaftVoterRequest()
	req.Version, req.VoterID, req.VoterDirectoryID = 1, id, dirOf(id)
	host, port := fmt.Sprintf("n%d", id), uint16(9093)
	req.Listeners = append(req.Listeners, kmsg.AddRaftVoterRequestListener{Name: "CONTROLLER", Host: host, Port: port})
	return req
}

func removeVoter(id int32) *kmsg.RemoveRaftVoterRequest {
	req := kmsg.NewPtrRemoveRaftVoterRequest()
	req.VoterID, req.VoterDirectoryID = id, dirOf(id)
	return req
}

// change sends a voter request, and sends it again while the error is REQUEST_TIMED_OUT.
func (w *testWorld) change(by engine.NodeID, req kmsg.Request) int16 {
	w.t.Helper()
	for range 100 {
		var code int16
		switch r := w.call(by, req).(type) {
		case *kmsg.AddRaftVoterResponse:
			code = r.ErrorCode
		case *kmsg.RemoveRaftVoterResponse:
			code = r.ErrorCode
		}
		if code != kerr.RequestTimedOut.Code {
			return code
		}
		w.Run(100 * clock.Millisecond)
	}
	w.t.Fatalf("%T is refused for ever", req)
	return 0
}

// quorum returns the state of the quorum from its leader.
func (w *testWorld) quorum(by engine.NodeID) (p kmsg.DescribeQuorumResponseTopicPartition, voters []int32) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Version = 2
	t := kmsg.NewDescribeQuorumRequestTopic()
	t.Topic, t.Partitions = quorum.TopicName, append(t.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, t)
	p = w.call(by, req).(*kmsg.DescribeQuorumResponse).Topics[0].Partitions[0]
	for _, v := range p.CurrentVoters {
		if v.ReplicaDirectoryID != dirOf(v.ReplicaID) {
			w.t.Errorf("voter %d has the directory %x", v.ReplicaID, v.ReplicaDirectoryID)
		}
		voters = append(voters, v.ReplicaID)
	}
	slices.Sort(voters)
	return p, voters
}

func (w *testWorld) wantVoters(by engine.NodeID, want ...int32) {
	w.t.Helper()
	if _, got := w.quorum(by); !slices.Equal(got, want) {
		w.t.Errorf("the voters are %v, want %v", got, want)
	}
}

func TestVotersAreAddedAndRemoved(t *testing.T) {
	w := newWorld(t, 1, 3, 5, false, withDirs(true)).start()
	w.awaitLeader(clock.Second)
	w.Run(3 * clock.Second)
	w.wantVoters(5, 1, 2, 3)
	for _, c := range []struct {
		req  kmsg.Request
		code int16
		want []int32
	}{
		{addVoter(4), 0, ints(1, 2, 3, 4)},
		{addVoter(4), kerr.DuplicateVoter.Code, ints(1, 2, 3, 4)},
		{addVoter(5), 0, ints(1, 2, 3, 4, 5)},
		{removeVoter(2), 0, ints(1, 3, 4, 5)},
		{removeVoter(2), kerr.VoterNotFound.Code, ints(1, 3, 4, 5)},
		{removeVoter(1), 0, ints(3, 4, 5)}, // the leader
	} {
		if code := w.change(2, c.req); code != c.code {
			t.Fatalf("%T: error %d, want %d", c.req, code, c.code)
		}
		w.Run(3 * clock.Second)
		w.wantVoters(2, c.want...)
	}
	if l := w.leader(); l < 3 {
		t.Errorf("node %d leads, and is no voter", l)
	}
	// The new voters can run the quorum without the old ones, also after restarts.
	w.Kill(1)
	w.Kill(2)
	w.Stop(5)
	if !w.Reaches(5*clock.Second, func() bool { return !w.Running(5) }) {
		t.Fatal("a voter does not stop")
	}
	for _, id := range w.nodes[2:] {
		w.PowerFail(id)
		w.Start(id)
	}
	w.awaitLeader(10 * clock.Second)
	w.Run(3 * clock.Second)
	w.wantVoters(3, 3, 4, 5)
	w.rules.check()
}

func TestAVoterMustHaveCaughtUp(t *testing.T) {
	w := newWorld(t, 2, 3, 4, false, withDirs(true))
	for _, id := range w.nodes[:3] {
		w.Start(id)
	}
	w.awaitLeader(clock.Second)
	w.Run(3 * clock.Second)
	refused := func(req kmsg.Request, code int16, message string) { // the texts of AddVoterHandler and RemoveVoterHandler
		t.Helper()
		got := ""
		switch r := w.call(1, req).(type) {
		case *kmsg.AddRaftVoterResponse:
			got = fmt.Sprint(r.ErrorCode, " ", *r.ErrorMessage)
		case *kmsg.RemoveRaftVoterResponse:
			got = fmt.Sprint(r.ErrorCode, " ", *r.ErrorMessage)
		}
		if want := fmt.Sprint(code, " ", message); got != want {
			t.Errorf("error %s\nwant %s", got, want)
		}
	}
	const all = "[ReplicaKey(id=1, directoryId=0QAAAAAAAAAAAAAAAAAAAQ), ReplicaKey(id=2, directoryId=0QAAAAAAAAAAAAAAAAAAAg), ReplicaKey(id=3, directoryId=0QAAAAAAAAAAAAAAAAAAAw)]"
	refused(addVoter(4), kerr.RequestTimedOut.Code, "Aborted add voter operation for since API_VERSIONS returned an error BROKER_NOT_AVAILABLE")
	refused(addVoter(1), kerr.DuplicateVoter.Code, "The voter id for ReplicaKey(id=1, directoryId=0QAAAAAAAAAAAAAAAAAAAQ) is already part of the set of voters "+all+".")
	refused(removeVoter(4), kerr.VoterNotFound.Code, "Cannot remove voter ReplicaKey(id=4, directoryId=0QAAAAAAAAAAAAAAAAAABA) from the set of voters "+all)
	w.wantVoters(1, 1, 2, 3)
	w.Start(4)
	w.Run(3 * clock.Second)
	if code := w.change(1, addVoter(4)); code != 0 {
		t.Errorf("error %d", code)
	}
	w.rules.check()
}

// Voters in controller.quorum.voters cannot be changed until kraft.version is raised. For that
// the leader needs the directory ids of all voters.
func TestAStaticQuorumBecomesDynamic(t *testing.T) {
	w := newWorld(t, 3, 3, 4, false, withDirs(false)).start()
	w.awaitLeader(clock.Second)
	if code := w.change(4, addVoter(4)); code != kerr.UnsupportedVersion.Code {
		t.Errorf("error %d", code)
	}
	up := func() error { return w.prog(w.leader()).node.q.Upgrade(1, false) }
	if err, want := up(), "Invalid upgrade of kraft.version to KRAFT_VERSION_1 because not all of the voters support it"; err == nil || err.Error() != want {
		t.Errorf("the leader has no directory ids, and the upgrade returns %v, want %s", err, want)
	}
	w.Run(5 * clock.Second)
	if err := up(); err != nil {
		t.Fatal(err)
	}
	w.Run(3 * clock.Second)
	for _, id := range w.nodes {
		if w.prog(id).node.QuorumLevel() != 1 {
			t.Errorf("node %d has not heard of it", id)
		}
	}
	if code := w.change(4, addVoter(4)); code != 0 {
		t.Errorf("error %d", code)
	}
	w.wantVoters(4, 1, 2, 3, 4)
	if err := up(); err != nil {
		t.Error(err)
	}
	if err := w.prog(w.leader()).node.q.Upgrade(0, false); err == nil || errors.Is(err, quorum.ErrNotLeader) {
		t.Errorf("the level is lowered: %v", err)
	}
	w.rules.check()
}

// A new voter set counts at once. It is rolled back if the leader that proposed it is replaced
// before the commit.
func TestAnUncommittedVoterSetIsRolledBack(t *testing.T) {
	w := newWorld(t, 4, 3, 4, false, withDirs(true)).start()
	first := w.awaitLeader(clock.Second)
	w.Run(3 * clock.Second)
	old := w.prog(first).node
	answer := int16(-1)
	old.q.Handle(respondFunc(func(r kmsg.Response) { answer = r.(*kmsg.RemoveRaftVoterResponse).ErrorCode }), removeVoter(int32(first%3+1)))
	w.Isolate(first)
	w.Run(100 * clock.Millisecond)
	if got := w.rules.votersOf(first); len(got) != 2 {
		t.Errorf("the leader counts %v", got)
	}
	w.Run(10 * clock.Second)
	if answer != kerr.RequestTimedOut.Code && answer != kerr.NotLeaderForPartition.Code {
		t.Errorf("a change that nobody else heard of ends with %d", answer)
	}
	w.HealAll()
	w.Run(10 * clock.Second)
	w.wantVoters(first, 1, 2, 3)
	if got := w.rules.votersOf(first); len(got) != 3 {
		t.Errorf("the old leader still counts %v", got)
	}
	w.rules.check()
}

func TestVoterChangesUnderFaults(t *testing.T) {
	seeds, changed := sweep.Seeds(t, 0, 10), 0
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newWorld(t, seed, 3, 5, false, withDirs(true)).start()
			rng := w.rng
			var ask func()
			ask = func() {
				if l := w.leader(); l != 0 {
					id := int32(1 + rng.Pick(5))
					req := kmsg.Request(addVoter(id))
					if rng.Chance(1, 2) {
						req = removeVoter(id)
					}
					w.prog(l).ch.Send(req, 2*clock.Second, func(r kmsg.Response, err error) {
						if err == nil && codeOf(r) == 0 {
							changed++
						}
					})
				}
				w.After(clock.Duration(rng.N(int64(clock.Second))), ask)
			}
			ask()
			storm(w, 60)
			w.calm()
			if !w.Reaches(60*clock.Second, func() bool { return w.leader() != 0 }) {
				t.Error("no controller after the storm")
			}
			w.rules.check()
		})
	}
	if sweep.Fixed() && changed < len(seeds) {
		t.Errorf("only %d changes in %d storms: the test shows little", changed, len(seeds))
	}
}

// A node that joins after the log with the voters record was deleted gets the voters from a
// snapshot.
func TestSnapshotsContainTheVoters(t *testing.T) {
	w := newWorld(t, 6, 3, 5, false, withDirs(true), func(c *Config) {
		c.SnapshotBytes, c.RetentionBytes, c.MaxIdleInterval = 2000, 1000, 50*clock.Millisecond
	})
	w.segmentBytes = 1000
	for _, id := range w.nodes[:4] {
		w.Start(id)
	}
	w.awaitLeader(clock.Second)
	w.Run(3 * clock.Second)
	for _, req := range []kmsg.Request{addVoter(4), removeVoter(2)} {
		if code := w.change(3, req); code != 0 {
			t.Fatalf("%T: error %d", req, code)
		}
	}
	w.Run(70 * clock.Second) // logs are cleaned once a minute
	last := w.rules.named[len(w.rules.named)-1].batch.Base
	for _, id := range w.nodes[:4] {
		if log := w.prog(id).node.log; log.Start() <= last {
			t.Fatalf("the log of node %d still begins at %d: the test shows nothing", id, log.Start())
		}
	}
	w.Start(5)
	w.PowerFail(1)
	w.Start(1)
	w.Run(10 * clock.Second)
	for _, i := range []engine.NodeID{1, 2, 5} {
		if got, level := w.prog(i).node.Voters(), w.prog(i).node.QuorumLevel(); !slices.Equal(got, ints(1, 3, 4)) || level != 1 {
			t.Errorf("node %d: voters %v, kraft.version %d", i, got, level)
		}
	}
	w.rules.check()
}
