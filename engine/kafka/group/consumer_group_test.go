package group

import (
	"encoding/base64"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/group/assign"
	"trial/engine/kafka/view"
)

// consumerClient is a client with the protocol in which the coordinator computes the assignment
// (KIP-848).
type consumerClient struct {
	w                *world
	group            string
	id               string
	instance         *string
	topics           []string
	regex            *string
	assignor         *string
	epoch            int32
	owned            map[assign.Partition]bool
	fullRequest      bool // the next heartbeat contains all fields
	neverRevokes     bool // the consumer does not revoke partitions
	code             int16
	awaitingResponse bool
}

func (w *world) consumerClient(group, id string, topics ...string) *consumerClient {
	return &consumerClient{w: w, group: group, id: id, topics: topics, owned: map[assign.Partition]bool{}}
}

func (k *consumerClient) request() *kmsg.ConsumerGroupHeartbeatRequest {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.MemberEpoch, req.InstanceID = 1, k.group, k.id, k.epoch, k.instance
	if k.epoch == 0 || k.fullRequest {
		req.RebalanceTimeoutMillis, req.SubscribedTopicNames, req.SubscribedTopicRegex, req.ServerAssignor = 30_000, k.topics, k.regex, k.assignor
		if req.SubscribedTopicNames == nil {
			req.SubscribedTopicNames = []string{}
		}
	}
	req.Topics = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	owned := map[assign.Partition]int32{}
	for p := range k.owned {
		owned[p] = 0
	}
	for _, p := range sortedPartitions(owned) {
		req.Topics = append(req.Topics, kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: p.Topic, Partitions: []int32{p.Index}})
	}
	return req
}

// heartbeat sends a heartbeat and applies the response. The consumer revokes partitions at once,
// and reports that in the next heartbeat.
func (k *consumerClient) heartbeat() int16 {
	req := k.request()
	k.fullRequest, k.awaitingResponse, k.code = false, true, -2
	k.w.c.ConsumerHeartbeat(req, Client{"app", "/10.0.0.1"}, nil, func(r *kmsg.ConsumerGroupHeartbeatResponse) {
		k.awaitingResponse, k.code = false, r.ErrorCode
		switch {
		case r.ErrorCode == kerr.FencedMemberEpoch.Code || r.ErrorCode == unknownMember:
			k.epoch, k.owned = 0, map[assign.Partition]bool{}
		case r.ErrorCode != 0:
			k.fullRequest = true
		default:
			k.epoch = r.MemberEpoch
			if r.Assignment != nil && !k.neverRevokes {
				k.owned = map[assign.Partition]bool{}
				for _, t := range r.Assignment.Topics {
					for _, p := range t.Partitions {
						k.owned[assign.Partition{Topic: t.TopicID, Index: p}] = true
					}
				}
			}
		}
	})
	k.w.maybeCommit()
	return k.code
}

// printOwned prints the partitions that the consumer owns: "a0 a1".
func (k *consumerClient) printOwned() string {
	s := ""
	owned := map[assign.Partition]int32{}
	for p := range k.owned {
		owned[p] = 0
	}
	for _, p := range sortedPartitions(owned) {
		t, _ := k.w.TopicByID(p.Topic)
		s += fmt.Sprintf("%s%d ", t.Name, p.Index)
	}
	return s
}

// untilStable makes all consumers send heartbeats until nothing changes.
func (w *world) untilStable(all ...*consumerClient) {
	w.t.Helper()
	for range 10 {
		w.run(2 * clock.Second)
		for _, k := range all {
			k.heartbeat()
		}
	}
	if g := w.c.groups[all[0].group]; g.state() != "Stable" {
		w.t.Fatalf("group state %s", g.state())
	}
}

func (w *world) wantOwned(k *consumerClient, want string) {
	w.t.Helper()
	if got := k.printOwned(); got != want {
		w.t.Fatalf("%s has %q, want %q", k.id, got, want)
	}
}

func TestFirstHeartbeatReturnsAnAssignment(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	w.want("join", k.heartbeat(), 0)
	w.wantOwned(k, "a0 a1 a2 a3 ")
	if k.epoch != 2 { // epoch 1 belongs to the group without members, as in Kafka
		t.Errorf("epoch %d", k.epoch)
	}
	records := len(w.log)
	w.want("heartbeat", k.heartbeat(), 0)
	if len(w.log) != records {
		t.Error("a heartbeat without changes wrote records")
	}
}

