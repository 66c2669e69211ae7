package wiretap_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/internal/kafka/wire"
)

func TestTheUseOfAMachineHasItsTopicsGroupsAndSteps(t *testing.T) {
	tap := wiretap.New()
	c := connect(t, tap, "a", 1)
	c.send(3, &kmsg.ApiVersionsRequest{ClientSoftwareName: "librdkafka"})
	c.send(5, &kmsg.JoinGroupRequest{Group: "g", SessionTimeoutMillis: 6000})
	c.send(13, &kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{TopicID: [16]byte{1}}}})
	c.send(3, &kmsg.HeartbeatRequest{Group: "g"})
	c.send(9, produce(-1, nil))
	want := wiretap.Use{Reads: []string{"in"}, Writes: []string{"t"}, Groups: []string{"g"}, Steps: []wiretap.Step{wiretap.Join, wiretap.Fetch, wiretap.Send}, Library: "librdkafka", Clients: []string{"app"},
		Requests: map[kmsg.Key]int{kmsg.ApiVersions: 1, kmsg.JoinGroup: 1, kmsg.Fetch: 1, kmsg.Heartbeat: 1, kmsg.Produce: 1},
		Oldest:   map[kmsg.Key]int16{kmsg.ApiVersions: 3, kmsg.JoinGroup: 5, kmsg.Fetch: 13, kmsg.Heartbeat: 3, kmsg.Produce: 9},
		Asked:    map[string]time.Duration{}, Latest: map[kmsg.Key]time.Duration{kmsg.ApiVersions: 1e9, kmsg.JoinGroup: 2e9, kmsg.Fetch: 3e9, kmsg.Heartbeat: 4e9, kmsg.Produce: 5e9},
		Coordinator: "n1:9092", Leaders: []string{"n1:9092"}, Session: 6 * time.Second}
	got := tap.UseOf("a")
	samples := len(got.Samples)
	got.Samples = nil
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(wiretap.Use{})); diff != "" || samples != 2 || tap.UseOf("b").Requests != nil {
		t.Errorf("-want +got\n%s", diff)
	}
}

func TestOnlySomeRequestsAndResponsesAreSteps(t *testing.T) {
	for want, req := range map[wiretap.Step]kmsg.Request{
		wiretap.Commit: &kmsg.EndTxnRequest{}, wiretap.Join: &kmsg.ConsumerGroupHeartbeatRequest{}, "": &kmsg.ConsumerGroupHeartbeatRequest{MemberEpoch: 3},
	} {
		if got := wiretap.StepOf(wire.AppendRequest(nil, req, 1, nil)); got != want {
			t.Errorf("%T: %q, want %q", req, got, want)
		}
	}
	after := func(records []byte) wiretap.Step {
		c := connect(t, wiretap.New(), "a", 1)
		c.send(11, fetch(0, -1, 0))(fetched(0, records))
		return c.ended
	}
	if after(nil) != "" || after([]byte{1}) != wiretap.Fetch {
		t.Error("only a response with records ends a fetch")
	}
}

func TestOnlyAnAcceptedHeartbeatShowsAMember(t *testing.T) {
	const unknownMember = 25
	tap := wiretap.New()
	c := connect(t, tap, "a", 1)
	c.send(3, &kmsg.HeartbeatRequest{Group: "g"})(&kmsg.HeartbeatResponse{})
	accepted := c.now
	c.send(3, &kmsg.HeartbeatRequest{Group: "g"})(&kmsg.HeartbeatResponse{ErrorCode: unknownMember})
	if got := tap.UseOf("a").Member; got != accepted {
		t.Errorf("it was last a member at %v, want %v", got, accepted)
	}
	c.send(1, &kmsg.ShareGroupHeartbeatRequest{GroupID: "s"})(&kmsg.ShareGroupHeartbeatResponse{MemberEpoch: 1})
	if got := tap.UseOf("a").Member; got != c.now {
		t.Errorf("it was last a member of a share group at %v, want %v", got, c.now)
	}
}

func TestAMachineDiscoversOnlyATopicThatItHasNotNamedFirst(t *testing.T) {
	all, named := &kmsg.MetadataRequest{}, &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: new("in")}}}
	for want, requests := range map[bool][]kmsg.Request{true: {all, named}, false: {named, all}} {
		tap := wiretap.New()
		c := connect(t, tap, "a", 1)
		for _, req := range requests {
			c.send(9, req)
		}
		c.send(13, &kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{TopicID: [16]byte{1}}}})
		if tap.UseOf("a").Discovers != want {
			t.Errorf("Discovers must be %v", want)
		}
	}
}
