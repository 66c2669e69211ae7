package control

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/sim/testkit/sweep"
)

func TestAFreshClusterHasAControllerWithin100ms(t *testing.T) {
	for _, voters := range []int{1, 3, 5} {
		w := newWorld(t, 1, voters, voters+1, false).start()
		l := w.awaitLeader(100 * clock.Millisecond)
		if l != 1 {
			t.Errorf("%d voters: node %d leads, want the lowest voter", voters, l)
		}
		w.Run(10 * clock.Second)
		if got, epoch := w.prog(engine.NodeID(voters + 1)).node.Leader(); got != 1 || epoch != 1 {
			t.Errorf("the observer sees leader %d in epoch %d", got, epoch)
		}
		if at := w.prog(engine.NodeID(voters + 1)).node.Image().Offset(); at < 10 {
			t.Errorf("the observer has applied %d records", at)
		}
		w.rules.check()
	}
}

func TestALostLeaderIsReplacedAndComesBackAsFollower(t *testing.T) {
	w := newWorld(t, 2, 3, 3, false).start()
	first := w.awaitLeader(clock.Second)
	w.PowerFail(first)
	w.Run(6 * clock.Second)
	second := w.awaitLeader(10 * clock.Second)
	if second == first {
		t.Fatal("a dead node leads")
	}
	w.Start(first)
	w.Run(10 * clock.Second)
	if r := w.prog(first).node.Role(); r != quorum.Follower {
		t.Errorf("the old leader comes back as %v", r)
	}
	if w.leader() != second {
		t.Error("a returning voter deposed a healthy leader")
	}
	w.rules.check()
}

func TestAnIsolatedLeaderResigns(t *testing.T) {
	w := newWorld(t, 3, 3, 3, false).start()
	first := w.awaitLeader(clock.Second)
	w.Isolate(first)
	w.Run(4 * clock.Second)
	if r := w.prog(first).node.Role(); r == quorum.Leader {
		t.Error("the isolated leader still leads after 1.5 fetch timeouts")
	}
	w.Run(5 * clock.Second)
	second := w.awaitLeader(10 * clock.Second)
	epoch := w.prog(second).node.q.Epoch()
	w.HealAll()
	w.Run(10 * clock.Second)
	if w.leader() != second || w.prog(second).node.q.Epoch() != epoch {
		t.Error("healing the cut changed the leader: pre-vote failed")
	}
	w.rules.check()
}

func TestACleanShutdownOfTheLeaderIsFollowedByAQuickElection(t *testing.T) {
	w := newWorld(t, 4, 3, 3, false).start()
	first := w.awaitLeader(clock.Second)
	w.Run(3 * clock.Second)
	w.Stop(first)
	if !w.Reaches(clock.Second, func() bool { return !w.Running(first) }) {
		t.Fatal("the leader does not stop")
	}
	w.awaitLeader(500 * clock.Millisecond)
	w.rules.check()
}

// A restarted leader ends its epoch: the others start an election before their fetch timeout. If
// they have elected a new leader in the meantime, it follows that one at once.
func TestARestartedLeaderCausesAQuickElection(t *testing.T) {
	w := newWorld(t, 9, 3, 3, false).start()
	for range 5 {
		l := w.awaitLeader(clock.Second)
		w.Run(3 * clock.Second)
		for _, id := range w.nodes {
			w.PowerFail(id)
		}
		w.Run(clock.Second)
		for _, id := range w.nodes {
			w.Start(id)
		}
		w.awaitLeader(300 * clock.Millisecond)
		w.Run(3 * clock.Second)
		l = w.leader()
		w.PowerFail(l)
		w.Run(6 * clock.Second)
		next := w.awaitLeader(clock.Second)
		w.Start(l)
		follows := func() bool { n := w.prog(l).node; return n != nil && n.Role() == quorum.Follower }
		if !w.Reaches(300*clock.Millisecond, follows) || w.leader() != next {
			t.Errorf("the old leader is %v, and node %d leads, not %d", w.prog(l).node.Role(), w.leader(), next)
		}
	}
	w.rules.check()
}