// A member without an id gets one in the form in which Java prints Kafka's Uuid.
func TestGeneratedMemberIDIsBase64(t *testing.T) {
	w := newWorld(t)
	for range 100 {
		id := w.c.newConsumerMemberID()
		if u, err := base64.RawURLEncoding.DecodeString(id); err != nil || len(u) != 16 || id[0] == '-' {
			t.Fatalf("%q: %v", id, err)
		}
	}
}

func TestHeartbeatResponseWaitsForTheCommit(t *testing.T) {
	w := newWorld(t)
	w.autoCommit = false
	k := w.consumerClient("g", "k1", "a")
	if k.heartbeat(); !k.awaitingResponse {
		t.Fatal("the response was sent before the assignment was committed")
	}
	w.commit(0)
	w.wantOwned(k, "a0 a1 a2 a3 ")
	w.writeError = coordinatorNotAvailable
	w.want("failed write", w.consumerClient("g", "k2", "a").heartbeat(), coordinatorNotAvailable)
}

// A partition moves to another member only after its owner has revoked it.
func TestNewMemberWaitsForRevokedPartitions(t *testing.T) {
	w := newWorld(t)
	a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
	a.heartbeat()
	w.run(2 * clock.Second)
	b.heartbeat()
	w.wantOwned(b, "")
	a.neverRevokes = true
	a.heartbeat() // the response tells it to revoke two partitions
	b.heartbeat()
	w.wantOwned(b, "")
	if a.epoch != 2 || w.c.groups["g"].state() != "Reconciling" {
		t.Errorf("epoch %d, group %s", a.epoch, w.c.groups["g"].state())
	}
	a.neverRevokes, a.fullRequest = false, true
	a.heartbeat() // applies the smaller assignment
	a.heartbeat() // and reports that
	if a.epoch != 3 {
		t.Errorf("member epoch after the revocation: %d", a.epoch)
	}
	b.heartbeat()
	w.wantOwned(a, "a0 a1 ")
	w.wantOwned(b, "a2 a3 ")
}

func TestMemberThatDoesNotRevokeInTimeIsFenced(t *testing.T) {
	w := newWorld(t)
	a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
	a.heartbeat()
	w.run(2 * clock.Second)
	b.heartbeat()
	a.neverRevokes = true
	for range 40 {
		if w.run(clock.Second); a.heartbeat() != 0 {
			break
		}
		b.heartbeat()
	}
	w.want("member that did not revoke", a.code, unknownMember)
	w.untilStable(b)
	w.wantOwned(b, "a0 a1 a2 a3 ")
	gone := factsOf[view.GroupMemberRemoved](w)
	if len(gone) != 1 || gone[0].ID != "k1" || gone[0].Why != goneLate {
		t.Errorf("facts %+v", gone)
	}
}

func TestConsumerWithoutHeartbeatsIsRemoved(t *testing.T) {
	w := newWorld(t)
	a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
	a.heartbeat()
	b.heartbeat()
	w.untilStable(a, b)
	for range 46 {
		w.run(clock.Second)
		a.heartbeat()
	}
	w.untilStable(a)
	w.wantOwned(a, "a0 a1 a2 a3 ")
	w.want("removed member", b.heartbeat(), unknownMember)
}

func TestPreviousEpochIsAcceptedAfterALostResponse(t *testing.T) {
	w := newWorld(t)
	a := w.consumerClient("g", "k1", "a")
	a.heartbeat()
	a.topics, a.fullRequest = []string{"a", "b"}, true
	w.run(2 * clock.Second)
	a.heartbeat()
	now := a.epoch
	a.epoch--
	w.want("previous epoch", a.heartbeat(), 0)
	a.epoch = now - 1
	a.owned[assign.Partition{Topic: [16]byte{9}}] = true
	w.want("previous epoch with a partition of another member", a.heartbeat(), kerr.FencedMemberEpoch.Code)
	a.epoch = now + 1
	w.want("future epoch", a.heartbeat(), kerr.FencedMemberEpoch.Code)
}

