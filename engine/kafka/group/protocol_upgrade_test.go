package group

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/group/assign"
)

// heartbeatOrRejoin sends the next requests of a client of the classic protocol in a group
// without a group leader.
func (p *classicClient) heartbeatOrRejoin() {
	code := p.heartbeat()
	if code == unknownMember {
		p.id, p.generation = "", -1
	}
	if code != 0 {
		p.joinGroup()
		if p.join != nil && p.join.ErrorCode == 0 {
			p.sendSync()
		}
	}
}

// partitions are the partitions that a client of the classic protocol got.
func (p *classicClient) partitions() (list []int32) {
	a := kmsg.NewConsumerMemberAssignment()
	if p.sync == nil || p.sync.ErrorCode != 0 || a.ReadFrom(p.sync.MemberAssignment) != nil {
		return nil
	}
	for _, t := range a.Topics {
		list = append(list, t.Partitions...)
	}
	return list
}

// The processes of a group are restarted with the new protocol one after the other, and then
// with the classic one again.
func TestOnlineUpgradeAndDowngrade(t *testing.T) {
	w := newWorld(t)
	all := w.stableGroup("g", 2)
	all[0].commitOffset(0, 5)
	k := w.consumerClient("g", "k1", "a")
	w.want("first heartbeat with the consumer protocol", k.heartbeat(), 0)
	for range 10 {
		w.run(2 * clock.Second)
		k.heartbeat()
		for _, p := range all {
			p.heartbeatOrRejoin()
		}
	}
	got := slices.Concat(all[0].partitions(), all[1].partitions())
	for p := range k.owned {
		got = append(got, p.Index)
	}
	if slices.Sort(got); !slices.Equal(got, []int32{0, 1, 2, 3}) || len(k.owned) == 0 || len(all[0].partitions()) == 0 || len(all[1].partitions()) == 0 {
		t.Fatalf("three members have %v", got)
	}
	w.want("a commit of a classic member", *all[0].commitOffset(0, 6), 0)
	w.failover(0)
	for _, p := range all {
		w.want("heartbeat after a failover", p.heartbeat(), 0)
	}

	k.epoch = epochLeave
	w.want("last member with the consumer protocol leaves", k.heartbeat(), 0)
	g, ok := w.c.groups["g"].(*classicGroup)
	if !ok || g.phase != preparing {
		t.Fatalf("group state %s", w.c.groups["g"].state())
	}
	for _, p := range all {
		w.want("heartbeat", p.heartbeat(), rebalanceInProgress)
		p.sendJoin()
	}
	w.syncAll(all...)
	if got := w.fetchOffset("g", "a", 0, true); got != "6" {
		t.Errorf("after the protocol changes the offset is %s", got)
	}
}

func TestClassicMemberJoinsAConsumerGroup(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.heartbeat()
	p := w.classicClient("g").sendJoin()
	w.want("first join", p.join.ErrorCode, kerr.MemberIDRequired.Code)
	p.id = p.join.MemberID
	p.sendJoin().sendSync()
	for range 10 {
		w.run(2 * clock.Second)
		k.heartbeat()
		p.heartbeatOrRejoin()
	}
	if len(p.partitions()) != 2 || len(k.owned) != 2 {
		t.Errorf("classic member has %v, consumer member %s", p.partitions(), k.printOwned())
	}
	odd := w.classicClient("g")
	odd.protocols = []string{"mine"}
	if r := odd.sendJoin().join; r.ErrorCode != inconsistentGroupProtocol || r.MemberID != "" {
		t.Errorf("no common protocol: %+v", r)
	}
	stale := *p
	stale.generation--
	w.want("an older generation", stale.heartbeat(), illegalGeneration)
	w.want("leave", p.leaveGroup(), 0)
	w.untilStable(k)
	w.wantOwned(k, "a0 a1 a2 a3 ")
}

// The classic protocol cannot name an assignor of the group, and does not take back its choice.
func TestMemberKeepsItsAssignorWithTheClassicProtocol(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.assignor = new("range")
	w.want("join", k.heartbeat(), 0)
	p := w.classicClient("g")
	p.id = k.id
	w.want("the same member with the classic protocol", p.sendJoin().join.ErrorCode, 0)
	if r := w.c.ConsumerDescribe("g"); r.AssignorName != "range" {
		t.Errorf("assignor of the group: %s", r.AssignorName)
	}
}

