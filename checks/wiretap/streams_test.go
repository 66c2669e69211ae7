package wiretap_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/checks/wiretap"
)

func TestAMemberOfAStreamsGroupOwnsThePartitionsOfItsActiveTasks(t *testing.T) {
	tap := wiretap.New()
	a, b := connect(t, tap, "a", 1), connect(t, tap, "b", 2)
	beat := func(c *client, epoch int32, active ...int32) bool {
		req := &kmsg.StreamsGroupHeartbeatRequest{Group: "g", MemberID: c.machine, MemberEpoch: epoch}
		if epoch == 0 {
			req.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
				{SubtopologyID: "0", SourceTopics: []string{"in"}, RepartitionSourceTopics: []kmsg.TopicInfo{{Topic: "t"}}},
			}}
		}
		c.now = max(a.now, b.now)
		c.send(0, req)(&kmsg.StreamsGroupHeartbeatResponse{
			MemberEpoch: epoch + 1, ActiveTasks: []kmsg.TaskIDs{{SubtopologyID: "0", Partitions: active}}, StandbyTasks: []kmsg.TaskIDs{{SubtopologyID: "0", Partitions: []int32{7}}},
		})
		return tap.TasksOwned(0)
	}
	settled := []bool{tap.TasksOwned(0), beat(a, 0), beat(a, 1, 0, 1), beat(b, 0), beat(a, 2, 0), beat(b, 1, 1), tap.TasksOwned(a.now)}
	if want := []bool{true, false, true, false, false, true, false}; !slices.Equal(settled, want) {
		t.Errorf("all tasks have owners: got %v, want %v", settled, want)
	}
	var got []string
	for _, e := range tap.History.Events {
		got = append(got, fmt.Sprint(e.Why, map[history.Kind]string{history.Assigned: "+", history.Revoked: "-"}[e.Kind], tap.Partition(&e)))
	}
	if want := "[a+{in 0} a+{in 1} a+{t 0} a+{t 1} a-{in 1} a-{t 1} b+{in 1} b+{t 1}]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