func TestAssignmentFollowsTopicsAndSubscriptions(t *testing.T) {
	w := newWorld(t)
	a := w.consumerClient("g", "k1", "a", "later")
	a.heartbeat()
	w.wantOwned(a, "a0 a1 a2 a3 ")
	w.topics = append(w.topics, Topic{"later", [16]byte{3}, 1})
	w.untilStable(a)
	w.wantOwned(a, "a0 a1 a2 a3 later0 ")
	a.topics, a.fullRequest = []string{"b"}, true
	a.heartbeat()
	w.untilStable(a)
	w.wantOwned(a, "b0 b1 ")
}

func TestSubscriptionByRegularExpression(t *testing.T) {
	w := newWorld(t)
	a := w.consumerClient("g", "k1")
	a.regex = new("b|x.*")
	a.heartbeat()
	w.wantOwned(a, "b0 b1 ")
	w.topics = append(w.topics, Topic{"x1", [16]byte{3}, 1}, Topic{"ax", [16]byte{4}, 1})
	w.run(5 * clock.Second)
	a.heartbeat()
	w.wantOwned(a, "b0 b1 ") // topic names are compared only periodically
	w.run(6 * clock.Second)
	w.untilStable(a)
	w.wantOwned(a, "b0 b1 x10 ")
	w.failover(0)
	w.untilStable(a)
	w.wantOwned(a, "b0 b1 x10 ")
	bad := w.consumerClient("g", "k2")
	bad.regex = new("(")
	w.want("invalid regular expression", bad.heartbeat(), kerr.InvalidRegularExpression.Code)
}

func TestRegexWithoutTopicsDoesNotBumpTheGroupEpoch(t *testing.T) {
	w := newWorld(t)
	a := w.consumerClient("g", "k1")
	a.regex = new("later.*")
	a.heartbeat()
	if a.epoch != 1 {
		t.Errorf("member epoch without a matching topic: %d", a.epoch)
	}
	w.topics = append(w.topics, Topic{"later", [16]byte{3}, 1})
	w.run(11 * clock.Second)
	w.untilStable(a)
	w.wantOwned(a, "later0 ")
	if a.epoch != 2 {
		t.Errorf("member epoch with a matching topic: %d", a.epoch)
	}
}

func TestMembersChooseTheAssignor(t *testing.T) {
	w := newWorld(t)
	a, b := w.consumerClient("g", "k1", "a", "b"), w.consumerClient("g", "k2", "a", "b")
	a.assignor, b.assignor = new("range"), new("range")
	a.heartbeat()
	b.heartbeat()
	w.untilStable(a, b)
	w.wantOwned(a, "a0 a1 b0 ")
	bad := w.consumerClient("g", "k3", "a")
	bad.assignor = new("mine")
	w.want("unknown assignor", bad.heartbeat(), kerr.UnsupportedAssignor.Code)
}

func TestRestartedStaticConsumerKeepsItsPartitions(t *testing.T) {
	w := newWorld(t)
	a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
	a.instance = new("i1")
	a.heartbeat()
	b.heartbeat()
	w.untilStable(a, b)
	had := a.printOwned()
	again := w.consumerClient("g", "k3", "a")
	again.instance = a.instance
	w.want("join while the previous process is a member", again.heartbeat(), kerr.UnreleasedInstanceID.Code)
	a.epoch = epochLeaveStatic
	w.want("temporary leave", a.heartbeat(), 0)
	b.heartbeat()
	w.want("join after the temporary leave", again.heartbeat(), 0)
	w.wantOwned(again, had)
	a.epoch = 2
	w.want("previous process", a.heartbeat(), kerr.FencedInstanceID.Code)
}

func TestLeavingFreesPartitions(t *testing.T) {
	w := newWorld(t)
	a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
	a.heartbeat()
	b.heartbeat()
	w.untilStable(a, b)
	b.epoch = epochLeave
	w.want("leave", b.heartbeat(), 0)
	w.untilStable(a)
	w.wantOwned(a, "a0 a1 a2 a3 ")
	a.epoch = epochLeave
	w.want("leave", a.heartbeat(), 0)
	if s := w.c.groups["g"].state(); s != "Empty" {
		t.Errorf("group state %s", s)
	}
	w.want("delete", w.deleteGroup("g"), 0)
	w.failover(0)
	if len(w.c.groups) != 0 {
		t.Error("the deleted group exists after a failover")
	}
}

