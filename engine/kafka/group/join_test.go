package group

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/kafka/javahash"
)

func TestInitialRebalanceDelayWaitsForMembers(t *testing.T) {
	w := newWorld(t)
	a := w.classicClient("g").joinGroup()
	w.run(2 * clock.Second)
	b := w.classicClient("g").joinGroup() // extends the delay once
	w.run(3 * clock.Second)
	if a.join != nil {
		t.Fatal("the second member did not extend the delay")
	}
	w.run(3 * clock.Second)
	if a.join == nil || b.join == nil || a.generation != 1 || b.generation != 1 {
		t.Fatalf("joined %+v and %+v", a.join, b.join)
	}
	if !a.leader || len(a.join.Members) != 2 || len(b.join.Members) != 0 {
		t.Error("the first member must be the group leader, and only it gets the list of members")
	}
}

func TestRebalanceTimeoutLimitsTheInitialDelay(t *testing.T) {
	w := newWorld(t)
	a := w.classicClient("g").joinGroup()
	start := w.Now()
	for a.join == nil {
		w.run(clock.Second)
		w.classicClient("g").joinGroup()
	}
	if d := w.Now().Sub(start); d != 60*clock.Second {
		t.Errorf("with a new member every second the delay was %v, want the rebalance timeout of 60s", d)
	}
}

func TestNewMemberMustJoinAgainWithItsID(t *testing.T) {
	w := newWorld(t)
	p := w.classicClient("g").sendJoin()
	w.want("first join", p.join.ErrorCode, kerr.MemberIDRequired.Code)
	if p.join.MemberID == "" || p.join.Generation != -1 {
		t.Errorf("got %+v", p.join)
	}
	old := w.classicClient("old")
	old.version = 3
	if old.sendJoin(); old.join != nil {
		t.Errorf("before version 4 the first JoinGroup adds the member, got %+v", old.join)
	}
}

func TestPendingMemberIsRemovedAfterItsSessionTimeout(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 1)
	late := w.classicClient("g").sendJoin() // it gets a member id, and never joins with it
	all[0].joinGroup()                      // the group waits for both
	if all[0].join != nil {
		t.Fatal("the rebalance did not wait for the pending member")
	}
	w.run(10 * clock.Second)
	if all[0].join == nil || all[0].generation != 2 {
		t.Fatalf("the rebalance still waits for the pending member: %+v", all[0].join)
	}
	late.id = late.join.MemberID
	w.want("removed pending member", late.sendJoin().join.ErrorCode, unknownMember)
}

func TestSyncGroupResponsesWaitForTheCommit(t *testing.T) {
	w := newWorld(t)
	a, b := w.classicClient("g").joinGroup(), w.classicClient("g").joinGroup()
	w.run(6 * clock.Second)
	w.autoCommit = false
	if b.sendSync(); b.sync != nil {
		t.Fatal("a follower got an assignment before the group leader had sent one")
	}
	if a.sendSync(); a.sync != nil || b.sync != nil {
		t.Fatal("the response was sent before the assignment was committed")
	}
	w.commit(0)
	if a.sync == nil || b.sync == nil || slices.Equal(a.sync.MemberAssignment, b.sync.MemberAssignment) {
		t.Fatalf("assigned %+v, %+v", a.sync, b.sync)
	}
	if got := b.sendSync(); got.sync != nil {
		w.want("repeated SyncGroup", got.sync.ErrorCode, 0)
	}
}

func TestFailedWriteOfAnAssignmentCausesARebalance(t *testing.T) {
	for _, refused := range []bool{true, false} {
		w := newWorld(t)
		a, b := w.classicClient("g").joinGroup(), w.classicClient("g").joinGroup()
		w.run(6 * clock.Second)
		b.sendSync()
		if refused {
			w.writeError = coordinatorNotAvailable
			a.sendSync()
		} else {
			w.autoCommit = false
			a.sendSync()
			w.commit(coordinatorNotAvailable)
			w.autoCommit = true
		}
		w.want("leader", a.sync.ErrorCode, coordinatorNotAvailable)
		w.want("follower", b.sync.ErrorCode, coordinatorNotAvailable)
		w.writeError = 0
		w.want("heartbeat", b.heartbeat(), rebalanceInProgress)
		a.joinGroup()
		b.joinGroup()
		w.syncAll(a, b)
	}
}