// Each new leader is killed at once and restarted. The other voters would still vote for it in
// that epoch, and still follow it.
func TestALeaderDoesNotResumeItsEpochAfterARestart(t *testing.T) {
	held := map[int32]engine.Incarnation{}
	w := newWorld(t, 8, 3, 3, false)
	kills := 0
	w.OnFact = func(n engine.NodeID, f engine.Fact) {
		w.rules.on(n, f)
		r, ok := f.(view.QuorumRole)
		if !ok || r.Role != quorum.Leader.String() {
			return
		}
		inc := w.Incarnation(n)
		if was, found := held[r.Epoch]; found && was != inc {
			t.Errorf("incarnation %d of node %d leads epoch %d, which incarnation %d led", inc, n, r.Epoch, was)
		}
		held[r.Epoch] = inc
		if kills++; kills <= 20 {
			w.After(0, func() { w.Kill(n) })
			w.After(clock.Millisecond, func() { w.Start(n) })
		}
	}
	w.start()
	w.Run(60 * clock.Second)
	if len(held) < 20 {
		t.Errorf("only %d epochs were led: the test shows little", len(held))
	}
	w.rules.check()
}

// When a leader resigns, its followers become candidates at once, in the middle of a sync.
func TestACandidateSendsItsDurableLogEnd(t *testing.T) {
	stops := 0
	for seed := range uint64(8) {
		w := newWorld(t, seed, 3, 3, true, func(c *Config) { c.MaxIdleInterval = 50 * clock.Millisecond }).start()
		w.awaitLeader(clock.Second)
		for _, id := range w.nodes {
			w.DelayDisk(id, 0, 0, 150*clock.Millisecond)
		}
		for range 60 {
			w.Run(clock.Duration(w.rng.N(int64(clock.Second))))
			if l := w.leader(); l != 0 {
				w.Stop(l)
				stops++
				w.Reaches(3*clock.Second, func() bool { return !w.Running(l) })
				w.Start(l)
			}
		}
		w.rules.check()
	}
	if stops < 100 {
		t.Errorf("only %d leaders resigned: the test shows little", stops)
	}
}

func TestASingleVoterLeadsAgainAtOnceAfterARestart(t *testing.T) {
	w := newWorld(t, 5, 1, 1, false).start()
	w.awaitLeader(100 * clock.Millisecond)
	w.Run(3 * clock.Second)
	offset := w.prog(1).node.Image().Offset()
	w.PowerFail(1)
	w.Start(1)
	w.awaitLeader(100 * clock.Millisecond)
	if got := w.prog(1).node.Image().Offset(); got <= offset || w.prog(1).node.q.Epoch() != 2 {
		t.Errorf("after the restart: offset %d in epoch %d, before it %d", got, w.prog(1).node.q.Epoch(), offset)
	}
	w.rules.check()
}

func TestTheStateFileIsKafkas(t *testing.T) {
	w := newWorld(t, 6, 3, 3, false).start()
	w.awaitLeader(clock.Second)
	w.Run(clock.Second)
	got, _ := w.Volume(2, 0).ReadFile("__cluster_metadata-0/quorum-state")
	want := `{"clusterId":"","leaderId":1,"leaderEpoch":1,"votedId":1,"appliedOffset":0,` +
		`"currentVoters":[{"voterId":1},{"voterId":2},{"voterId":3}],"data_version":0}`
	if string(got) != want {
		t.Errorf("quorum-state is\n%s, want\n%s", got, want)
	}
}

// storm runs a cluster with random crashes, power failures, pauses and network partitions.
func storm(w *testWorld, steps int) {
	rng := w.rng
	for range steps {
		n := w.nodes[rng.Pick(len(w.nodes))]
		switch rng.Pick(8) {
		case 0:
			w.Kill(n)
		case 1:
			w.PowerFail(n)
		case 2, 3:
			w.Start(n)
		case 4:
			o := w.nodes[rng.Pick(len(w.nodes))]
			w.CutOneWay([]engine.NodeID{n}, []engine.NodeID{o})
			if rng.Chance(1, 2) {
				w.CutOneWay([]engine.NodeID{o}, []engine.NodeID{n})
			}
		case 5:
			w.HealAll()
		case 6:
			w.Pause(n)
		case 7:
			w.Resume(n)
		}
		if !slices.ContainsFunc(w.nodes, w.Running) {
			w.Start(n)
		}
		w.Run(clock.Duration(rng.N(int64(1500 * clock.Millisecond))))
	}
}

