package bubble_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/sim/bubble"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/sweep"
)

// Members of a streams group come and go, hang and commit late, during the faults of a plan. Rule G12 must follow them.
func TestTheTasksOfAStreamsGroupViolateNoRule(t *testing.T) {
	for _, seed := range sweep.Seeds(t, 0, 1) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			p, err := bubble.Draw(seed, scenario.Options{Scenario: "elections"})
			if err != nil {
				t.Fatal(err)
			}
			p.Topics[0].Partitions = 4
			p.Set("offsets.topic.num.partitions", "1")
			p.Set("group.streams.num.standby.replicas", "1")
			p.Set("group.streams.initial.rebalance.delay.ms", "0")
			for name, ms := range map[string]string{"heartbeat.interval.ms": "300", "session.timeout.ms": "3000"} {
				p.Set("group.streams."+name, ms)
				p.Set("group.streams.min."+name, ms)
			}
			res := bubble.Run(t, bubble.Config{Plan: p}, func(t *testing.T, c *bubble.Cluster) {
				ctx, cancel := context.WithTimeout(c.Context(), time.Duration(p.For+10*clock.Second))
				defer cancel()
				var threads sync.WaitGroup
				for i := range 4 {
					threads.Go(func() { streamsThread(ctx, newClient(t, c), i, rand.New(rand.NewPCG(seed, uint64(i)))) })
				}
				threads.Wait()
			})
			i := slices.IndexFunc(res.Evaluations, func(e checks.Evaluation) bool { return e.Rule == "G12" })
			if t.Log(res.Evaluations[i]); res.Verdict != run.Pass || sweep.Fixed() && res.Evaluations[i].Evaluated == 0 {
				t.Error(res.Sentence())
			}
		})
	}
}

// streamsThread is a member with a stateful task for each partition of t. The threads 0 and 1 share a process.
func streamsThread(ctx context.Context, cl *kgo.Client, number int, rng *rand.Rand) {
	defer cl.Close()
	none, lives := []kmsg.TaskIDs{}, 0
	join := func() kmsg.StreamsGroupHeartbeatRequest {
		lives += rng.IntN(2)
		return kmsg.StreamsGroupHeartbeatRequest{
			Group: "g", MemberID: fmt.Sprint("m", number, "-", lives), ProcessID: new(fmt.Sprint(max(number, 1))), RebalanceTimeoutMillis: 2000,
			ActiveTasks: none, StandbyTasks: none, WarmupTasks: none,
			Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{
				{SubtopologyID: "0", SourceTopics: []string{"t"}, StateChangelogTopics: []kmsg.TopicInfo{{Topic: "changelog"}}},
			}},
		}
	}
	req, told := join(), &kmsg.StreamsGroupHeartbeatResponse{}
	var coordinator *kgo.Broker // franz-go does not route the requests of streams groups
	for ; ctx.Err() == nil; time.Sleep(300 * time.Millisecond) {
		if coordinator == nil {
			found, err := (&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"}).RequestWith(ctx, cl)
			if err != nil || found.ErrorCode != 0 {
				continue
			}
			coordinator = cl.Broker(int(found.NodeID))
		}
		switch n := rng.IntN(60); {
		case n == 0: // the process hangs
			time.Sleep(time.Duration(rng.IntN(6000)) * time.Millisecond)
		case n == 1: // it crashes
			req = join()
		case n == 2 && req.MemberEpoch > 0:
			req.MemberEpoch = -1
		case n < 8:
			_, _ = coordinator.Request(ctx, &kmsg.StreamsGroupDescribeRequest{Groups: []string{"g"}})
		case n < 30:
			_, _ = cl.Request(ctx, &kmsg.OffsetCommitRequest{Group: "g", MemberID: req.MemberID, Generation: req.MemberEpoch - rng.Int32N(3), Topics: []kmsg.OffsetCommitRequestTopic{
				{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: rng.Int32N(4), LeaderEpoch: -1}}},
			}})
		}
		if req.MemberEpoch > 0 && rng.IntN(3) == 0 { // it has started and closed its tasks
			req.ActiveTasks, req.StandbyTasks = told.ActiveTasks, told.StandbyTasks
		}
		resp, err := new(req).RequestWith(ctx, coordinator)
		switch {
		case err != nil || kerr.IsRetriable(kerr.ErrorForCode(resp.ErrorCode)):
			coordinator = nil
		case resp.ErrorCode != 0 || req.MemberEpoch < 0:
			req = join()
		default:
			if req.MemberEpoch, req.Topology = resp.MemberEpoch, nil; resp.ActiveTasks != nil {
				told, req.ActiveTasks, req.StandbyTasks = resp, append(req.ActiveTasks, resp.ActiveTasks...), append(req.StandbyTasks, resp.StandbyTasks...)
			}
		}
	}
}
