package group

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/group/assign"
)

// shareCoordinator stands for all share coordinators. Requests wait until answer is called.
type shareCoordinator struct {
	starts  map[assign.Partition]int64
	waiting []func(code int16)
}

func (s *shareCoordinator) ask(change func(), done func(int16, string)) {
	if s.starts == nil {
		s.starts = map[assign.Partition]int64{}
	}
	s.waiting = append(s.waiting, func(code int16) {
		if code == 0 {
			change()
		}
		done(code, "")
	})
}

func (w *world) InitializeShareState(_ string, p assign.Partition, _ int32, start int64, done func(int16, string)) {
	w.shares.ask(func() { w.shares.starts[p] = start }, done)
}

func (w *world) DeleteShareState(_ string, p assign.Partition, done func(int16, string)) {
	w.shares.ask(func() { delete(w.shares.starts, p) }, done)
}

// answer lets the share coordinators answer, and returns the number of requests.
func (w *world) answer(code int16) int {
	w.commit(0)
	waiting := w.shares.waiting
	w.shares.waiting = nil
	for _, f := range waiting {
		f(code)
	}
	w.commit(0)
	return len(waiting)
}

// shareBeat sends a heartbeat of a member that subscribes to topic a, and returns its partitions.
func (w *world) shareBeat(id string, epoch int32) (partitions []int32) {
	w.t.Helper()
	code := int16(-1)
	req := &kmsg.ShareGroupHeartbeatRequest{GroupID: "g", MemberID: id, MemberEpoch: epoch, SubscribedTopicNames: []string{"a"}}
	w.c.ShareHeartbeat(req, Client{}, func(r *kmsg.ShareGroupHeartbeatResponse) {
		if code = r.ErrorCode; r.Assignment != nil && len(r.Assignment.TopicPartitions) > 0 {
			partitions = r.Assignment.TopicPartitions[0].Partitions
		}
	})
	w.commit(0)
	mustBe(w.t, "error of the heartbeat", code, 0)
	w.run(clock.Second)
	return partitions
}

// mustBe compares the printed forms of two values.
func mustBe(t tb, what string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

func TestSharePartitionsAreAssignedAfterTheirInitialization(t *testing.T) {
	w := newWorld(t)
	mustBe(t, "first assignment", w.shareBeat("m", 0), "[]")
	mustBe(t, "while the requests wait", w.shareBeat("m", 2), "[]")
	mustBe(t, "requests", w.answer(coordinatorNotAvailable), 4)
	mustBe(t, "after an error", w.shareBeat("m", 2), "[]")
	w.failover(len(w.log))
	mustBe(t, "requests of the old coordinator", w.answer(0), 4)
	w.shareBeat("m", 2)
	mustBe(t, "requests before the retry interval", w.answer(0), 0)
	w.run(30 * clock.Second)
	w.shareBeat("m", 2)
	mustBe(t, "requests after it", w.answer(0), 4)
	mustBe(t, "assignment", w.shareBeat("m", 2), "[0 1 2 3]")

	w.topics[0].Partitions++
	mustBe(t, "with a new partition", w.shareBeat("m", 3), "[0 1 2 3]")
	mustBe(t, "requests for it", w.answer(0), 1)
	mustBe(t, "second member, without a revocation", w.shareBeat("n", 0), "[3 4]")

	w.c.OnTopicsDeleted([]DeletedTopic{{"a", w.topics[0].ID}})
	mustBe(t, "partitions of a deleted topic", w.c.SharePartitions("g"), "[]")
	w.run(clock.Hour)
	mustBe(t, "state after the sessions and the check for expired groups", w.c.ShareDescribe("g").GroupState, "Empty")
}

func TestAShareGroupIsDeletedAfterItsState(t *testing.T) {
	w := newWorld(t)
	w.shareBeat("m", 0)
	w.answer(0)
	var codes []int16
	remove := func() { w.c.Delete("g", func(code int16) { codes = append(codes, code) }) }
	remove()
	w.shareBeat("m", epochLeave)
	remove()
	w.answer(coordinatorNotAvailable)
	remove()
	w.commit(0)
	w.failover(len(w.log))
	w.answer(notCoordinator)
	mustBe(t, "start offsets that are left", slices.Collect(maps.Values(w.shares.starts)), "[-1 -1 -1 -1]")
	remove()
	w.answer(0)
	mustBe(t, "results", codes, []int16{nonEmptyGroup, coordinatorNotAvailable, notCoordinator, 0})
	w.failover(len(w.log))
	mustBe(t, "partitions and groups that are left", len(w.shares.starts)+len(w.c.groups), 0)
}

func TestAShareGroupThatNeverHadPartitionsHasNoResultsForADeletion(t *testing.T) {
	w := newWorld(t)
	w.topics = nil
	w.shareBeat("m", 0)
	w.shareBeat("m", epochLeave)
	var got *kmsg.DeleteShareGroupOffsetsResponse
	w.c.DeleteShareOffsets(&kmsg.DeleteShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: "a"}}}, func(r *kmsg.DeleteShareGroupOffsetsResponse) { got = r })
	w.commit(0)
	mustBe(t, "error code and number of results", []int{int(got.ErrorCode), len(got.Topics)}, []int{0, 0})
}

func TestAStartOffsetOfAnAdministratorSurvivesTheFirstMember(t *testing.T) {
	w := newWorld(t)
	var codes []int16
	alter := func() {
		w.c.AlterShareOffsets(&kmsg.AlterShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{
			{Topic: "a", Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{Partition: 1, StartOffset: 7}, {Partition: 4}}},
		}}, func(r *kmsg.AlterShareGroupOffsetsResponse) {
			codes = append(codes, r.ErrorCode)
			for _, t := range r.Topics {
				codes = append(codes, t.Partitions[0].ErrorCode, t.Partitions[1].ErrorCode)
			}
		})
		w.answer(0)
	}
	alter()
	w.shareBeat("m", 0)
	alter()
	mustBe(t, "results", codes, []int16{0, 0, unknownTopic, nonEmptyGroup})
	mustBe(t, "start offsets", slices.Sorted(maps.Values(w.shares.starts)), "[0 0 0 7]")

	w.shareBeat("m", epochLeave)
	results := map[string]int16{}
	w.c.DeleteShareOffsets(&kmsg.DeleteShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: "a"}, {Topic: "b"}}},
		func(r *kmsg.DeleteShareGroupOffsetsResponse) {
			for _, t := range r.Topics {
				results[t.Topic] = t.ErrorCode
			}
		})
	w.answer(0)
	mustBe(t, "results of the deletion", results, map[string]int16{"a": 0, "b": unknownTopic})
	mustBe(t, "state that is left", fmt.Sprint(w.shares.starts, w.c.groups["g"].(*shareGroup).partitions), "map[] {[] [] []}")
}

func TestAlteredOffsetsHaveOneEntryForATopic(t *testing.T) {
	w := newWorld(t)
	missing := kmsg.AlterShareGroupOffsetsRequestTopic{Topic: "missing", Partitions: make([]kmsg.AlterShareGroupOffsetsRequestTopicPartition, 1)}
	var sizes []int
	w.c.AlterShareOffsets(&kmsg.AlterShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{missing, missing}}, func(r *kmsg.AlterShareGroupOffsetsResponse) {
		for _, topic := range r.Topics {
			sizes = append(sizes, len(topic.Partitions))
		}
	})
	w.commit(0)
	mustBe(t, "partitions of each topic", sizes, []int{2})
}
