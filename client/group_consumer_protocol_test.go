package client_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/clock"
)

// memberTest is one member of a group whose coordinator computes the assignment.
type memberTest struct {
	t    *testing.T
	w    *world
	r    *consumeRun
	m    *client.Member
	f    *fakeGroup
	slow clock.Duration // time that the program needs for a revocation
	busy clock.Duration // time that it needs after a loss of partitions
}

func assigned(t *testing.T, change func(*client.GroupConfig), say ...heartbeatReply) *memberTest {
	s := &memberTest{t: t, w: newWorld(t, 1, 3)}
	for _, p := range s.w.cluster.create("t", 3).parts {
		p.fill(30)
	}
	s.f = &s.w.cluster.group
	s.f.replies = say
	s.r = startConsumer(s.w, nil)
	cfg := client.DefaultGroupConfig("g", "t")
	cfg.Protocol, cfg.MaxPollInterval = client.ConsumerProtocol, 5*clock.Second
	tell := func(what string, parts []client.TopicPartition) {
		line := what
		for _, p := range parts {
			line += fmt.Sprintf(" %s-%d", p.Topic, p.Partition)
		}
		_, epoch := s.m.Generation()
		s.f.log = append(s.f.log, fmt.Sprintf("%s in epoch %d", line, epoch))
	}
	cfg.OnAssigned = func(parts []client.TopicPartition) { tell("gets", parts) }
	cfg.OnLost = func(parts []client.TopicPartition, then func()) {
		tell("loses", parts)
		s.r.w.After(s.busy, then)
	}
	cfg.OnError = func(err error) { s.f.log = append(s.f.log, "ends: "+codeOf(err)) }
	cfg.OnRevoked = func(parts []client.TopicPartition, then func()) {
		tell("gives up", parts)
		s.r.w.After(s.slow, then)
	}
	if change != nil {
		change(&cfg)
	}
	var err error
	if s.m, err = client.NewMember(s.r.k, cfg); err != nil {
		t.Fatal(err)
	}
	return s
}

func codeOf(err error) string { return fmt.Sprint(client.Code(err)) }

// after compares the requests and calls since the last comparison with want.
func (s *memberTest) after(d clock.Duration, want ...string) {
	s.t.Helper()
	s.w.runUntil(s.w.Now().Add(d), nil)
	if diff := cmp.Diff(want, s.f.log); diff != "" {
		s.t.Errorf("by %v (- want, + got):\n%s", s.w.Now(), diff)
	}
	s.f.log = nil
}

func (s *memberTest) close() {
	s.m.Close(func() { s.f.log = append(s.f.log, "has left") })
}

// A member sends its complete state once, and then only changes. It acknowledges its assignment and
// starts reading at the committed offsets.
func TestAMemberReconcilesItsAssignment(t *testing.T) {
	s := assigned(t, nil, heartbeatReply{epoch: 3, parts: []int32{0, 2}})
	s.after(800*clock.Millisecond, "beat 0 reads t has []", "offsets of [0 2] in epoch 3", "beat 3 has [0 2]", "gets t-0 t-2 in epoch 3")
	if a, b := s.r.got[0], s.r.got[2]; len(a) != 30 || len(b) != 10 || b[0] != 20 {
		t.Errorf("it reads %v and %v, want 30 records from 0 and 10 from 20", a, b)
	}
	s.after(2*clock.Second, "beat 3", "beat 3")
	s.f.last = 4 // only the epoch is new
	s.after(clock.Second, "beat 3", "gets in epoch 4")
	s.close()
	s.after(clock.Second, "gives up t-0 t-2 in epoch 4", "beat -1", "has left")
}

// A member revokes partitions before it acknowledges a new assignment. Only then it gets other
// partitions.
func TestAMemberRevokesBeforeItAcknowledges(t *testing.T) {
	s := assigned(t, nil, heartbeatReply{epoch: 1, parts: []int32{0, 1}}, heartbeatReply{epoch: 1}, heartbeatReply{epoch: 1, parts: []int32{0}}, heartbeatReply{epoch: 1}, heartbeatReply{epoch: 2, parts: []int32{0, 2}})
	s.slow = 1500 * clock.Millisecond
	s.after(800*clock.Millisecond, "beat 0 reads t has []", "offsets of [0 1] in epoch 1", "beat 1 has [0 1]", "gets t-0 t-1 in epoch 1")
	s.after(3*clock.Second, "beat 1", "gives up t-1 in epoch 1", "beat 1", "beat 1 has [0]", "gets in epoch 2", "offsets of [2] in epoch 2", "beat 2 has [0 2]", "gets t-2 in epoch 2", "beat 2")
	if got := s.m.Owned(); len(got) != 2 {
		t.Errorf("it reads %v, want t-0 and t-2", got)
	}
}