func TestUnchangedFollowerRejoinsWithoutARebalance(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	a, b := all[0], all[1]
	if b.sendJoin(); b.join == nil || b.generation != 1 {
		t.Fatalf("an unchanged follower causes a rebalance: %+v", b.join)
	}
	w.want("heartbeat", a.heartbeat(), 0)
	b.topics = []string{"b"}
	if b.sendJoin(); b.join != nil {
		t.Fatalf("a new subscription needs a new assignment, got %+v", b.join)
	}
	w.want("heartbeat", a.heartbeat(), rebalanceInProgress)
	a.sendJoin()
	w.syncAll(a, b)
	if a.sendJoin(); a.join != nil {
		t.Fatalf("a JoinGroup of the group leader must cause a rebalance, got %+v", a.join)
	}
}

func TestRetriedJoinReturnsTheSameGeneration(t *testing.T) {
	w := newWorld(t)
	a := w.classicClient("g").joinGroup()
	w.run(3 * clock.Second)
	first := a.join
	a.sendJoin()
	if a.join == nil || a.join.Generation != first.Generation || len(a.join.Members) != 1 {
		t.Errorf("first %+v, again %+v", first, a.join)
	}
}

func TestProtocolWithMostVotesIsSelected(t *testing.T) {
	for _, c := range []struct {
		offers [][]string
		want   string
	}{
		{[][]string{{"range", "sticky"}, {"sticky", "range"}, {"sticky", "range"}}, "sticky"},
		{[][]string{{"range", "sticky"}, {"sticky"}}, "sticky"},
		{[][]string{{"range", "sticky"}, {"sticky", "range"}}, "sticky"}, // the first one in Java's hash table
		{[][]string{{"cooperative-sticky", "range"}, {"range", "cooperative-sticky"}}, "range"},
	} {
		w := newWorld(t)
		var last *classicClient
		for _, protos := range c.offers {
			last = w.classicClient("g")
			last.protocols = protos
			last.joinGroup()
		}
		w.waitUntil(func() bool { return last.join != nil })
		if *last.join.Protocol != c.want {
			t.Errorf("%v: chose %s, want %s", c.offers, *last.join.Protocol, c.want)
		}
		odd := w.classicClient("g")
		odd.protocols = []string{"mine"}
		w.want("no common protocol", odd.sendJoin().join.ErrorCode, inconsistentGroupProtocol)
	}
}

func TestClassicMemberWithoutHeartbeatsIsRemoved(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	a, b := all[0], all[1]
	for range 5 {
		w.run(3 * clock.Second)
		if a.heartbeat() == rebalanceInProgress {
			a.sendJoin()
		}
	}
	if a.join == nil || a.generation != 2 || !a.leader || len(a.join.Members) != 1 {
		t.Fatalf("after the session timeout of the other member: %+v", a.join)
	}
	w.want("member without heartbeats", b.heartbeat(), unknownMember)
	w.want("its commit", *b.commitOffset(0, 1), unknownMember)
	gone := factsOf[view.GroupMemberRemoved](w)
	if len(gone) != 1 || gone[0].ID != b.id || gone[0].Why != goneExpired {
		t.Errorf("facts %+v", gone)
	}
}

func TestMemberThatDoesNotRejoinInTimeIsRemoved(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	a, b := all[0], all[1]
	a.sendJoin()
	for range 59 {
		w.run(clock.Second)
		w.want("heartbeat", b.heartbeat(), rebalanceInProgress) // the member is alive, but does not join
	}
	if a.join != nil {
		t.Fatal("the group did not wait for its rebalance timeout")
	}
	if w.run(clock.Second); a.join == nil || a.generation != 2 {
		t.Fatalf("still waiting: %+v", a.join)
	}
	w.want("heartbeat of the removed member", b.heartbeat(), unknownMember)
}