func TestConsumerGroupSurvivesAFailover(t *testing.T) {
	w := newWorld(t)
	a, b := w.consumerClient("g", "k1", "a"), w.consumerClient("g", "k2", "a")
	a.heartbeat()
	b.heartbeat()
	w.untilStable(a, b)
	epoch, had := a.epoch, a.printOwned()
	w.failover(0)
	w.run(44 * clock.Second)
	w.want("heartbeat", a.heartbeat(), 0)
	w.want("heartbeat", b.heartbeat(), 0)
	w.untilStable(a, b)
	if a.epoch != epoch {
		t.Errorf("epoch %d after %d", a.epoch, epoch)
	}
	w.wantOwned(a, had)
}

func TestOffsetCommitRequiresTheMemberEpoch(t *testing.T) {
	w := newWorld(t)
	a := w.consumerClient("g", "k1", "a")
	a.heartbeat()
	commit := func(epoch int32, partition int32) int16 {
		req := kmsg.NewPtrOffsetCommitRequest()
		req.Version, req.Group, req.MemberID, req.Generation, req.RetentionTimeMillis = 9, "g", "k1", epoch, -1
		return *w.sendCommit(req, "a", partition, 5)
	}
	w.want("commit", commit(2, 0), 0)
	w.want("future epoch", commit(3, 0), kerr.StaleMemberEpoch.Code)
	w.run(2 * clock.Second)
	b := w.consumerClient("g", "k2", "a")
	b.heartbeat()
	w.untilStable(a, b)
	w.want("older epoch, partition assigned in that epoch", commit(2, 0), 0)
	w.want("older epoch, partition revoked", commit(2, 3), kerr.StaleMemberEpoch.Code)
	w.want("in a transaction", w.commitInTxn("g", 70, 3, 5, &classicClient{id: "k1", generation: 2}), illegalGeneration)
	w.want("without a member id", *w.simpleCommit("g", "a", 0, 1), unknownMember)
	req := kmsg.NewOffsetFetchRequestGroup()
	req.Group, req.MemberID, req.MemberEpoch = "g", new("k1"), 2
	w.c.OffsetFetch(&req, 9, true, func(r kmsg.OffsetFetchResponseGroup) { w.want("fetch", r.ErrorCode, kerr.StaleMemberEpoch.Code) })
	if got := w.fetchOffset("g", "a", 0, true); got != "5" {
		t.Errorf("OffsetFetch without a member returns %s", got)
	}
}

func TestEmptyGroupCanChangeItsProtocol(t *testing.T) {
	w := newWorld(t)
	w.simpleCommit("g", "a", 0, 5)
	k := w.consumerClient("g", "k1", "a")
	w.want("join", k.heartbeat(), 0)
	k.epoch = epochLeave
	k.heartbeat()
	w.settings.ConsumerUpgrade = false
	p := w.stableGroup("g", 1)[0]
	w.want("consumer protocol in a group with classic members", w.consumerClient("g", "k2", "a").heartbeat(), groupNotFound)
	w.failover(0)
	w.want("heartbeat", p.heartbeat(), 0)
	if got := w.fetchOffset("g", "a", 0, true); got != "5" {
		t.Errorf("after the protocol changes the offset is %s", got)
	}
}

func TestOffsetsOfSubscribedTopicsDoNotExpire(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.heartbeat()
	for _, topic := range []string{"a", "b"} {
		req := kmsg.NewPtrOffsetCommitRequest()
		req.Version, req.Group, req.MemberID, req.Generation, req.RetentionTimeMillis = 9, "g", "k1", k.epoch, -1
		w.want("commit", *w.sendCommit(req, topic, 0, 5), 0)
	}
	for range 8 * 24 * 60 * 2 {
		w.run(30 * clock.Second)
		w.want("heartbeat", k.heartbeat(), 0)
	}
	if a, b := w.fetchOffset("g", "a", 0, false), w.fetchOffset("g", "b", 0, false); a != "5" || b != "none" {
		t.Errorf("subscribed topic a: %s; topic b: %s", a, b)
	}
	if _, partition := w.deleteOffset("g", "a"); partition != kerr.GroupSubscribedToTopic.Code {
		t.Errorf("OffsetDelete of a subscribed topic: %s", errorName(partition))
	}
}