// A member that leaves while it fetches committed offsets does not wait for them.
func TestAMemberLeavesWhileItFetchesOffsets(t *testing.T) {
	s := assigned(t, nil, heartbeatReply{epoch: 1, parts: []int32{0}}, heartbeatReply{epoch: 1}, heartbeatReply{epoch: 2, parts: []int32{0, 1}})
	s.slow = 2 * clock.Second
	s.after(800*clock.Millisecond, "beat 0 reads t has []", "offsets of [0] in epoch 1", "beat 1 has [0]", "gets t-0 in epoch 1")
	s.f.open = true
	s.after(250*clock.Millisecond, "beat 1", "gets in epoch 2", "offsets of [1] in epoch 2", "beat 2 has [0 1]")
	s.close()
	s.after(3*clock.Second, "gives up t-0 in epoch 2", "beat 2", "beat 2", "beat -1", "has left")
}

// A member that was removed from the group drops all partitions at once, and joins again with the
// same member id.
func TestARemovedMemberRejoins(t *testing.T) {
	for _, e := range []*kerr.Error{kerr.UnknownMemberID, kerr.FencedMemberEpoch} {
		s := assigned(t, nil, heartbeatReply{epoch: 1, parts: []int32{0}}, heartbeatReply{epoch: 1}, heartbeatReply{code: e.Code}, heartbeatReply{epoch: 5, parts: []int32{1}})
		id, _ := s.m.Generation()
		s.busy = 300 * clock.Millisecond
		s.after(800*clock.Millisecond, "beat 0 reads t has []", "offsets of [0] in epoch 1", "beat 1 has [0]", "gets t-0 in epoch 1")
		s.after(clock.Second, "beat 1", "loses t-0 in epoch -1", "beat 0 reads t has []", "offsets of [1] in epoch 5", "beat 5 has [1]", "gets t-1 in epoch 5")
		if now, _ := s.m.Generation(); now != id || id == "" {
			t.Errorf("its id was %q and is %q", id, now)
		}
	}
}

// A lost response may have contained anything, so the next heartbeat has the complete state.
func TestAMemberSendsItsCompleteStateAfterAFailure(t *testing.T) {
	s := assigned(t, nil, heartbeatReply{epoch: 1, parts: []int32{0}}, heartbeatReply{epoch: 1}, heartbeatReply{epoch: 2, parts: []int32{0, 1}}, heartbeatReply{epoch: 2, parts: []int32{0, 1}})
	s.after(800*clock.Millisecond, "beat 0 reads t has []", "offsets of [0] in epoch 1", "beat 1 has [0]", "gets t-0 in epoch 1")
	var lost clock.Instant
	s.w.cluster.fault = func(_ *broker, req kmsg.Request) fault {
		if _, ok := req.(*kmsg.ConsumerGroupHeartbeatRequest); ok && lost == 0 {
			lost = s.w.Now()
			return dropAfter
		}
		return none
	}
	s.after(clock.Second, "beat 1", "beat 1 reads t has [0]", "gets in epoch 2", "offsets of [1] in epoch 2", "beat 2 has [0 1]", "gets t-1 in epoch 2")
	if since := s.m.Since(); since > lost {
		t.Errorf("it requested epoch 2 at %v, want the time of the first heartbeat, before %v", since, lost)
	}
	s.f.last = 3 // the lost heartbeat was in the previous epoch, and could have this effect if it arrived late
	s.after(clock.Second, "beat 2", "gets in epoch 3")
	if since := s.m.Since(); since > lost {
		t.Errorf("it requested epoch 3 at %v, want the time of the lost heartbeat, before %v", since, lost)
	}
	s.f.last = 4
	s.after(clock.Second, "beat 3", "gets in epoch 4")
	if since := s.m.Since(); since <= lost {
		t.Errorf("it requested epoch 4 at %v, want the time of the last heartbeat, after %v", since, lost)
	}
}