func TestClassicMemberThatDoesNotRejoinIsFenced(t *testing.T) {
	w := newWorld(t)
	p := w.stableGroup("g", 1)[0]
	k := w.consumerClient("g", "k1", "a")
	k.heartbeat()
	for range 70 {
		w.run(clock.Second)
		p.heartbeat() // it is told to join again, and does not
		k.heartbeat()
	}
	w.want("heartbeat", p.heartbeat(), unknownMember)
	w.untilStable(k)
	w.wantOwned(k, "a0 a1 a2 a3 ")
}

func TestStaticConsumerRestartsWithTheClassicProtocol(t *testing.T) {
	w := newWorld(t)
	p := w.stableGroup("g", 1)[0]
	k := w.consumerClient("g", "k1", "a")
	k.instance = new("i1")
	k.heartbeat()
	for range 10 {
		w.run(2 * clock.Second)
		k.heartbeat()
		p.heartbeatOrRejoin()
	}
	had := k.printOwned()
	if len(k.owned) != 2 || len(p.partitions()) != 2 {
		t.Fatalf("consumer member has %s, classic member %v", had, p.partitions())
	}
	back := w.staticClient("g", "i1").sendJoin()
	if back.join == nil || back.join.ErrorCode != 0 { // the response does not wait for the other member
		t.Fatalf("JoinGroup response %+v", back.join)
	}
	g, ok := w.c.groups["g"].(*classicGroup)
	if !ok {
		t.Fatal("the group without members of the consumer protocol is not a classic group")
	}
	if g.leader != p.id {
		t.Errorf("group leader %s, not the member %s that was there before", g.leader, p.id)
	}
	w.want("other member", p.heartbeat(), 0)
	got := ""
	for _, n := range back.sendSync().partitions() {
		got += fmt.Sprintf("a%d ", n)
	}
	if got != had {
		t.Errorf("had partitions %s, after the restart %s", had, got)
	}
	w.want("previous process", k.heartbeat(), groupNotFound)
}

// The process need not restart: the group becomes a classic group also if the only static member
// joins with its current member id.
func TestStaticConsumerSwitchesToTheClassicProtocol(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.instance = new("i1")
	w.want("join", k.heartbeat(), 0)
	p := w.staticClient("g", "i1")
	p.id = k.id
	if p.sendJoin(); p.join == nil || p.join.ErrorCode != 0 || p.join.MemberID != k.id || p.join.Generation != k.epoch {
		t.Fatalf("JoinGroup response %+v, the epoch was %d", p.join, k.epoch)
	}
	if r := w.c.Describe("g", 5); r.State != "Stable" || len(r.Members) != 1 || r.Members[0].MemberID != k.id {
		t.Errorf("DescribeGroups response %+v", r)
	}
	if got := p.sendSync().partitions(); len(got) != 4 {
		t.Errorf("after the change of the protocol it has partitions %v", got)
	}
}

// With other topics it joins in generation 0, which the group does not have, and then joins
// again.
func TestDowngradedStaticConsumerWithOtherTopicsJoinsTwice(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.instance = new("i1")
	w.want("join", k.heartbeat(), 0)
	back := w.staticClient("g", "i1")
	back.topics = []string{"a", "b"}
	if back.sendJoin(); back.join == nil || back.join.ErrorCode != 0 || back.join.Generation != 0 {
		t.Fatalf("JoinGroup response %+v", back.join)
	}
	w.want("SyncGroup in generation 0", back.sendSync().sync.ErrorCode, illegalGeneration)
	back.sendJoin()
	w.waitUntil(func() bool { return back.join != nil })
	if back.generation == 0 {
		t.Errorf("second JoinGroup response %+v", back.join)
	}
}

// A cooperative member keeps consuming the partitions that it keeps, and revokes the others
// before another member gets them.
func TestCooperativeMemberRevokesOnlyReassignedPartitions(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "b")
	k.heartbeat()
	p := w.classicClient("g")
	p.cooperative = true
	w.run(2 * clock.Second)
	p.joinGroup().sendSync()
	if got := p.partitions(); !slices.Equal(got, []int32{0, 1, 2, 3}) {
		t.Fatalf("as the only subscriber of topic a it has %v", got)
	}
	w.run(2 * clock.Second)
	k.topics, k.fullRequest = []string{"a", "b"}, true
	k.heartbeat()
	w.want("heartbeat with a new target assignment", p.heartbeat(), rebalanceInProgress)
	p.sendJoin().sendSync()
	if got := p.partitions(); !slices.Equal(got, []int32{0, 1, 2}) {
		t.Fatalf("it must keep three partitions, and has %v", got)
	}
	k.heartbeat()
	w.wantOwned(k, "b0 b1 ")
	w.want("heartbeat before it has reported the revocation", p.heartbeat(), rebalanceInProgress)
	p.sendJoin().sendSync()
	k.heartbeat()
	w.wantOwned(k, "a3 b0 b1 ")
	w.want("heartbeat after the revocation", p.heartbeat(), 0)
}

