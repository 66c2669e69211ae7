package responses_test

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
)

// worker is a member of the streams group g, whose subtopology 0 reads the topic t.
type worker struct {
	*bench
	id, process string
	epoch       int32
}

func tasks(indexes ...int32) []kmsg.TaskIDs {
	return []kmsg.TaskIDs{{SubtopologyID: "0", Partitions: indexes}}
}

// ask sends a heartbeat that reports active tasks, or nothing.
func (w *worker) ask(owned []kmsg.TaskIDs) func(*kmsg.StreamsGroupHeartbeatResponse) {
	req := &kmsg.StreamsGroupHeartbeatRequest{Group: "g", MemberID: w.id, MemberEpoch: w.epoch, RebalanceTimeoutMillis: 60_000, ProcessID: &w.process, ActiveTasks: owned}
	if w.epoch == 0 {
		req.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: []string{"t"}}}}
	}
	w.now++
	answer := w.send(req)
	return func(resp *kmsg.StreamsGroupHeartbeatResponse) { answer(resp) }
}

func (w *worker) gets(owned []kmsg.TaskIDs, epoch int32, actives, standbys []kmsg.TaskIDs) {
	w.ask(owned)(&kmsg.StreamsGroupHeartbeatResponse{MemberEpoch: epoch, ActiveTasks: actives, StandbyTasks: standbys})
	w.epoch = epoch
}

// beats sends a heartbeat every ten seconds.
func (w *worker) beats(n int) {
	for range n {
		w.now = w.now.Add(10 * clock.Second)
		w.gets(nil, w.epoch, nil, nil)
	}
}

func (w *worker) commits(epoch, partition int32, code int16) {
	w.send(&kmsg.OffsetCommitRequest{Version: 9, Group: "g", MemberID: w.id, Generation: epoch, Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: partition}}}}})(
		&kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitResponseTopicPartition{{Partition: partition, ErrorCode: code}}}}})
}

func (b *bench) describeTasks(state string, members ...[]kmsg.TaskIDs) {
	d := kmsg.StreamsGroupDescribeResponseGroup{Group: "g", State: state, Topology: &kmsg.StreamsGroupDescribeResponseGroupTopology{
		Subtopologies: []kmsg.StreamsGroupDescribeResponseGroupTopologySubtopology{{SubtopologyID: "0"}},
	}}
	for _, m := range members {
		d.Members = append(d.Members, kmsg.StreamsGroupDescribeResponseGroupMember{Assignment: kmsg.StreamsAssignment{ActiveTasks: m}})
	}
	b.send(&kmsg.StreamsGroupDescribeRequest{Groups: []string{"g"}})(&kmsg.StreamsGroupDescribeResponse{Groups: []kmsg.StreamsGroupDescribeResponseGroup{d}})
}

// In each case a has the tasks 0_0 and 0_1 in epoch 2. Each violation is followed by the nearest cases that are allowed.
func TestATaskHasOneOwner(t *testing.T) {
	const held, late = "has not revoked it", "has got its task 0_1 since"
	take := func(b *worker) { b.gets(nil, 3, tasks(1), nil) }
	tell := func(a *worker) { a.gets(tasks(0, 1), 2, tasks(0), nil) }
	pass := func(a, b *worker) { tell(a); a.gets(tasks(0), 3, nil, nil); take(b) }
	for _, c := range []struct {
		name, want string
		do         func(a, b *worker)
	}{
		{"without a revocation", held, func(a, b *worker) { take(b) }},
		{"before the owner has confirmed it", held, func(a, b *worker) { tell(a); a.beats(5); take(b) }},
		{"after that", "", pass},
		{"while it confirms", "", func(a, b *worker) { tell(a); a.ask(tasks(0)); take(b) }},
		{"after its rebalance timeout", "", func(a, b *worker) { tell(a); a.beats(6); take(b) }},
		{"which a failed heartbeat may have started", "", func(a, b *worker) {
			a.ask(nil)(&kmsg.StreamsGroupHeartbeatResponse{ErrorCode: kerr.CoordinatorNotAvailable.Code})
			a.beats(6)
			take(b)
		}},
		{"from an owner that is alive", held, func(a, b *worker) { a.beats(20); take(b) }},
		{"after its session", "", func(a, b *worker) { a.now = a.now.Add(45 * clock.Second); take(b) }},
		{"after it has left", "", func(a, b *worker) { a.epoch = -1; a.ask(nil); take(b) }},
		{"after it was fenced", "", func(a, b *worker) {
			a.ask(nil)(&kmsg.StreamsGroupHeartbeatResponse{ErrorCode: kerr.FencedMemberEpoch.Code})
			take(b)
		}},
		{"a new coordinator has forgotten the owner", held, func(a, b *worker) { a.OnFault(&checks.FaultEvent{Kind: checks.Kill}); a.reload(); take(b) }},
		{"with records that it may lose", "", func(a, b *worker) { a.lostGroups = true; take(b) }},
		{"a former coordinator has answered the owner", "", func(a, b *worker) { a.OnFault(&checks.FaultEvent{Kind: checks.Cut}); a.beats(5); a.reload(); take(b) }},
		{"a response of an earlier epoch", "", func(a, b *worker) { b.gets(nil, 1, tasks(1), nil) }},

		{"a standby in the owner's process", "of the same process", func(a, b *worker) { b.process = a.process; b.gets(nil, 3, tasks(), tasks(1)) }},
		{"in the owner's thread", "twice", func(a, b *worker) { a.gets(nil, 3, tasks(0, 1), tasks(1)) }},
		{"in another process", "", func(a, b *worker) { b.gets(nil, 3, tasks(), tasks(1)) }},

		{"a commit of the former owner", late, func(a, b *worker) { pass(a, b); a.commits(2, 1, 0) }},
		{"of one that has timed out", late, func(a, b *worker) { a.now = a.now.Add(clock.Minute); take(b); a.commits(2, 1, 0) }},
		{"that fails", "", func(a, b *worker) { pass(a, b); a.commits(2, 1, kerr.StaleMemberEpoch.Code) }},
		{"for the task that it has kept", "", func(a, b *worker) { pass(a, b); a.commits(2, 0, 0) }},
		{"in its current epoch", "", func(a, b *worker) { pass(a, b); a.commits(3, 1, 0) }},
		{"while it revokes", "", func(a, b *worker) { tell(a); a.commits(2, 1, 0) }},

		{"a description with two owners", "at the members", func(a, _ *worker) { a.describeTasks("Reconciling", tasks(0), tasks(0)) }},
		{"a stable group with a gap", "0_1 has no owner", func(a, _ *worker) { a.describeTasks("Stable", tasks(0), tasks(2)) }},
		{"while it reconciles", "", func(a, _ *worker) { a.describeTasks("Reconciling", tasks(0), tasks(2)) }},
		{"a complete one", "", func(a, _ *worker) { a.describeTasks("Stable", tasks(0, 2), tasks(1)) }},
	} {
		for _, own := range []bool{true, false} {
			b := newBench(own)
			a := &worker{bench: b, id: "a", process: "1"}
			a.gets(nil, 2, tasks(0, 1), nil)
			c.do(a, &worker{bench: b, id: "b", process: "2"})
			found := b.Findings().Violations()
			if c.want == "" && len(found) > 0 || c.want != "" && (len(found) != 1 || found[0].Rule != "G12" || !strings.Contains(found[0].Reason, c.want)) {
				t.Errorf("%s (Trial's engine: %t): got %v, want %q", c.name, own, found, c.want)
			}
		}
	}
}