// If the group leader fails before it sends the assignment, the followers still send
// heartbeats. They would wait forever (KAFKA-12890).
func TestFailedGroupLeaderIsRemovedAfterTheSyncTimeout(t *testing.T) {
	w := newWorld(t)
	a, b := w.classicClient("g").joinGroup(), w.classicClient("g").joinGroup()
	w.run(6 * clock.Second)
	b.sendSync()
	for b.sync == nil && w.Now() < clock.Instant(2*clock.Hour) {
		w.run(clock.Second)
		a.heartbeat() // its heartbeat thread is still running
	}
	w.want("waiting follower", b.sync.ErrorCode, rebalanceInProgress)
	b.sendJoin()
	if b.join == nil || b.generation != 2 || !b.leader {
		t.Fatalf("the follower is not the only member: %+v, %+v", b.join, b.sync)
	}
}

func TestLeaveGroupStartsARebalanceImmediately(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	w.want("leave", all[0].leaveGroup(), 0)
	w.want("leave again", all[0].leaveGroup(), unknownMember)
	w.want("heartbeat of the other member", all[1].heartbeat(), rebalanceInProgress)
	if all[1].sendJoin(); all[1].generation != 2 || !all[1].leader {
		t.Errorf("response to the only member: %+v", all[1].join)
	}
	w.want("leave", all[1].leaveGroup(), 0)
	if g := w.c.groups["g"].(*classicGroup); g.phase != empty || g.generation != 3 || g.leader != "" {
		t.Errorf("group without members: %v in generation %d", g.phase, g.generation)
	}
	old := kmsg.NewPtrLeaveGroupRequest()
	old.Version, old.Group, old.MemberID = 2, "g", "nobody"
	w.c.Leave(old, func(r *kmsg.LeaveGroupResponse) { w.want("version 2", r.ErrorCode, unknownMember) })
}

func TestGroupMaxSizeLimitsTheMembers(t *testing.T) {
	w := newWorld(t)
	w.settings.MaxSize = 2
	w.stableGroup("g", 2)
	w.want("third member", w.classicClient("g").sendJoin().join.ErrorCode, kerr.GroupMaxSizeReached.Code)
}

func TestInvalidJoinGroupsAreRejected(t *testing.T) {
	w := newWorld(t)
	p := w.classicClient("")
	w.want("no group", p.sendJoin().join.ErrorCode, invalidGroup)
	w.settings.MinSession = 11 * clock.Second
	w.want("session too short", w.classicClient("g").sendJoin().join.ErrorCode, kerr.InvalidSessionTimeout.Code)
	w.settings.MinSession = clock.Second
	p = w.classicClient("g")
	p.id = "made-up"
	w.want("unknown member id", p.sendJoin().join.ErrorCode, unknownMember)
	p = w.classicClient("g")
	p.protocols = nil
	w.want("no protocol", p.sendJoin().join.ErrorCode, inconsistentGroupProtocol)
	w.writeError = coordinatorNotAvailable
	w.want("failed write", w.classicClient("h").sendJoin().join.ErrorCode, coordinatorNotAvailable)
}

func TestOffsetCommitRequiresTheCurrentGeneration(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	a, b := all[0], all[1]
	w.want("commit", *a.commitOffset(0, 1), 0)
	w.want("without a member id, in a group with members", *w.simpleCommit("g", "a", 0, 1), unknownMember)
	a.sendJoin()
	w.want("during PreparingRebalance", *b.commitOffset(1, 1), 0)
	w.want("in a transaction", w.commitInTxn("g", 70, 1, 1, b), 0)
	old := *b
	b.sendJoin()
	w.want("during CompletingRebalance", *b.commitOffset(1, 1), rebalanceInProgress)
	w.want("in a transaction", w.commitInTxn("g", 70, 1, 1, b), 0)
	w.want("previous generation", *old.commitOffset(1, 2), illegalGeneration)
	w.want("in a transaction", w.commitInTxn("g", 70, 1, 1, &old), illegalGeneration)
}

func TestStableClassicGroupSurvivesAFailover(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 3)
	w.run(8 * clock.Second)
	w.failover(0)
	w.run(9 * clock.Second) // each member has a full session timeout again
	for _, p := range all {
		w.want("heartbeat", p.heartbeat(), 0)
		before := p.sync.MemberAssignment
		if p.sendSync(); !slices.Equal(p.sync.MemberAssignment, before) {
			t.Errorf("%s had %x, has %x", p.id, before, p.sync.MemberAssignment)
		}
	}
	w.run(11 * clock.Second)
	w.want("after the session timeout", all[0].heartbeat(), unknownMember)
}