func TestMemberRemovalIsRetriedAfterAFailedWrite(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.heartbeat()
	w.writeError = coordinatorNotAvailable
	w.run(50 * clock.Second)
	if w.c.groups["g"].empty() {
		t.Fatal("the member was removed without a record")
	}
	w.writeError = 0
	w.run(clock.Second)
	if !w.c.groups["g"].empty() {
		t.Error("the member was not removed")
	}
}

func TestConsumerGroupDescribeReturnsStateAndMembers(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.heartbeat()
	d := w.c.ConsumerDescribe("g")
	if d.State != "Stable" || d.Epoch != 2 || d.AssignmentEpoch != 2 || d.AssignorName != "uniform" || len(d.Members) != 1 {
		t.Fatalf("got %+v", d)
	}
	if m := d.Members[0]; m.MemberID != "k1" || m.MemberEpoch != 2 || !slices.Equal(m.Assignment.TopicPartitions[0].Partitions, []int32{0, 1, 2, 3}) || m.Assignment.TopicPartitions[0].Topic != "a" {
		t.Errorf("member %+v", m)
	}
	w.want("unknown", w.c.ConsumerDescribe("x").ErrorCode, groupNotFound)
}

// Groups whose members request no assignor use the first one in group.consumer.assignors.
func TestDefaultAssignorComesFromTheConfig(t *testing.T) {
	w := newWorld(t)
	w.settings.ConsumerAssignors = []string{"range"}
	k := w.consumerClient("g", "k1", "a")
	k.assignor = new("uniform")
	w.want("assignor that is not configured", k.heartbeat(), kerr.UnsupportedAssignor.Code)
	k.assignor = nil
	w.want("no assignor", k.heartbeat(), 0)
	if got := w.c.ConsumerDescribe("g").AssignorName; got != "range" {
		t.Errorf("assignor %s", got)
	}
}

func TestInvalidHeartbeatFieldsAreRejected(t *testing.T) {
	w := newWorld(t)
	for _, spoil := range []func(*kmsg.ConsumerGroupHeartbeatRequest){
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberID = "" },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Group = " " },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.InstanceID = new("") },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.RackID = new("") },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.RebalanceTimeoutMillis = -1 },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Topics = nil },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.SubscribedTopicNames = nil },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberEpoch = -2 },
		func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberEpoch = -3 },
	} {
		req := w.consumerClient("g", "k1", "a").request()
		spoil(req)
		w.c.ConsumerHeartbeat(req, Client{}, nil, func(r *kmsg.ConsumerGroupHeartbeatResponse) {
			w.want(*r.ErrorMessage, r.ErrorCode, kerr.InvalidRequest.Code)
		})
	}
	w.want("unknown group", (&consumerClient{w: w, group: "x", id: "k", epoch: 3}).heartbeat(), groupNotFound)
	if len(w.log) != 0 {
		t.Errorf("%d records", len(w.log))
	}
}

// Compaction may leave tombstones for keys that no longer exist, in any order (KAFKA-19862).
func TestTombstonesOfUnknownMembersAreIgnored(t *testing.T) {
	w := newWorld(t)
	k := w.consumerClient("g", "k1", "a")
	k.heartbeat()
	before := len(w.log)
	for _, kind := range []int16{kindConsumerGroupMemberMetadata, kindConsumerGroupTargetMember, kindConsumerGroupCurrentAssignment, kindConsumerGroupRegex} {
		w.c.Apply(&coord.Entry{Record: tombstoneOf(kind, "g", "nobody")})
		w.c.Apply(&coord.Entry{Record: tombstoneOf(kind, "other", "nobody")})
	}
	w.want("heartbeat", k.heartbeat(), 0)
	if len(w.log) != before || len(w.c.groups) != 1 {
		t.Errorf("%d records more, groups %v", len(w.log)-before, w.c.groupIDs())
	}
}

// The matching topics are deleted with the last member that has the expression.
func TestARegexIsResolvedAgainAfterItsLastMemberHasExpired(t *testing.T) {
	w := newWorld(t)
	stays := w.consumerClient("g", "k0", "a") // keeps the group alive
	for _, id := range []string{"k1", "k2"} {
		k := w.consumerClient("g", id)
		k.regex = new("b")
		stays.heartbeat()
		k.heartbeat()
		w.untilStable(k, stays)
		w.wantOwned(k, "b0 b1 ")
		for range 12 { // longer than the session of k
			w.run(5 * clock.Second)
			stays.heartbeat()
		}
	}
}
