package group

import (
	"cmp"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Error responses have the messages of GroupMetadataManager: clients show them, and some tests
// compare them.
func TestHeartbeatErrorsHaveKafkasMessages(t *testing.T) {
	w := newWorld(t)
	w.limits.MaxSize = 2
	k := w.consumerClient("g", "k1", "a")
	k.instance = new("i1")
	k.heartbeat()
	w.consumerClient("g", "k2", "a").heartbeat()
	w.stableGroup("classic", 1)
	for _, c := range []struct {
		want string
		make func(r *kmsg.ConsumerGroupHeartbeatRequest)
	}{
		{"Consumer group x not found.", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Group, r.MemberEpoch = "x", 1 }},
		{"Group x not found.", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Group, r.MemberEpoch = "x", -1 }},
		{"Group classic is not a consumer group.", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Group, r.MemberEpoch = "classic", 1 }},
		{"Group classic is not a consumer group.", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Group, r.MemberEpoch = "classic", -1 }},
		{"The consumer group has reached its maximum capacity of 2 members.", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberID = "k3" }},
		{"Member k3 is not a member of group g.", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberID, r.MemberEpoch = "k3", -1 }},
		{"Instance id i2 is unknown.", func(r *kmsg.ConsumerGroupHeartbeatRequest) {
			r.MemberID, r.InstanceID, r.MemberEpoch = "k1", new("i2"), 2
		}},
		{"Static member k2 with instance id i1 was fenced by member k1.", func(r *kmsg.ConsumerGroupHeartbeatRequest) {
			r.MemberID, r.InstanceID, r.MemberEpoch = "k2", new("i1"), 2
		}},
		{"Static member k2 with instance id i1 cannot join the group because the instance id is owned by k1 member.", func(r *kmsg.ConsumerGroupHeartbeatRequest) {
			r.MemberID, r.InstanceID = "k2", new("i1")
		}},
		{"The consumer group member has a greater member epoch (9) than the one known by the group coordinator (2). The member must abandon all its partitions and rejoin.",
			func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberID, r.MemberEpoch = "k1", 9 }},
		{"The consumer group member has a smaller member epoch (1) than the one known by the group coordinator (2). The member must abandon all its partitions and rejoin.",
			func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberID, r.MemberEpoch = "k1", 1 }},
		{"SubscribedTopicRegex `[a` is not a valid regular expression: missing closing ].", func(r *kmsg.ConsumerGroupHeartbeatRequest) {
			r.MemberID, r.SubscribedTopicRegex = "k2", new("[a")
		}},
		{"ServerAssignor mine is not supported. Supported assignors: uniform, range.", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberID, r.ServerAssignor = "k2", new("mine") }},
	} {
		r := w.consumerClient("g", "", "a").request()
		r.MemberID = "k1"
		c.make(r)
		w.c.ConsumerHeartbeat(r, Client{}, nil, func(a *kmsg.ConsumerGroupHeartbeatResponse) {
			if a.ErrorCode == 0 || a.ErrorMessage == nil || *a.ErrorMessage != c.want {
				t.Errorf("code %d, %v; want %s", a.ErrorCode, deref(a.ErrorMessage), c.want)
			}
		})
	}
	// An error code that needs no explanation has no message.
	w.writeError = coordinatorNotAvailable
	r := w.consumerClient("y", "k9", "a").request()
	w.c.ConsumerHeartbeat(r, Client{}, nil, func(a *kmsg.ConsumerGroupHeartbeatResponse) {
		if a.ErrorCode != coordinatorNotAvailable || a.ErrorMessage != nil {
			t.Errorf("failed write: code %d, %q", a.ErrorCode, deref(a.ErrorMessage))
		}
	})
}

func TestDescribeErrorsHaveKafkasMessages(t *testing.T) {
	w := newWorld(t)
	w.stableGroup("classic", 1)
	w.consumerClient("modern", "k1", "a").heartbeat()
	for _, c := range []struct{ got, want string }{
		{deref(w.c.Describe("x", 6).ErrorMessage), "Group x not found."},
		{deref(w.c.Describe("modern", 6).ErrorMessage), "Group modern is not a classic group."},
		{deref(w.c.Describe("modern", 5).ErrorMessage), ""},
		{deref(w.c.ConsumerDescribe("x").ErrorMessage), "Group x not found."},
		{deref(w.c.ConsumerDescribe("classic").ErrorMessage), "Group classic is not a consumer group."},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// An isolated coordinator can't commit. If it answered these requests, its members would go on rebalancing there.
func TestErrorsThatKafkaReturnsWaitForPendingWrites(t *testing.T) {
	for _, outcome := range []int16{0, coordinatorNotAvailable} {
		w := newWorld(t)
		a := w.stableGroup("g", 1)[0]
		w.autoCommit = false
		a.commitOffset(0, 1)
		b := w.classicClient("g").joinGroup()

		var got []int16
		beat := func(id string) {
			req := &kmsg.HeartbeatRequest{Version: 4, Group: "g", MemberID: id, Generation: a.generation}
			w.c.Heartbeat(req, func(r *kmsg.HeartbeatResponse) { got = append(got, r.ErrorCode) })
		}
		beat(a.id)
		w.c.Leave(&kmsg.LeaveGroupRequest{Group: "g", MemberID: "gone"}, func(r *kmsg.LeaveGroupResponse) { got = append(got, r.ErrorCode) })
		w.c.Delete("g", func(code int16) { got = append(got, code) })
		beat("gone") // Kafka throws this error, so it comes first
		w.commit(outcome)
		want := []int16{unknownMember, cmp.Or(outcome, rebalanceInProgress), cmp.Or(outcome, unknownMember), cmp.Or(outcome, nonEmptyGroup)}
		if !slices.Equal(got, want) {
			t.Errorf("the write ends with %d: got %v, want %v", outcome, got, want)
		}
		if (b.join == nil) != (outcome == 0) || b.join != nil && b.join.ErrorCode != outcome {
			t.Errorf("the write ends with %d: the waiting JoinGroup gets %+v", outcome, b.join)
		}
	}
}