// A static member leaves temporarily. If another process has taken its place, it ends.
func TestAStaticMemberLeavesTemporarily(t *testing.T) {
	static := func(cfg *client.GroupConfig) { cfg.InstanceID = "i" }
	s := assigned(t, static, heartbeatReply{epoch: 1, parts: []int32{}})
	s.after(800*clock.Millisecond, "beat 0 reads t has []", "beat 1 has []")
	s.close()
	s.after(clock.Second, "beat -2", "has left")
	s = assigned(t, static, heartbeatReply{code: kerr.UnreleasedInstanceID.Code})
	s.after(clock.Second, "beat 0 reads t has []", "ends: 111")
}

// Metadata may be older than the coordinator's: the member adds a partition when its topic has a
// name (KAFKA-16198).
func TestAMemberWaitsForTheNamesOfTopics(t *testing.T) {
	s := assigned(t, func(cfg *client.GroupConfig) { cfg.Topics = []string{"t", "u"} }, heartbeatReply{epoch: 1, parts: []int32{0}, topic: 2})
	s.after(800*clock.Millisecond, "beat 0 reads t u has []", "beat 1 has []")
	s.w.cluster.create("u", 1)
	s.after(clock.Second, "offsets of [0] in epoch 1", "beat 1 has [0]", "gets u-0 in epoch 1")
}

// If the program takes too long for a revocation, the member leaves the group, so that other
// members do not wait.
func TestAMemberLeavesIfARevocationTakesTooLong(t *testing.T) {
	s := assigned(t, nil, heartbeatReply{epoch: 1, parts: []int32{0, 1}}, heartbeatReply{epoch: 1, parts: []int32{0}})
	s.slow = clock.Minute
	s.after(800*clock.Millisecond, "beat 0 reads t has []", "offsets of [0 1] in epoch 1", "beat 1 has [0 1]", "gets t-0 t-1 in epoch 1", "gives up t-1 in epoch 1")
	s.after(5*clock.Second, "beat 1", "beat 1", "beat 1", "beat 1", "beat 1", "loses t-0 t-1 in epoch -1", "beat -1", "beat 0 reads t has []")
}

// A broker may respond with NOT_COORDINATOR although it was the coordinator when the request
// arrived. The next coordinator then has the commit in its log.
func TestACommitIsUnknownAfterNotCoordinator(t *testing.T) {
	for _, c := range []struct {
		code    *kerr.Error
		unknown bool
	}{{kerr.NotCoordinator, true}, {kerr.CoordinatorNotAvailable, true}, {kerr.CoordinatorLoadInProgress, false}, {kerr.StaleMemberEpoch, false}} {
		s := assigned(t, func(cfg *client.GroupConfig) { cfg.APITimeout = 3 * clock.Second }, heartbeatReply{epoch: 1, parts: []int32{0}})
		s.w.runUntil(clock.Instant(clock.Second), nil)
		s.f.code = c.code.Code
		var got error
		s.m.Commit([]client.GroupOffset{{TopicPartition: client.TopicPartition{Topic: "t"}, Offset: 5}}, func(_ bool, err error) { got = err })
		s.w.runUntil(clock.Instant(10*clock.Second), nil)
		var unknown client.ErrCommitUnknown
		if got == nil || errors.As(got, &unknown) != c.unknown {
			t.Errorf("%v: the commit ended with %v", c.code, got)
		}
	}
}

// A topic was created again with fewer partitions. The coordinator stores the offsets of those that exist.
func TestACommitIsUnknownIfOnlySomePartitionsFail(t *testing.T) {
	s := assigned(t, func(cfg *client.GroupConfig) { cfg.APITimeout = 3 * clock.Second }, heartbeatReply{epoch: 1, parts: []int32{0, 1}})
	s.w.runUntil(clock.Instant(clock.Second), nil)
	s.f.code = kerr.UnknownTopicOrPartition.Code
	var got error
	s.m.Commit([]client.GroupOffset{
		{TopicPartition: client.TopicPartition{Topic: "t", Partition: 1}, Offset: 5},
		{TopicPartition: client.TopicPartition{Topic: "t", Partition: 0}, Offset: 7},
	}, func(_ bool, err error) { got = err })
	s.w.runUntil(clock.Instant(10*clock.Second), nil)
	if !errors.As(got, new(client.ErrCommitUnknown)) {
		t.Errorf("the commit ended with %v", got)
	}
}