// A member was removed while its process was paused. When it joins again with its old
// partitions, it gets an error, because another member has them.
func TestRemovedCooperativeMemberGetsUnknownMemberID(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.heartbeat()
	p := w.classicClient("g")
	p.cooperative = true
	w.run(2 * clock.Second)
	p.joinGroup()
	for range 3 {
		k.heartbeat()
		w.run(2 * clock.Second)
		p.heartbeatOrRejoin()
	}
	if len(p.partitions()) != 2 {
		t.Fatalf("it has %v", p.partitions())
	}
	for range 12 {
		w.run(clock.Second)
		k.heartbeat()
	}
	w.untilStable(k)
	w.wantOwned(k, "a0 a1 a2 a3 ")
	if p.sendJoin(); p.join == nil || p.join.ErrorCode != unknownMember {
		t.Fatalf("JoinGroup response %+v", p.join)
	}
	p.id, p.sync = "", nil
	if p.joinGroup(); p.join == nil || p.join.ErrorCode != 0 {
		t.Errorf("JoinGroup response to a new member: %+v", p.join)
	}
}

func TestAnUpgradeBeforeTheFirstGenerationLeavesEpochZero(t *testing.T) {
	w := newWorld(t)
	w.classicClient("g").joinGroup()
	k := w.consumerClient("g", "k1", "a")
	req := k.request()
	req.SubscribedTopicNames = []string{}
	epoch := int32(-1)
	w.c.ConsumerHeartbeat(req, Client{}, nil, func(r *kmsg.ConsumerGroupHeartbeatResponse) { epoch = r.MemberEpoch })
	w.maybeCommit()
	if epoch != 1 {
		t.Errorf("a member without topics gets epoch %d, want 1", epoch)
	}
}

func TestUpgradeIsRejected(t *testing.T) {
	w := newWorld(t)
	w.stableGroup("g", 1)
	w.c.groups["g"].(*classicGroup).protocolType = "connect"
	w.want("connect", w.consumerClient("g", "k1", "a").heartbeat(), groupNotFound)
	w.stableGroup("h", 1)
	w.c.groups["h"].(*classicGroup).members[0].assignment = append(encodeAssignment(0)[:len(encodeAssignment(0))-4], 0, 0, 0, 1, 9)
	w.want("a custom assignor", w.consumerClient("h", "k1", "a").heartbeat(), groupNotFound)
	w.settings.ConsumerUpgrade = false
	w.stableGroup("i", 1)
	w.want("upgrade disabled", w.consumerClient("i", "k1", "a").heartbeat(), groupNotFound)
}

// A process with the classic protocol stops and restarts with the new one. It can join before
// its old session expires.
func TestStaticClassicMemberRestartsWithTheConsumerProtocol(t *testing.T) {
	w := newWorld(t)
	old, other := w.staticClient("g", "i1").joinGroup(), w.classicClient("g").joinGroup()
	w.waitUntil(func() bool { return other.join != nil })
	w.syncAll(old, other)
	had := old.partitions()
	back := w.consumerClient("g", "k1", "a")
	back.instance = new("i1")
	w.want("join after the restart", back.heartbeat(), 0)
	for _, n := range had {
		if !back.owned[assign.Partition{Topic: [16]byte{1}, Index: n}] {
			t.Errorf("had partitions %v, after the restart %s", had, back.printOwned())
		}
	}
	w.want("previous process", old.heartbeat(), fencedInstance)
	if g := w.c.groups["g"].(*consumerGroup); len(g.members) != 2 {
		t.Errorf("the group has %v", g.memberIDs())
	}
}

func TestALoadedClassicMemberHasTheSessionOfTheConsumerGroup(t *testing.T) {
	w := newWorld(t)
	w.consumerClient("g", "k1", "a").heartbeat()
	p := w.classicClient("g").joinGroup().sendSync()
	w.failover(0)
	w.run(20 * clock.Second)
	w.want("a heartbeat within the configured session", p.heartbeat(), 0)
	w.run(11 * clock.Second)
	w.want("a heartbeat after its own session", p.heartbeat(), unknownMember)
}
