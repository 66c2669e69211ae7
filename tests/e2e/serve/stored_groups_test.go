package serve_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
)

// In the stored data directories, both groups read the nine records of orders.
const storedShareGroup, storedStreamsGroup = "workers", "totals"

// shareAll lets a new member acquire n records. It calls f for each, and sends the acknowledgements.
func shareAll(t *testing.T, cl *kgo.Client, n int, f func(*kgo.Record)) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for n > 0 {
		got := cl.PollFetches(ctx)
		if ctx.Err() != nil {
			t.Fatalf("the share group lacks %d records", n)
		}
		got.EachRecord(f)
		n -= got.NumRecords()
	}
	if err := cl.FlushAcks(ctx); err != nil {
		t.Fatal(err)
	}
}

// writeStoredShareGroup rejects record 4, releases 1 and 8, and accepts the others. So the state has gaps.
func writeStoredShareGroup(t *testing.T, cl *kgo.Client, brokers kgo.Opt) {
	configs := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: storedShareGroup,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "share.auto.offset.reset", Value: new("earliest")}, {Name: "share.delivery.count.limit", Value: new("10")},
		},
	}}}
	servetest.Must(0, kerr.ErrorForCode(servetest.Must(configs.RequestWith(t.Context(), cl)).Resources[0].ErrorCode))
	member := servetest.Must(kgo.NewClient(brokers, kgo.ShareGroup(storedShareGroup), kgo.ConsumeTopics("orders")))
	defer member.Close()
	seen := map[string]bool{}
	for len(seen) < 9 {
		shareAll(t, member, 1, func(r *kgo.Record) {
			seen[string(r.Value)] = true
			switch string(r.Value) {
			case "1", "8":
				r.Ack(kgo.AckRelease)
			case "4":
				r.Ack(kgo.AckReject)
			default:
				r.Ack(kgo.AckAccept)
			}
		})
	}
}

func checkStoredShareGroup(t *testing.T, c *serve.Cluster, login []kgo.Opt) {
	member := servetest.Client(t, c, append(login, kgo.ShareGroup(storedShareGroup), kgo.ConsumeTopics("orders"), kgo.FetchMaxWait(100*time.Millisecond))...)
	defer member.Close()
	var values []string
	shareAll(t, member, 2, func(r *kgo.Record) {
		values = append(values, string(r.Value))
		if r.DeliveryCount() < 2 {
			t.Errorf("the share group has forgotten that it has delivered record %s", r.Value)
		}
	})
	slices.Sort(values)
	if got := fmt.Sprint(values); got != "[1 8]" {
		t.Errorf("the share group continues with %s", got)
	}
}

// streamsCoordinator returns the broker of the streams group. franz-go does not route its requests.
func streamsCoordinator(t *testing.T, cl *kgo.Client) *kgo.Broker {
	found := kadm.NewClient(cl).FindGroupCoordinators(t.Context(), storedStreamsGroup)[storedStreamsGroup]
	if found.Err != nil {
		t.Fatal(found.Err)
	}
	return cl.Broker(int(found.NodeID))
}

// writeStoredStreamsGroup leaves a member that has three tasks and has committed an offset.
func writeStoredStreamsGroup(t *testing.T, cl *kgo.Client) {
	ctx, coordinator, none := t.Context(), streamsCoordinator(t, cl), []kmsg.TaskIDs{}
	req := kmsg.StreamsGroupHeartbeatRequest{
		Group: storedStreamsGroup, MemberID: "thread", ProcessID: new("process"), RebalanceTimeoutMillis: 60000,
		ActiveTasks: none, StandbyTasks: none, WarmupTasks: none,
		Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
			{SubtopologyID: "sum", SourceTopics: []string{"orders"}},
		}},
	}
	for ; len(req.ActiveTasks) == 0; time.Sleep(100 * time.Millisecond) {
		resp := servetest.Must(new(req).RequestWith(ctx, coordinator))
		servetest.Must(0, kerr.ErrorForCode(resp.ErrorCode))
		req.MemberEpoch, req.Topology, req.ActiveTasks = resp.MemberEpoch, nil, append(none, resp.ActiveTasks...)
	}
	orders := servetest.Must(kadm.NewClient(cl).ListTopics(ctx, "orders"))["orders"]
	commit := kmsg.OffsetCommitRequest{Group: req.Group, MemberID: req.MemberID, Generation: req.MemberEpoch, Topics: []kmsg.OffsetCommitRequestTopic{
		{Topic: "orders", TopicID: orders.ID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: 1, Offset: 3, LeaderEpoch: -1}}},
	}}
	servetest.Must(0, kerr.ErrorForCode(servetest.Must(commit.RequestWith(ctx, cl)).Topics[0].Partitions[0].ErrorCode))
}

func checkStoredStreamsGroup(t *testing.T, cl *kgo.Client) {
	offsets := servetest.Must(kadm.NewClient(cl).FetchOffsets(t.Context(), storedStreamsGroup))
	if o, _ := offsets.Lookup("orders", 1); o.At != 3 {
		t.Errorf("the committed offset of the streams group: %+v", o)
	}
	describe := kmsg.StreamsGroupDescribeRequest{Groups: []string{storedStreamsGroup}}
	g := servetest.Must(describe.RequestWith(t.Context(), streamsCoordinator(t, cl))).Groups[0]
	if g.ErrorCode != 0 || g.Topology == nil || len(g.Members) != 1 {
		t.Fatalf("the streams group: %+v", g)
	}
	m, tasks := g.Members[0], g.Members[0].Assignment.ActiveTasks
	if m.MemberID != "thread" || m.ProcessID != "process" || len(tasks) != 1 || tasks[0].SubtopologyID != "sum" || len(tasks[0].Partitions) != 3 ||
		!slices.Equal(g.Topology.Subtopologies[0].SourceTopics, []string{"orders"}) {
		t.Errorf("the streams group has the member %+v and the topology %+v", m, g.Topology)
	}
}