func (w *testWorld) calm() {
	w.HealAll()
	for _, id := range w.nodes {
		w.Resume(id)
		w.Start(id)
	}
}

func runStorm(t *testing.T, seed uint64, voters int, opts ...option) *testWorld {
	w := newWorld(t, seed, voters, voters+1, false, opts...).start()
	storm(w, 60)
	w.calm()
	return w
}

func TestQuorumUnderFaults(t *testing.T) {
	seeds := sweep.Seeds(t, 0, 10)
	elections := 0
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := runStorm(t, seed, []int{3, 4, 5}[seed%3])
			// V1: ten times the longest election timeout, and a fetch timeout.
			w.Run(22 * clock.Second)
			l := w.awaitLeader(0)
			epoch := w.prog(l).node.q.Epoch()
			w.Run(15 * clock.Second)
			if w.leader() != l || w.prog(l).node.q.Epoch() != epoch {
				t.Errorf("the controller did not stay: %d in epoch %d, then %d", l, epoch, w.leader())
			}
			end := w.prog(l).node.Image().Offset()
			for _, id := range w.nodes {
				if got := w.prog(id).node.Image().Offset(); got < end-2 {
					t.Errorf("node %d has applied %d of %d", id, got, end)
				}
			}
			w.rules.check()
			elections += len(w.rules.leaders)
		})
	}
	if sweep.Fixed() && elections < len(seeds)*2 {
		t.Errorf("only %d elections in %d storms: the test shows little", elections, len(seeds))
	}
}

// failAfterVotes injects power failures of some voters just after they have voted.
func (w *testWorld) failAfterVotes() {
	w.OnFact = func(n engine.NodeID, f engine.Fact) {
		w.rules.on(n, f)
		if v, ok := f.(view.VoteAnswered); ok && v.Granted && !v.PreVote && w.rng.Chance(1, 3) {
			w.After(clock.Millisecond, func() { w.PowerFail(n) })
			w.After(2*clock.Millisecond, func() { w.Start(n) })
		}
	}
}

func TestVotesSurvivePowerFailures(t *testing.T) {
	votes := 0
	for seed := range uint64(40) {
		w := newWorld(t, seed, 3, 4, false).start()
		w.failAfterVotes()
		storm(w, 60)
		w.rules.check()
		votes += w.rules.seen["vote"]
	}
	if votes < 500 {
		t.Errorf("only %d votes: the test shows little", votes)
	}
}

func TestFaultsAreDeterministic(t *testing.T) {
	a, b := runStorm(t, 77, 3), runStorm(t, 77, 3)
	a.Run(5 * clock.Second)
	b.Run(5 * clock.Second)
	if a.Hash() != b.Hash() || fmt.Sprint(a.rules.seen) != fmt.Sprint(b.rules.seen) {
		t.Errorf("one seed, two runs: %d and %d events", a.Events(), b.Events())
	}
}

// A leader with a damaged log stops, since its followers cannot fetch past the damage. After a
// restart it fetches the missing records from the others.
func TestALeaderWithADamagedLogEnds(t *testing.T) {
	w := newWorld(t, 5, 3, 4, false)
	for _, id := range w.nodes[:3] {
		w.Start(id)
	}
	first := w.awaitLeader(clock.Second)
	w.Run(5 * clock.Second)
	name := quorum.TopicName + "-0/00000000000000000000.log"
	log, _ := w.Volume(first, 0).ReadFile(name)
	w.Rot(first, 0, name, int64(len(log)/2), 1)
	w.Start(4) // reads from the start
	w.Run(5 * clock.Second)
	if ended, err := w.Ended(first); !ended || !errors.Is(err, plog.ErrDamaged) {
		t.Fatalf("exited %v: %v", ended, err)
	}
	second := w.awaitLeader(10 * clock.Second)
	w.Start(first)
	w.Run(10 * clock.Second)
	want := w.prog(second).node.HW()
	for _, id := range w.nodes {
		if at := w.prog(id).node.Image().Offset(); at < want-2 {
			t.Errorf("node %d has applied %d of %d", id, at, want)
		}
	}
}