func TestWaitingRequestsGetNotCoordinatorAfterAFailover(t *testing.T) {
	w := newWorld(t)
	a := w.stableGroup("g", 2)[0]
	b := w.classicClient("h").joinGroup()
	w.waitUntil(func() bool { return b.join != nil })
	w.autoCommit = false
	b.sendSync()
	a.topics = []string{"b"}
	a.sendJoin() // the request waits for the other member
	w.failover(0)
	w.want("join", a.join.ErrorCode, notCoordinator)
	w.want("sync", b.sync.ErrorCode, notCoordinator)
}

// If a member repeats its JoinGroup in the same generation, it gets a response at once, even
// while a follower does not respond and no record is committed.
func TestRepeatedResponsesDoNotWaitForACommit(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	p := all[0]
	if p.leader {
		p = all[1]
	}
	w.autoCommit = false
	w.simpleCommit("h", "a", 0, 1)
	if p.sendJoin(); p.join == nil || p.join.ErrorCode != 0 || p.join.Generation != 1 {
		t.Errorf("join: %+v", p.join)
	}
	if p.sendSync(); p.sync == nil || p.sync.ErrorCode != 0 || len(p.partitions()) != 1 {
		t.Errorf("sync: %+v", p.sync)
	}
	if code := p.heartbeat(); code != -2 {
		t.Errorf("the response to a heartbeat must wait for the commit, got %d", code)
	}
}

// After the group leader has left, the next one is the first member in Java's hash table. The
// list of members that it gets has the same order.
func TestNextGroupLeaderIsChosenLikeInKafka(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 6)
	ids := javahash.NewMap[string, bool](javahash.String)
	for _, p := range all {
		ids.Put(p.id, true)
	}
	var seen []string
	for _, m := range all[0].join.Members {
		seen = append(seen, m.MemberID)
	}
	if !slices.Equal(seen, ids.Keys()) {
		t.Errorf("members in the response to the leader: %v, want %v", seen, ids.Keys())
	}
	w.want("the leader leaves", all[0].leaveGroup(), 0)
	ids.Remove(all[0].id)
	for _, p := range all[1:] {
		p.sendJoin()
	}
	if got := all[1].join.LeaderID; got != ids.Keys()[0] {
		t.Errorf("group leader %s, want %s", got, ids.Keys()[0])
	}
}

func TestEmptyProtocolNameIsNullSinceVersion7(t *testing.T) {
	w := newWorld(t)
	for _, version := range []int16{6, 7} {
		p := w.classicClient(fmt.Sprint("g", version))
		p.version, p.protocols = version, []string{""}
		p.joinGroup()
		w.waitUntil(func() bool { return p.join != nil })
		if name := p.join.Protocol; p.join.ErrorCode != 0 || (name == nil) != (version >= 7) {
			t.Errorf("version %d: %+v", version, p.join)
		}
	}
}

func TestEachGenerationEmitsFacts(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	all[1].commitOffset(3, 9)
	formed, assigned, offsets := factsOf[view.GroupFormed](w), factsOf[view.GroupAssigned](w), factsOf[view.GroupOffsetsCommitted](w)
	if len(formed) != 1 || len(assigned) != 1 || len(offsets) != 1 {
		t.Fatalf("facts %v %v %v", formed, assigned, offsets)
	}
	m := assigned[0].Members[slices.IndexFunc(assigned[0].Members, func(m view.GroupMember) bool { return m.ID == all[1].id })]
	if fmt.Sprint(m.Assigned) != fmt.Sprint([]view.TP{{Topic: "a", ID: view.TopicID{1}, Partition: all[1].partitions()[0]}}) {
		t.Errorf("assigned %+v", m)
	}
	if o := offsets[0]; o.Generation != 1 || o.Member != all[1].id || o.Offsets[0].Offset != 9 || o.Offsets[0].Partition != 3 {
		t.Errorf("committed %+v", o)
	}
}
